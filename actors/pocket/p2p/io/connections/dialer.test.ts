import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { seededRandom } from '#runtime/random.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { recordLog } from '#test/support/recorded-log.ts';
import { Dialer, type DialerOptions, DialTargets } from './dialer.ts';

test('an unreachable peer is a warning once, and only if it takes longer than a start', async () => {
  const [clock, { log, lines }] = [new VirtualClock(), recordLog()];
  const host = { peerId: 'self', getMultiaddrs: () => [], dial: () => Promise.reject(new Error('refused')) };
  const dialer = new Dialer({
    targets: new DialTargets(),
    ...({ host, metrics: { dials: { inc: () => undefined } } } as unknown as Pick<DialerOptions, 'host' | 'metrics'>),
    clock,
    log,
    random: seededRandom(1n),
    connected: () => false,
    listensAt: () => false,
    banned: () => false,
  });
  const levels = () => lines.map(({ level }) => log.levels.labels[level as number]);
  dialer.setPeers(['/ip4/127.0.0.1/tcp/1']);
  await clock.advance(29_000, settle);
  assert.deepEqual(levels(), ['info']);
  await clock.advance(600_000, settle);
  assert.deepEqual(levels(), ['info', 'warn']);
  dialer.stop();
});
