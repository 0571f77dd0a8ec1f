/** The rules about values: a value as a message, a request, a reply and an event. */
import { once } from 'node:events';
import * as fc from '#runtime/testing/fast-check.ts';
import type { Mode } from '../library.ts';
import { eventually, forAll, outcomeOf, same } from '../rules.ts';
import { STYLES, type Style } from '../styles.ts';
import { bodies, examples, recipes } from './arbitraries.ts';
import { type Fixture, withSubject } from './fixture.ts';
import { describe, expectedOf, REFUSED } from './oracle.ts';
import { build, type Recipe } from './recipe.ts';
import { checkTransfers } from './transfers.ts';

const MAX_EXTERNAL_MB = 32;
const EMPTY_REPLIES: readonly Recipe[] = [{ named: 'null' }, { named: 'undefined' }];
const NEIGHBOUR = { text: 'neighbour', bytes: Uint8Array.of(1, 2, 3) };

/** Sends the value twice between two other messages, all in one turn. */
async function checkSending({ peer }: Fixture, make: () => ReturnType<typeof build>, expected: string): Promise<void> {
  const [told, asked] = [make(), make()];
  peer.tell('take', NEIGHBOUR);
  const calls = [
    outcomeOf(() => peer.tell('take', told.value as object)),
    outcomeOf(() => peer.ask('accept', asked.value as object)),
  ];
  told.mutate();
  asked.mutate();
  peer.tell('take', NEIGHBOUR);
  const outcomes = await Promise.all(calls);
  const taken = await outcomeOf(async () => (await peer.ask('report', {})).taken);
  const isRefused = expected === REFUSED;
  const arrivals = [describe(NEIGHBOUR), ...(isRefused ? [] : [expected, expected]), describe(NEIGHBOUR)];
  same(isRefused ? 'Refusal' : 'Values', 'what arrived', taken, arrivals);
  same(
    isRefused ? 'Refusal' : 'Handlers',
    'the outcome of tell and ask',
    outcomes,
    isRefused ? [REFUSED, REFUSED] : [true, undefined],
  );
}

async function checkValue(fixture: Fixture, recipe: Recipe, style: Style): Promise<void> {
  const { peer, notices } = fixture;
  const expected = expectedOf(build(recipe, 'received').value);
  const rule = expected === REFUSED ? 'Refusal' : 'Values';
  const order = { json: JSON.stringify(recipe), style };
  same(rule, 'the reply', await outcomeOf(() => peer.ask('reply', order).then(describe)), expected);
  const { value } = build(recipe);
  if (typeof value !== 'object' || value === null) {
    same(
      'Refusal',
      'a body that is no object',
      await outcomeOf(() => peer.ask('accept', value as never)),
      'MESSAGE_UNKNOWN',
    );
    return;
  }
  await checkSending(fixture, () => build(recipe), expected);
  const event = await outcomeOf(async () => {
    const [[body]] = await eventually(
      'Order',
      'the event',
      Promise.all([once(notices, 'published'), peer.ask('publish', order)]),
    );
    return describe(body);
  });
  notices.removeAllListeners();
  same(rule, 'the event', event, expected);
}

export async function checkValues(mode: Mode, runs: number, isThorough: boolean): Promise<void> {
  await withSubject(mode, { maxExternalMb: MAX_EXTERNAL_MB }, async (fixture) => {
    const fixed = (isThorough ? examples() : EMPTY_REPLIES).map((recipe): [Recipe, Style] => [recipe, 'sync']);
    const values = fc.oneof({ weight: 4, arbitrary: bodies }, { weight: 1, arbitrary: recipes });
    await forAll(fc.tuple(values, fc.constantFrom(...STYLES)), { runs, examples: fixed }, (one) =>
      checkValue(fixture, ...one),
    );
    await checkTransfers(fixture);
    const size = MAX_EXTERNAL_MB * 2 ** 20 + 8;
    // An actor on the calling thread has no memory limits.
    for (const large of mode === 'one thread'
      ? []
      : ['a'.repeat(size), new Uint8Array(size), new Float64Array(size / 8)]) {
      await checkSending(fixture, () => ({ value: { large }, mutate() {} }), REFUSED);
    }
    same('Handlers', 'the call of a handler', await fixture.peer.ask('isMethod', {}), { isMethod: true });
    same('Refusal', 'the incarnation', (await fixture.peer.ask('report', {})).incarnation, 1);
  });
}
