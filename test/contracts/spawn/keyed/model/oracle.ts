/** Compares the saved ledgers with what their callers were told. */
import assert from 'node:assert/strict';
import type { Entry, View } from './journal.ts';

export type Ledgers = ReadonlyMap<string, readonly string[]>;

type Sent = Extract<Entry, { is: 'sent' }>;

/** The library rejects with these, and then must say that nothing was saved. */
const INTERRUPTIONS = ['ACTOR_RESTARTED', 'ACTOR_DOWN'];
export const CODES = [...INTERRUPTIONS, 'ABORT_ERR', 'CALL_CYCLE', 'STATE_UNSUPPORTED', 'VALUE_UNSUPPORTED'];

/** A call without an outcome has lost its caller. It may be saved, but only once and in order. */
export function checkLedgers(journal: readonly Entry[], ledgers: Ledgers): void {
  const calls = new Map<string, Sent & { readonly minLength: number }>();
  /** The longest state of each key that any caller has been told of so far. */
  const known = new Map<string, number>();
  for (const entry of journal) {
    if (entry.is === 'sent') calls.set(entry.id, { ...entry, minLength: known.get(entry.key) ?? 0 });
    if (entry.is === 'sent' || entry.is === 'mark') continue;
    const { id, key, appends, minLength } = calls.get(entry.id)!;
    const ids = ledgers.get(key)!;
    const subject = `${JSON.stringify(entry)} of ${key}`;
    const isSaved = entry.is === 'resolved' && appends;
    assert.equal(ids.includes(id), isSaved, `${subject} is ${isSaved ? 'not saved' : 'saved'}`);
    if (entry.is === 'rejected') {
      // That is the code of a method that ends between a failed commit and the crash.
      assert.ok(CODES.includes(entry.code) || entry.code === 'STORE_FAILED', `${subject} has an unexpected code`);
      // A stopping thread refuses the calls of its handles by itself.
      if (INTERRUPTIONS.includes(entry.code) && calls.get(id)!.caller === 'main')
        assert.equal(entry.saved, false, `${subject} does not say that it is unsaved`);
      continue;
    }
    const { length } = entry.view;
    assert.deepEqual(entry.view, viewOf(ids, length), `${subject} saw a state that is not saved`);
    assert.ok(length >= minLength, `${subject} saw a stale state`);
    if (isSaved) assert.equal(ids[length], id, `${subject} is saved in another place`);
    known.set(key, Math.max(known.get(key) ?? 0, length + Number(isSaved)));
  }
  for (const [key, ids] of ledgers) checkOrder(key, ids, [...calls.values()]);
}

function viewOf(ids: readonly string[], length: number): View {
  return { length: Math.min(length, ids.length), last: ids[length - 1] ?? null };
}

function checkOrder(key: string, ids: readonly string[], calls: readonly Sent[]): void {
  const saved = new Set(ids);
  const expected = calls.filter((call) => call.key === key && call.appends && saved.has(call.id));
  assert.deepEqual(ids.toSorted(), expected.map(({ id }) => id).sort(), `${key} has a call twice, or a wrong one`);
  for (const [caller, own] of Map.groupBy(expected, ({ caller }) => caller)) {
    const positions = own.map(({ id }) => ids.indexOf(id));
    const isOrdered = positions.every((position, at) => at === 0 || position > positions[at - 1]!);
    assert.ok(isOrdered, `${key} has the calls of ${caller} out of order`);
  }
}
