// @own-process: it counts all promises.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { queryObjects } from 'node:v8';
import { pino } from 'pino';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { SignerProtocol } from '#actors/pocket/signer/protocol.ts';
import { encodeHeader } from '#chain/blocks/block.ts';
import { testHeader } from '#chain/testing/fixtures.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { SignerUpdates } from './signer-updates.ts';

interface Body {
  qc: Uint8Array;
  from: bigint;
  count: number;
}
type Answers = Record<string, (body: Body) => unknown>;

/** A placeholder certificate that encodes only its height. */
function certificate(height: number): Uint8Array {
  const qc = new Uint8Array(4);
  new DataView(qc.buffer).setUint32(0, height);
  return qc;
}

/** A mock actor that fails with the code in `fails` while it is set. */
function mockActor(answers: Answers) {
  const peer = {
    fails: '',
    asked: 0,
    ask: async (request: string, body: Body) => {
      peer.asked++;
      if (peer.fails !== '') throw new CodedError(peer.fails, 'away');
      return answers[request]!(body);
    },
  };
  return peer;
}

function setUp() {
  const clock = new VirtualClock();
  const shown: number[] = [];
  const signer = mockActor({
    voters: () => ({ from: 1n }),
    witness: ({ qc }) => {
      shown.push(new DataView(qc.buffer, qc.byteOffset).getUint32(0));
      return { ok: true };
    },
  });
  const persistence = mockActor({
    changes: () => ({ headers: [], next: null }),
    headers: ({ from, count }) => ({
      headers: Array.from({ length: count }, (_, index) => {
        // A header has the certificate of the block before it.
        const height = from + BigInt(index);
        const quorumCertificate = certificate(Number(height) - 1);
        return { header: encodeHeader({ ...testHeader(), height, quorumCertificate }) };
      }),
    }),
  });
  const updates = new SignerUpdates({
    signer: signer as unknown as Peer<SignerProtocol>,
    persistence: persistence as unknown as Peer<PersistenceProtocol>,
    clock,
    log: pino({ level: 'silent' }),
    isWanted: () => true,
  });
  const pass = async (durationMs: number): Promise<void> => {
    const end = clock.now() + durationMs;
    do {
      await new Promise((resolve) => setImmediate(resolve));
    } while ((clock.next() ?? end) < end && clock.step());
    clock.moveTo(end);
  };
  return { updates, signer, persistence, shown, pass };
}

test('a bounded number of the newest certificates is queued for an unavailable signer, and delivered in order', async () => {
  const { updates, signer, shown, pass } = setUp();
  signer.fails = 'SIGNER_UNREACHABLE';
  for (let height = 1; height <= 1_000; height++) {
    updates.witness(certificate(height));
  }
  await pass(10_000);
  assert.ok(signer.asked < 30, `one is asked for at a time, not ${signer.asked} asks in ten seconds`);
  signer.fails = '';
  await pass(2_000);
  assert.deepEqual(
    shown,
    [1, ...Array.from({ length: 64 }, (_, index) => 937 + index)],
    'the one that was being shown, and the newest',
  );
});

test('the last certificates of the chain are sent to the signer at startup, newest first', async () => {
  const { updates, persistence, shown, pass } = setUp();
  persistence.fails = 'DATABASE_UNREACHABLE';
  void updates.lookBack({ height: 40n, commitQc: certificate(40) });
  await pass(5_000);
  assert.deepEqual(shown, [40]);
  persistence.fails = '';
  await pass(2_000);
  assert.deepEqual(
    shown,
    Array.from({ length: 17 }, (_, index) => 40 - index),
  );
  shown.length = 0;
  await updates.lookBack({ height: 3n, commitQc: certificate(3) });
  await updates.lookBack({ height: 0n, commitQc: null });
  assert.deepEqual(shown, [3, 2, 1]);
});

test('a fresh safety record that cannot verify the tip certificate is not initialized from an older one', async () => {
  const { updates, signer, shown } = setUp();
  signer.fails = 'QC_UNKNOWN_SIGNER';
  await updates.lookBack({ height: 40n, commitQc: certificate(40) });
  signer.fails = '';
  assert.deepEqual([signer.asked, shown], [1, []]);
});

test('validator set changes wait for an unavailable database, and are read once for all waiters', async () => {
  const { updates, signer, persistence, pass } = setUp();
  persistence.fails = 'DATABASE_UNREACHABLE';
  const first = updates.follow();
  await pass(5_000);
  const others = Array.from({ length: 100 }, () => updates.follow());
  persistence.fails = '';
  const before = persistence.asked;
  await pass(2_000);
  await Promise.all([first, ...others]);
  assert.equal(persistence.asked - before, 2);
  assert.equal(signer.asked, 2);
});

test('brief waits for an unreachable signer retain nothing, and it is waited for again when it is back', async () => {
  const { updates, signer, persistence, pass } = setUp();
  const waits = 500;
  const countPromises = () => queryObjects(Promise, { format: 'count' });
  signer.fails = 'SIGNER_UNREACHABLE';
  const before = countPromises();
  for (let i = 0; i < waits; i++) await Promise.all([updates.followBriefly(), pass(1_001)]);
  const retained = countPromises() - before;
  assert.ok(retained < waits / 5, `${retained} promises are retained`);
  signer.fails = '';
  await pass(10_000);
  const { asked } = persistence;
  await updates.followBriefly();
  assert.equal(persistence.asked, asked + 1);
});
