import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { pino } from 'pino';
import type { Peer } from '../../../../../runtime/actor.ts';
import { seededRandom } from '../../../../../runtime/random.ts';
import { VirtualClock } from '../../../../../runtime/virtual-clock.ts';
import type { SignerProtocol } from '../../../../host/signer/protocol.ts';
import { CertificateManager } from './certificates.ts';

const TTL_ms = 3_600_000;

test('a certificate that ends early because the clock is put forward is soon replaced', async () => {
  const clock = new VirtualClock();
  const ask = (kind: string, body: { expires_ms?: number }) =>
    Promise.resolve(
      kind === 'identity'
        ? { address: new Uint8Array(20) }
        : { certificate: Uint8Array.of(1), expires_ms: body.expires_ms },
    );
  const signer = { ask } as unknown as Peer<SignerProtocol>;
  let renewals = 0;
  const renewed = () => void renewals++;
  const log = pino({ level: 'silent' });
  const own = new CertificateManager({
    signer,
    peerId: '',
    ttl_ms: TTL_ms,
    clock,
    random: seededRandom(1n),
    log,
    renewed,
  });
  own.start();
  await turn();
  assert.ok(own.current);
  clock.adjust(2 * TTL_ms);
  assert.equal(own.current, undefined);
  for (const end_ms = clock.monotonic_ms() + 120_000; clock.next()! <= end_ms; await turn()) clock.step();
  assert.ok(own.current);
  assert.equal(renewals, 2, 'once, and again after the step');
});
