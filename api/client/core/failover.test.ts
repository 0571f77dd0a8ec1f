import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '#runtime/errors.ts';
import { walkAllPaths } from '../testing/all-paths.ts';
import { begin, decide, type Step, type Verdict } from './failover.ts';

/** Runs the core against every sequence of these responses, with the URLs in any order before each try. */

const failed = (code: string, data = {}): Verdict => ({ kind: 'failed', error: new CodedError(code, '', data) });
const objected = (isUsable: boolean): Verdict => ({
  kind: 'objected',
  error: new CodedError('NODE_BEHIND', ''),
  isUsable,
});

const VERDICTS = {
  served: { kind: 'served' },
  invalid: failed('INVALID_REQUEST', { status: 400 }),
  missing: { kind: 'missing' },
  lagging: objected(true),
  ruledOut: objected(false),
  pruned: failed('HEIGHT_PRUNED', { status: 410 }),
  busy: failed('RPC_BUSY', { status: 503 }),
  restarting: failed('NODE_UNREACHABLE', { isRefused: true }),
  hanging: failed('NODE_TIMEOUT'),
} satisfies Record<string, Verdict>;
type Response = keyof typeof VERDICTS;
const RESPONSES = Object.keys(VERDICTS) as Response[];
/** Of a busy node. No time passes in this world. */
const RETRY_AFTER_MS = 1_000;

interface World {
  readonly urls: readonly string[];
  readonly step: Step<string, Response>;
  /** The URLs that were tried, and whether each was busy the last time. */
  readonly isBusy: Readonly<Record<string, boolean>>;
  /** The best response so far. */
  readonly best: Response | undefined;
}

const BEST_FIRST: readonly (Response | undefined)[] = ['served', 'invalid', 'missing', 'lagging'];

function respond({ state }: World['step'], url: string, outcome: Response, core = decide<string, Response>) {
  const retryAfterMs = outcome === 'busy' ? RETRY_AFTER_MS : 0;
  const facts = { hasResponded: url !== 'b', retryAfterMs, fraction: 0, nowMs: 0 };
  return core(state, { type: 'tried', url, outcome, verdict: VERDICTS[outcome], ...facts });
}

function checkEnding({ urls, step: { state, action }, isBusy, best }: World): void {
  const result = 'outcome' in action ? action.outcome : undefined;
  if (action.type === 'throw') assert.ok(action.error instanceof CodedError);
  if (state.isSingleTry) assert.notEqual(result, 'ruledOut');
  else assert.equal(result, best, 'the result is not the best response');
  assert.equal(action.type === 'adopt', result === 'lagging');
  if (state.isSingleTry || result === 'served' || result === 'invalid') return;
  assert.equal(Object.keys(isBusy).length, urls.length, 'a URL was not asked');
}

function explore(core: typeof decide<string, Response>): void {
  function next(world: World): World[] {
    const { urls, step, isBusy } = world;
    const { state, action } = step;
    if (action.type === 'rank') {
      const orders = [urls, [...urls].reverse()];
      return orders.map((order) => ({ ...world, step: core(state, { type: 'ranked', urls: order, nowMs: 0 }) }));
    }
    if (action.type !== 'try') {
      checkEnding(world);
      return [];
    }
    assert.ok(!isBusy[action.url] || action.pauseMs >= RETRY_AFTER_MS, 'Retry-After was ignored');
    return RESPONSES.map((response) => ({
      urls,
      step: respond(step, action.url, response, core),
      isBusy: { ...isBusy, [action.url]: response === 'busy' },
      best: BEST_FIRST.find((one) => one === response || one === world.best),
    }));
  }
  const keyOf = ({ urls, step: { state, action }, isBusy, best }: World): string => {
    const { tries, failure, ...rest } = state;
    const ofUrls = urls.map((url) => `${isBusy[url]} ${Object.values(tries.get(url) ?? {})}`);
    return `${ofUrls.join(' | ')} ${Object.values(rest)} ${failure?.code} ${best}: ${Object.values(action)}`;
  };
  const start = (urls: string[], retries: number, isSingleTry = false): World => ({
    urls,
    step: begin(retries, isSingleTry),
    isBusy: {},
    best: undefined,
  });
  const two = ['a', 'b'];
  walkAllPaths({ keyOf, next }, [start(['a'], 5), start(two, 0), start(two, 1), start(two, 1, true)]);
}

test('every request ends with its best response, and gives up only after it has asked every URL', () => {
  explore(decide);
});

test('the model finds each of these broken rules', () => {
  const trusting: typeof decide<string, Response> = (state, seen) =>
    decide(state, seen.type === 'tried' && seen.outcome === 'ruledOut' ? { ...seen, verdict: objected(true) } : seen);
  assert.throws(() => explore(trusting), /best response/);
  assert.throws(() => explore((state, seen) => decide({ ...state, tries: new Map() }, seen)), /never ends|Retry-After/);
  const hasty: typeof decide<string, Response> = (state, seen) =>
    decide(state, seen.type === 'tried' ? { ...seen, retryAfterMs: 0 } : seen);
  assert.throws(() => explore(hasty), /Retry-After/);
});

test('a request ends although a function gives another URL for each try', () => {
  let step = begin<string, Response>(5, false);
  for (let tries = 0; step.action.type !== 'throw'; tries++) {
    assert.ok(tries <= 32);
    step = decide(step.state, { type: 'ranked', urls: [`url ${tries}`], nowMs: 0 });
    if (step.action.type === 'try') step = respond(step, step.action.url, 'hanging');
  }
});

test('the pause after a busy node is random, and at least what it asks for', () => {
  const pauseMs = (retryAfterMs: number, fraction: number): number | undefined => {
    const facts = { url: 'a', outcome: 'busy', verdict: VERDICTS.busy, hasResponded: true, nowMs: 0 };
    return decide(begin(5, false).state, { type: 'tried', ...facts, retryAfterMs, fraction }).state.tries.get('a')
      ?.dueMs;
  };
  assert.deepEqual([pauseMs(0, 0), pauseMs(0, 0.5), pauseMs(1_000, 0), pauseMs(1_000, 0.5)], [200, 175, 1_000, 1_250]);
});
