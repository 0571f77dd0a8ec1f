import assert from 'node:assert/strict';
import { test } from 'node:test';
import { create, type MessageInitShape } from '@bufbuild/protobuf';
import { MsgRecvPacketSchema, PacketSchema } from '#chain/gen/ibc/channel_pb.ts';
import { packIbcMessage } from '#chain/ibc/messages.ts';
import { NS_PER_SECOND } from '#chain/ibc/tendermint/time.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { Failures } from './failures.ts';
import { type Plan, planRound, type RoundState, taskKey } from './plan.ts';
import { countFitting } from './transactions.ts';

const NOW_NS = 1_000n * NS_PER_SECOND;
const destination = { chainId: 'hub-4', height: 100n, timeNs: NOW_NS };

const packet = (sequence: number, fields: MessageInitShape<typeof PacketSchema> = {}) =>
  create(PacketSchema, { sequence: BigInt(sequence), timeoutTimestamp: 2n * NOW_NS, ...fields });
const plan = (state: Partial<RoundState>): Plan =>
  planRound({ open: [], received: new Set(), destination, failures: new Failures(), nowMs: 0, ...state });
const keysOf = (batches: Plan['toSource']): string[][] => batches.map((batch) => batch.map(taskKey));

test('an open packet is acknowledged if received, refunded if late, left alone if nearly late, and else sent', () => {
  const atHeight = (revisionNumber: bigint, revisionHeight: bigint) => ({
    timeoutTimestamp: 0n,
    timeoutHeight: { revisionNumber, revisionHeight },
  });
  const open = [
    packet(10),
    packet(1, { timeoutTimestamp: 1n }),
    packet(2, { timeoutTimestamp: NOW_NS }),
    packet(3, { timeoutTimestamp: NOW_NS + 1n }),
    packet(4, atHeight(4n, 100n)),
    packet(5, atHeight(4n, 101n)),
    packet(6, atHeight(3n, 500n)),
    packet(7, atHeight(5n, 1n)),
  ];
  const { toDestination, toSource } = plan({ open, received: new Set([1n]) });
  assert.deepEqual(keysOf(toDestination), [['receive/7', 'receive/10']]);
  assert.deepEqual(keysOf(toSource), [['acknowledge/1', 'timeout/2', 'timeout/4', 'timeout/6']]);
});

test('bad packets end up alone and back off, and all others are delivered', async () => {
  const scenario = fc.array(
    fc.nat(9).map((draw) => draw === 0),
    { minLength: 1, maxLength: 200, size: 'max' },
  );
  await fc.assert(
    fc.property(scenario, (isBad) => {
      let open = isBad.map((_, i) => packet(i));
      const failures = new Failures();
      // The clock stands still, so the rounds end when all that is left backs off.
      for (let batches = plan({ open, failures }).toDestination, round = 0; batches.length > 0; round++) {
        assert.ok(round < isBad.length + 4);
        for (const batch of batches) {
          assert.ok(batch.length <= 63);
          if (batch.some((task) => isBad[Number(task.packet.sequence)])) failures.record(batch.map(taskKey), 0);
          else open = open.filter((one) => !batch.some((task) => task.packet === one));
        }
        batches = plan({ open, failures }).toDestination;
      }
      assert.deepEqual(
        open.map(({ sequence }) => Number(sequence)),
        isBad.flatMap((bad, i) => (bad ? i : [])),
      );
    }),
    { numRuns: 20 },
  );
});

test('a failing packet is retried ever more rarely, behind new packets, and its refund is not delayed', () => {
  const failures = new Failures();
  const open = [packet(1), packet(2)];
  for (const delayMs of [2_000, 4_000, 8_000]) {
    assert.equal(plan({ open, failures }).stuck, 0);
    failures.record(['receive/1'], 0);
    assert.deepEqual(keysOf(plan({ open, failures, nowMs: delayMs - 1 }).toDestination), [['receive/2']]);
    assert.deepEqual(keysOf(plan({ open, failures, nowMs: delayMs }).toDestination), [['receive/2'], ['receive/1']]);
  }
  assert.equal(plan({ open, failures }).stuck, 1);
  const later = { ...destination, timeNs: 2n * NOW_NS };
  assert.deepEqual(keysOf(plan({ open, failures, destination: later }).toSource), [['timeout/1', 'timeout/2']]);
});

test('a transaction takes at least one message, and more only within the limits', async () => {
  const limits = { maxMessages: 4, maxBytes: 5_000 };
  await fc.assert(
    fc.property(fc.array(fc.oneof(fc.nat(300), fc.nat(6_000)), { minLength: 1 }), (sizes) => {
      const messages = sizes.map((size) => create(MsgRecvPacketSchema, { proofCommitment: new Uint8Array(size) }));
      const packed = messages.slice(0, countFitting(messages, limits)).map(packIbcMessage);
      const bytes = packed.reduce((sum, { typeUrl, value }) => sum + typeUrl.length + value.length, 0);
      assert.ok(packed.length === 1 || (packed.length > 1 && packed.length <= 4 && bytes <= limits.maxBytes));
      if (sizes.every((size) => size <= 300)) assert.equal(packed.length, Math.min(sizes.length, 4));
    }),
    { numRuns: 50 },
  );
});
