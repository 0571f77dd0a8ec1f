import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { Call } from '../../calls/call.ts';
import type { Outbox } from '../../calls/outbox.ts';
import { packBody } from '../../values/values.ts';
import { describeArguments } from '../arguments.ts';
import { MAX_BODY } from '../protocol.ts';
import { Calls } from './calls.ts';

const THREAD = 'account#1';
/** One more than the calls of a key that are sent at once. */
const CALLS = 65;

it("a reply belongs to its own commit, even if sending the key's next call reads the thread's later notes", () => {
  const sent: Call[] = [];
  const send = (call: Call): boolean => {
    call.offeredTo = THREAD;
    if (sent.push(call) < CALLS) return true;
    calls.gate.settle(THREAD);
    calls.gate.changed(THREAD, 2);
    return true;
  };
  const calls: Calls = new Calls({
    outbox: { to: { protocol: { name: 'account' } }, send } as unknown as Outbox,
    types: new Map([['deposit', 0]]),
    hasFile: true,
    describeEnd: () => assert.fail(),
    changed: () => undefined,
  });
  const outcomes: unknown[] = [];
  const settle = (outcome: unknown): void => void outcomes.push(outcome);
  for (let count = 0; count < CALLS; count++)
    calls.accept(
      { method: 'deposit', key: 'ada', args: describeArguments([]) },
      { resolve: settle, reject: settle },
      true,
    );

  calls.gate.changed(THREAD, 1);
  for (const call of sent) call.resolve(packBody('saved', 'the reply', MAX_BODY));
  calls.gate.settle(THREAD, () => () => new Error('lost'));
  assert.deepEqual(outcomes, ['saved', ...Array(CALLS - 1).fill(new Error('lost'))]);
});
