import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from '../../../testing/fast-check.ts';
import { KeyLines } from './key-lines.ts';

interface Call {
  readonly key: string;
  state: 'waiting' | 'sent' | 'answered' | 'cancelled';
}

const KEYS = 24;
const actions = fc.constantFrom('add', 'add', 'add', 'answer', 'cancel');
const steps = fc.array(fc.tuple(actions, fc.nat(KEYS - 1), fc.constantFrom(1, 3, 70, 100)), {
  maxLength: 100,
  size: 'max',
});

it('key lines send each call once and in order, within the limits, and leave no key idle', async () => {
  let mostAhead = 0;
  const property = fc.property(steps, (schedule) => {
    const calls = Array.from({ length: KEYS }, (): Call[] => []);
    const inState = (key: number, state: Call['state']): Call[] => calls[key]!.filter((call) => call.state === state);
    const send = (call: Call): void => {
      assert.equal(
        calls[Number(call.key)]!.find(({ state }) => state === 'waiting'),
        call,
      );
      call.state = 'sent';
    };
    const lines = new KeyLines(send, ({ state }: Call) => state === 'cancelled');
    const answer = (call: Call): void => {
      call.state = 'answered';
      lines.answered(call.key);
    };
    for (const [action, key, count] of schedule) {
      if (action === 'answer') inState(key, 'sent').slice(0, count).forEach(answer);
      if (action === 'cancel') for (const call of inState(key, 'waiting').slice(0, count)) call.state = 'cancelled';
      for (let left = action === 'add' ? count : 0; left > 0; left--) {
        // A call can be cancelled while a resize defers it.
        const call: Call = { key: `${key}`, state: left === 3 ? 'cancelled' : 'waiting' };
        calls[key]!.push(call);
        lines.add(call.key, call);
      }
      const sent = calls.map((_, at) => inState(at, 'sent').length);
      assert.ok(sent.every((own, at) => own <= 64 && (own > 0 || inState(at, 'waiting').length === 0)));
      assert.equal(lines.isEmpty, Math.max(...sent) === 0);
      mostAhead = Math.max(
        mostAhead,
        sent.reduce((sum, own) => sum + Math.max(0, own - 1), 0),
      );
    }
    for (const own of calls) for (const call of own) if (call.state === 'sent') answer(call);
    assert.ok(lines.isEmpty && calls.flat().every(({ state }) => state === 'answered' || state === 'cancelled'));
  });
  await fc.assert(property, { numRuns: 20, examples: [[Array.from({ length: KEYS }, (_, key) => ['add', key, 100])]] });
  assert.equal(mostAhead, 1_024);
});
