import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { pino } from 'pino';
import { seededRandom } from '#runtime/random.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { seedOf, testSigner } from '../../testing/network.ts';
import { CertificateManager } from './certificate-manager.ts';

const TTL_MS = 3_600_000;

test('a certificate that expires early because the clock jumps forward is renewed promptly', async () => {
  const clock = new VirtualClock();
  let renewals = 0;
  const renewed = () => void renewals++;
  const log = pino({ level: 'silent' });
  const own = new CertificateManager({
    signer: testSigner(seedOf(0), 'test'),
    peerId: 'peer',
    request: 'certify',
    ttlMs: TTL_MS,
    clock,
    random: seededRandom(1n),
    log,
    renewed,
  });
  own.start();
  await turn();
  assert.ok(own.current);
  clock.adjust(2 * TTL_MS);
  assert.equal(own.current, undefined);
  for (const endMs = clock.monotonicMs() + 2_000; clock.next()! <= endMs; await turn()) clock.step();
  assert.ok(own.current);
  assert.equal(renewals, 2, 'once, and again after the step');
});
