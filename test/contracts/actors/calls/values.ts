/** Rules 1 to 3: a value as a message, a request, a reply and an event. */
import { once } from 'node:events';
import fc from 'fast-check';
import type { Mode } from '../library.ts';
import { eventually, forAll, outcomeOf, same } from '../rules.ts';
import { STYLES, type Style } from '../styles.ts';
import { bodies, EXAMPLE_BODIES } from './arbitraries.ts';
import { type Fixture, withSubject } from './fixture.ts';
import { describe, expectedOf, REFUSED } from './oracle.ts';
import { build, type Recipe } from './recipe.ts';

const MAX_EXTERNAL_MB = 32;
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
  same(isRefused ? 2 : 1, 'what arrived', taken, arrivals);
  same(isRefused ? 2 : 3, 'the outcome of tell and ask', outcomes, isRefused ? [REFUSED, REFUSED] : [true, {}]);
}

async function checkValue(fixture: Fixture, recipe: Recipe, style: Style): Promise<void> {
  const { peer, notices } = fixture;
  const expected = expectedOf(build(recipe, 'received').value);
  const rule = expected === REFUSED ? 2 : 1;
  await checkSending(fixture, () => build(recipe), expected);
  const order = { json: JSON.stringify(recipe), style };
  same(rule, 'the reply', await outcomeOf(() => peer.ask('reply', order).then(describe)), expected);
  const event = await outcomeOf(async () => {
    const [[body]] = await eventually(
      5,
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
    const examples = (isThorough ? EXAMPLE_BODIES : []).map((body): [Recipe, Style] => [body, 'sync']);
    await forAll(fc.tuple(bodies, fc.constantFrom(...STYLES)), { runs, examples }, (one) =>
      checkValue(fixture, ...one),
    );
    const size = MAX_EXTERNAL_MB * 2 ** 20 + 8;
    // An actor on the calling thread has no memory limits.
    for (const large of mode === 'one thread'
      ? []
      : ['a'.repeat(size), new Uint8Array(size), new Float64Array(size / 8)]) {
      await checkSending(fixture, () => ({ value: { large }, mutate() {} }), REFUSED);
    }
    same(3, 'the call of a handler', await fixture.peer.ask('isMethod', {}), { isMethod: true });
    same(2, 'the incarnation', (await fixture.peer.ask('report', {})).incarnation, 1);
  });
}
