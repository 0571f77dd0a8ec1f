import assert from 'node:assert/strict';
import { test } from 'node:test';
import fc from 'fast-check';
import { OP } from '../../messaging/wire.ts';
import { DeadLetters } from '../../supervision/records/dead-letters.ts';
import { VirtualClock } from '../../testing/virtual-clock.ts';
import { Quarantine } from './quarantine.ts';

test('of messages that look alike, only one that crashed the actor twice is refused, and none crashes it four times', () => {
  const deliveries = fc.array(fc.record({ id: fc.nat(3), crashes: fc.boolean() }), { maxLength: 40, size: 'max' });
  const property = fc.property(deliveries, fc.boolean(), (schedule, readsWhole) => {
    const [clock, letters, counts] = [new VirtualClock(), new DeadLetters(null), [0, 0, 0, 0]];
    for (const { id, crashes } of schedule) {
      const quarantine = new Quarantine(letters.quarantine('a', 0), readsWhole, () => undefined);
      const body = { transactions: [new Uint8Array(200).fill(id, 100, 101)] };
      const message = { from: 'b', op: OP.ask, type: 0, fingerprint: quarantine.identify(1, body) };
      if (quarantine.refusal(message, body, 0)) {
        assert.ok(counts[id]! >= 2);
      } else if (crashes) {
        assert.ok(++counts[id]! <= (readsWhole ? 2 : 3));
        letters.count({ ...message, actor: 'a', message: 'submit', code: 'BUG' }, clock);
      }
    }
  });
  fc.assert(property, { seed: 1 });
});
