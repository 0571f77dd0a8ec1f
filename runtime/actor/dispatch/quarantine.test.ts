import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OP } from '../../messaging/wire.ts';
import { DeadLetters } from '../../supervision/records/dead-letters.ts';
import * as fc from '../../testing/fast-check.ts';
import { VirtualClock } from '../../testing/virtual-clock.ts';
import { isSample } from './fingerprint.ts';
import { Quarantine } from './quarantine.ts';

test('of messages that look alike, only one that crashed the actor twice is refused, and none crashes it four times', async () => {
  const deliveries = fc.array(fc.record({ id: fc.nat(3), crashes: fc.boolean() }), { maxLength: 40, size: 'max' });
  const weights = fc.constantFrom(264, 4_096, 4_097, 70_000);
  const property = fc.property(deliveries, fc.boolean(), weights, (schedule, readsWhole, weight) => {
    const [clock, letters, counts] = [new VirtualClock(), new DeadLetters(null), [0, 0, 0, 0]];
    for (const { id, crashes } of schedule) {
      const quarantine = new Quarantine(letters.quarantine('a', 0), readsWhole, () => undefined);
      const body = { transactions: [new Uint8Array(200).fill(id, 100, 101)] };
      const message = { from: 'b', op: OP.ask, type: 0, fingerprint: quarantine.identify(1, body, weight) };
      if (quarantine.refusal(message, body, 0)) {
        assert.ok(counts[id]! >= 2);
      } else if (crashes) {
        assert.ok(++counts[id]! <= (readsWhole && weight <= 4_096 ? 2 : 3));
        letters.count({ ...message, actor: 'a', message: 'submit', code: 'BUG' }, clock);
      }
    }
  });
  await fc.assert(property, { seed: 1 });
});

test('a heavy message is read in full only after one with its sample has crashed the actor', () => {
  const [poison, twin] = [0, 1].map((id) => new Uint8Array(9_000).with(4_000, id));
  const identify = (held: number[], body: Uint8Array): number => {
    const quarantined = held.map((fingerprint) => ({ fingerprint, untilMs: 1 }));
    return new Quarantine(quarantined, true, () => undefined).identify(1, body, body.length);
  };
  const sample = identify([], poison!);
  assert.ok(isSample(sample));
  assert.equal(identify([], twin!), sample);
  assert.notEqual(identify([sample], twin!), identify([sample], poison!));
  assert.ok(isSample(identify([sample], new Uint8Array(9_001))));
});
