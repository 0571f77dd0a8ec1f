/** The rules Faults and Poison: handlers that hang, and messages that crash an actor. */
import { once } from 'node:events';
import * as fc from '#runtime/testing/fast-check.ts';
import type { Mode } from '../library.ts';
import { eventually, forAll, outcomeOf, same } from '../rules.ts';
import { type Fixture, withSubject } from './fixture.ts';
import { describe } from './oracle.ts';

const PADDING = 'x'.repeat(300);
/** The bodies of these families have more than 4 kB, and their first and last bytes are the same. */
const SAMPLED = ['bytes', 'moved', 'movedInside', 'longText'];
const VARIANTS = [0, 1, 2, 3];

/** The bodies of a family differ as little as they can. */
const FAMILIES: Readonly<Record<string, (variant: number) => object>> = {
  text: (variant) => ({ path: `${PADDING}${variant}${PADDING}` }),
  longText: (variant) => ({ text: `${PADDING.repeat(9)}${variant}${PADDING.repeat(9)}` }),
  surrogates: (variant) => ({ text: String.fromCharCode(0xd800 + variant) }),
  bytes: (variant) => ({ bytes: new Uint8Array(9_000).with(4_321, variant) }),
  moved: (variant) => ({ bytes: new Uint8Array(70_000).with(43_210, variant) }),
  movedInside: (variant) => ({ list: [new Float64Array(9_000).with(4_321, variant)] }),
  list: (variant) => ({ list: Array(500).fill(0).with(251, variant) }),
  nested: (variant) => ({ a: [{ b: [{ c: [{ d: [{ e: new Set([new Map([[1, variant]])]) }] }] }] }] }),
  keys: (variant) => ({ [`key${variant}`]: undefined }),
  zeros: (variant) => ({ zero: [0, -0, 0n, '0'][variant] }),
  blanks: (variant) => ({ blank: [[null], [undefined], [Number.NaN], new Array(1)][variant] }),
  views: (variant) => ({
    view: [new Uint8Array(4), new Int8Array(4), new Uint32Array(1), new ArrayBuffer(4)][variant],
  }),
  dates: (variant) => ({ date: new Date(variant) }),
  maps: (variant) => new Map([[variant, 1]]),
  empty: () => ({}),
};

interface Poisoning {
  readonly family: string;
  readonly via: 'tell' | 'ask';
  /** The variants that crash the actor, in order, unless they are refused. */
  readonly poisons: readonly number[];
}

const poisonings: fc.Arbitrary<Poisoning> = fc.record({
  family: fc.constantFrom(...Object.keys(FAMILIES)),
  via: fc.constantFrom('tell', 'ask'),
  poisons: fc.array(fc.nat(1), { minLength: 2, maxLength: 5 }),
});

/** Returns the error of the crash, once the actor runs again. */
async function crashBy({ peer, notices }: Fixture, cause: () => unknown): Promise<{ code: string }> {
  const [[error]] = await eventually('Faults', 'the crash', Promise.all([once(notices, 'crash'), outcomeOf(cause)]));
  await eventually('Room', 'room after the restart', peer.room());
  return error;
}

async function checkPoisoning(mode: Mode, { family, via, poisons }: Poisoning): Promise<void> {
  const bodyOf = FAMILIES[family]!;
  const crashes: number[] = [];
  // The first crash of a sampled family tells only that its bodies must be read in full.
  const counted = () => crashes.slice(SAMPLED.includes(family) ? 1 : 0);
  const isRefused = (variant: number) => family !== 'empty' && counted().filter((one) => one === variant).length >= 2;
  let refusals = 0;
  const losses = await withSubject(mode, {}, async (fixture) => {
    const { peer } = fixture;
    const send = (body: object): unknown => (via === 'tell' ? peer.tell('take', body) : peer.ask('accept', body));
    for (const poison of poisons) {
      if (isRefused(poison)) continue;
      const bystander = outcomeOf(() => peer.ask('wait', { isInnocent: true }));
      await peer.ask('arm', { crashes: true });
      await crashBy(fixture, () => send(bodyOf(poison)));
      crashes.push(poison);
      same('Poison', 'the outcome of a request that was only waiting', await bystander, 'ACTOR_RESTARTED');
    }
    for (const variant of VARIANTS) {
      const outcome = await outcomeOf(() => send(bodyOf(variant)));
      const { taken } = await peer.ask('report', {});
      same(
        'Poison',
        `what arrived of variant ${variant}`,
        taken,
        isRefused(variant) ? [] : [describe(bodyOf(variant))],
      );
      if (via === 'ask') same('Poison', 'the outcome', outcome, isRefused(variant) ? 'DEAD_LETTER' : undefined);
      else if (isRefused(variant)) refusals += 1;
    }
  });
  same('Losses', 'the number of losses', losses.length, via === 'tell' ? crashes.length + refusals : 0);
  same('Poison', 'the number of dead letters', losses.filter((code) => code === 'DEAD_LETTER').length, refusals);
}

export function checkPoison(mode: Mode, runs: number, isThorough: boolean): Promise<void> {
  const families = isThorough && mode === 'one thread' ? Object.keys(FAMILIES) : ['text', 'moved'];
  const examples = families.map((family): Poisoning => ({ family, via: 'tell', poisons: [0, 0, 0] }));
  return forAll(poisonings, { runs, examples, shrinks: false }, (poisoning) => checkPoisoning(mode, poisoning));
}

export async function checkHanging(mode: Mode): Promise<void> {
  const losses = await withSubject(mode, { handlerTimeoutMs: 20 }, async (fixture) => {
    const { peer } = fixture;
    const ask = () => peer.ask('wait', {}, { timeoutMs: 60_000 });
    const tell = () => [peer.tell('hang', {}), peer.tell('take', {})];
    for (const hang of [ask, tell]) same('Faults', 'the reason', (await crashBy(fixture, hang)).code, 'HANDLER_STUCK');
    const { taken, incarnation } = await peer.ask('report', {});
    same('Crashes', 'the state', [taken.length, incarnation], [1, 3]);
  });
  same('Losses', 'the number of losses at a crash', losses.length, 1);
  const abandoned = await withSubject(
    mode,
    { shutdownMs: mode === 'one thread' ? 20 : 1_000 },
    async ({ peer, system }) => {
      peer.tell('hang', {});
      peer.tell('take', {});
      same(
        'Stops',
        'the outcome of the stop',
        await outcomeOf(() => system.stopActor('subject')),
        'MESSAGES_ABANDONED',
      );
    },
  );
  same('Losses', 'the number of losses after shutdownMs', abandoned.length, 2);
}
