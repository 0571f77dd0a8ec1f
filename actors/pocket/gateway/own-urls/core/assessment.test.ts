import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { listAdmitted } from './admitted.ts';
import { assess, NOT_ASSESSED, type Rules } from './assessment.ts';
import type { Finding } from './check.ts';

const [OURS, OTHER] = ['ethereum:1', 'ethereum:8453'] as const;
const ROUND_MS = 5_000;
const START = 1_000_000;
const DOWN: Finding = { failure: { state: 'down', cause: 'ECONNREFUSED', isUnreachable: true } };
const REFUSED: Finding = { failure: { state: 'refused', cause: 'STATUS_401' } };
const WEB_PAGE: Finding = { failure: { state: 'wrong_protocol', cause: 'NOT_JSON_RPC' } };
const at = (height: number, chain: Finding['chain'] = OURS): Finding => ({ chain, height: BigInt(height) });

/** Returns a function that runs a round, with one finding for each URL. */
function createRounds(given: Partial<Rules> = {}, hasServed = false) {
  const rules = { chain: OURS, followsChain: false, allowance: 5n, intervalMs: ROUND_MS, ...given };
  let [assessment, nowMs] = [NOT_ASSESSED, 0];
  return (...findings: Finding[]) => {
    const checks = findings.map((finding, i) => ({
      ...finding,
      key: String(i),
      isSocket: false,
      hasServed,
      isForked: false,
    }));
    nowMs += ROUND_MS;
    assessment = assess(assessment, checks, rules, nowMs);
    const urls = [...assessment.verdicts].map(([servicer, verdict]) => ({ servicer, isSocket: false, verdict }));
    const admitted = listAdmitted(urls, assessment.chain, rules.followsChain).map(Number);
    return { states: urls.map(({ verdict }) => verdict.state), admitted };
  };
}

/** Each returns the finding of a faulty URL, from the chain's height now and when the fault began. */
const FAULTS: Record<string, (head: number, began: number) => Finding> = {
  down: () => DOWN,
  refused: () => REFUSED,
  wrong_protocol: () => WEB_PAGE,
  wrong_chain: (head) => at(head + 5_000, OTHER),
  behind: (_head, began) => at(began - 1),
  ahead: (head) => at(2 * head),
};

test('one faulty URL is found within five rounds, never takes a sound one with it, and is used again at once', async () => {
  const episode = fc.record({
    fault: fc.constantFrom(...Object.keys(FAULTS)),
    url: fc.nat(),
    rounds: fc.integer({ min: 1, max: 20 }),
  });
  const world = fc.record({
    count: fc.integer({ min: 2, max: 6 }),
    blocksPerRound: fc.constantFrom(2, 5, 20, 100),
    lags: fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 6, maxLength: 6 }),
    episodes: fc.array(episode, { maxLength: 5 }),
  });
  await fc.assert(
    fc.property(world, ({ count, blocksPerRound, lags, episodes }) => {
      const run = createRounds();
      const all = Array.from({ length: count }, (_, i) => i);
      let head = START;
      /** A sound URL lags by up to one round, however many blocks that is. */
      const next = (faulty?: number, finding?: (head: number) => Finding) => {
        head += blocksPerRound;
        return run(
          ...all.map((i) => (i === faulty ? finding!(head) : at(head - Math.floor(lags[i]! * blocksPerRound)))),
        );
      };
      // Of two URLs, nothing tells which one is wrong, so the higher counts.
      for (const { fault, url, rounds } of episodes.filter((one) => count > 2 || one.fault !== 'ahead')) {
        for (let round = 0; round < 3; round++) next();
        const [faulty, began] = [url % count, head - blocksPerRound];
        for (let round = 1; round <= rounds; round++) {
          const { states, admitted } = next(faulty, (now) => FAULTS[fault]!(now, began));
          const sound = all.filter((i) => i !== faulty);
          assert.ok(sound.every((i) => admitted.includes(i) && (states[i] === 'healthy' || states[i] === 'ahead')));
          if (round < (fault === 'behind' || fault === 'ahead' ? 5 : 1)) continue;
          assert.deepEqual([states[faulty], admitted.includes(faulty)], [fault, fault === 'ahead']);
        }
        assert.deepEqual(next().admitted, all);
      }
    }),
    { numRuns: 300 },
  );
});

test('a URL that is stuck stays out while the one that outran it is down, until it has caught up', () => {
  const run = createRounds();
  assert.deepEqual(run(at(2_000), at(1_000)).admitted, [0]);
  for (let round = 0; round < 30; round++) assert.deepEqual(run(DOWN, at(1_000)).admitted, []);
  assert.deepEqual(run(DOWN, at(2_000)).admitted, [1]);
});

test('two live URLs that agree overrule the height of one that is down', () => {
  const run = createRounds();
  for (let round = 0; round < 20; round++) run(at(50_000 + round), at(50_000 + round), at(50_000 + round));
  for (let round = 0; round < 20; round++) assert.deepEqual(run(at(round), at(round + 2), DOWN).admitted, [0, 1]);
  assert.deepEqual(run(at(30), DOWN, DOWN).states, ['healthy', 'down', 'down']);
});

test('a URL that lags but goes on is the last resort', () => {
  const run = createRounds();
  run(at(2_000), at(1_000));
  assert.deepEqual(run(DOWN, at(1_001)), { states: ['down', 'behind'], admitted: [1] });
});

test('URLs that sync have no vote, and are tried only when no other is left', () => {
  const run = createRounds();
  const syncing = (height: number): Finding => ({ ...at(height), isSyncing: true });
  assert.deepEqual(run(at(9_000), syncing(100), syncing(100)), {
    states: ['healthy', 'behind', 'behind'],
    admitted: [0],
  });
  assert.deepEqual(run(at(9_001), syncing(99_000), DOWN).admitted, [0]);
  assert.deepEqual(run(DOWN, syncing(200), DOWN).admitted, [1]);
});

test('a lag is judged in time, from the first round on', () => {
  const solana = createRounds({ chain: 'solana:x' });
  const slot = (seconds: number): Finding => at(START + Math.floor(seconds / 0.4), 'solana:x');
  for (let seconds = 0; seconds < 100; seconds += 5)
    assert.deepEqual(solana(slot(seconds), slot(seconds - 3)).states, ['healthy', 'healthy']);
  assert.deepEqual(solana(slot(100), slot(85)).states, ['healthy', 'behind']);

  // It lacks one block that another URL has, or that its own headers announce.
  const block = (height: number): Finding => at(height, 'bitcoin:main');
  const rounds = [[block(8), block(7)], [block(8), block(7), block(7)], [{ ...block(7), headerHeight: 8n }]];
  for (const findings of rounds) {
    const run = createRounds({ chain: 'bitcoin:main' });
    run(...findings.map(() => block(7)));
    const states = Array.from({ length: 12 }, () => run(...findings).states.at(-1));
    assert.deepEqual([states[9], states[10]], ['healthy', 'behind']);
  }
});

test('a false height does not outlive the URL that has reported it', () => {
  const run = createRounds();
  run(at(9_000_000), at(100), at(100));
  for (let round = 1; round < 5; round++)
    assert.deepEqual(run(DOWN, at(100 + round), at(100 + round)).admitted, [1, 2]);
});

test('a false height of a moment does not count while its URL is down', () => {
  const run = createRounds();
  for (const height of [100, 100, 9_000_000]) run(at(height), at(100));
  assert.deepEqual(run(DOWN, at(101)).admitted, [1]);
});

test('URLs that refuse their checks are tried when no other is left, unless they were behind or never seen', () => {
  const run = createRounds();
  run(at(100), at(100), at(10), DOWN);
  assert.deepEqual(run(REFUSED, at(100), REFUSED, REFUSED).admitted, [1]);
  assert.deepEqual(run(REFUSED, REFUSED, REFUSED, REFUSED).admitted, [0, 1]);
});

test('URLs that stand still for a minute lose against a single one that goes on', () => {
  const run = createRounds();
  const rounds = Array.from({ length: 12 }, (_, round) => run(at(100 + 3 * round), at(100), at(100)));
  assert.deepEqual(rounds.at(-3), { states: ['ahead', 'healthy', 'healthy'], admitted: [0, 1, 2] });
  assert.deepEqual(rounds.at(-1), { states: ['ahead', 'behind', 'behind'], admitted: [0] });
});

test('a chain that stands still or restarts at every URL is no fault', () => {
  const run = createRounds();
  for (const height of [...Array(20).fill(500), 0, 1]) assert.deepEqual(run(at(height), at(height)).admitted, [0, 1]);
});

test('without a known chain, URLs that disagree get no calls, whatever the majority', () => {
  const run = createRounds({ chain: undefined });
  assert.deepEqual(run(at(1), at(1), at(1, OTHER)).admitted, []);
  assert.deepEqual(run(at(1), at(1), DOWN).admitted, [0, 1]);
});

test('a single URL is always tried, unless it has left a chain that is fixed', () => {
  const [fixed, following] = [createRounds(), createRounds({ chain: undefined, followsChain: true })];
  const findings = [at(9), DOWN, WEB_PAGE, at(1, OTHER), DOWN, at(10)];
  assert.deepEqual(
    findings.map((one) => fixed(one).admitted.length),
    [1, 1, 1, 0, 0, 1],
  );
  assert.deepEqual(
    findings.map((one) => following(one)).map(({ states, admitted }) => admitted.length === 1 && states[0]),
    ['healthy', 'down', 'wrong_protocol', 'healthy', 'down', 'healthy'],
  );
});

test('a service that is no chain loses only the URLs that are unreachable', () => {
  for (const hasServed of [false, true]) {
    assert.deepEqual(createRounds({ chain: undefined }, hasServed)(WEB_PAGE, REFUSED, DOWN), {
      states: ['unchecked', hasServed ? 'unchecked' : 'refused', 'down'],
      admitted: [0, 1],
    });
  }
});
