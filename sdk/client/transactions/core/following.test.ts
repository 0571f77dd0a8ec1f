import assert from 'node:assert/strict';
import { test } from 'node:test';
import { walkAllPaths } from '#api/client/testing/all-paths.ts';
import { CodedError } from '#runtime/errors.ts';
import { begin, decide, isEnding, type Observation, type Step, type Task } from './following.ts';

/**
 * Runs the core against every behaviour of a small world. The payment's fate is fixed at the start and hidden from the
 * core, so it covers a commit that has happened, one that is still to come, and one by a submission whose response was
 * lost. Each request reaches any node, and a restart is a failure followed by a node with other blocks.
 */

const [FIRST, LAST] = [2, 6];
/** Stands for all later heights. A node at this height has a new block for every request. */
const BEYOND = LAST + 1;
/** A pause takes 1 ms. */
const STALL_MS = 2;
const SLOW_BLOCKS_MS = 1;
const [OWN, TWIN] = ['aa', 'bb'];
const BUSY = new CodedError('RPC_BUSY', '', { status: 503 });
const FORBIDDEN = new CodedError('NODE_ANSWER', '', { status: 403 });
const FAILURES = [BUSY, FORBIDDEN, new CodedError('NODE_WRONG_NETWORK', '')].map(
  (error): Observation => ({ type: 'failed', error }),
);

/** The block that has or will have the payment. A twin is the same payment with another signature and hash. */
type Fate = { readonly height: number; readonly hash: string } | null;

interface World {
  readonly fate: Fate;
  /** True once a node has named the twin or its commit. Without that, no client can know of it. */
  readonly isTwinShown: boolean;
  readonly nowMs: number;
  readonly step: Step;
}

/** The blocks of a node, which may lag or prune. */
interface Node {
  readonly from: number;
  readonly to: number;
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from + 1 }, (_, i) => from + i);
const NODES: Node[] = [1, FIRST, FIRST + 1, BEYOND].flatMap((from) =>
  range(from - 1, BEYOND).map((to) => ({ from, to })),
);
const has = ({ from, to }: Node, fate: Fate): boolean => fate !== null && from <= fate.height && fate.height <= to;

function submissionResults(node: Node, fate: Fate) {
  const result = (code: number, hash = OWN) => ({ code, hash, message: '' });
  // A node may have forgotten a commit by the time the transaction has expired.
  const committed = fate !== null && fate.height <= node.to ? [result(95)] : [];
  if (node.to >= LAST) return [...committed, result(202)];
  return [...committed, result(0), result(35, fate?.hash), result(212)];
}

/** What this node can respond, other than the committed transaction, which ends the wait outside the core. */
function responses(task: Task, node: Node, { fate, step }: World): Observation[] {
  const hasOwn = has(node, fate) && fate?.hash === OWN;
  const to = node.to === BEYOND ? Math.max(BEYOND, Number(step.state.height) + 1) : node.to;
  switch (task.type) {
    case 'submitAndWait':
      return [null, ...submissionResults(node, fate)].flatMap((result) =>
        [0, 5_000].map((tookMs) => ({ type: 'waited', result, tookMs })),
      );
    case 'resubmit':
      return submissionResults(node, fate).map((result) => ({ type: 'resubmitted', result, height: task.height }));
    case 'lookUp':
      return hasOwn ? [] : [{ type: 'notFound', searched: { from: node.from, to } }];
    case 'pause':
      return [{ type: 'paused' }];
    case 'readTiming':
      return [0, SLOW_BLOCKS_MS].map((extraMs) => ({ type: 'timing', extraMs }));
  }
}

const toKey = (value: unknown): string => JSON.stringify(value, (_, one) => (typeof one === 'bigint' ? `${one}` : one));
const known = new Map<string, Observation[]>();

/** Many nodes give the same response, and many states ask the same. */
function observations(task: Task, world: World): Observation[] {
  const key = `${task.type} ${'height' in task && task.height} ${world.fate?.height} ${world.fate?.hash} ${world.step.state.height}`;
  if (!known.has(key)) {
    const all = NODES.flatMap((node) => responses(task, node, world));
    const canFail = ['lookUp', 'resubmit'].includes(task.type);
    known.set(key, [...new Map(all.map((one) => [toKey(one), one])).values(), ...(canFail ? FAILURES : [])]);
  }
  return known.get(key)!;
}

/**
 * Heights beyond the last, and times beyond the longest wait, are all alike. `searchedTo` decides nothing, and the count of
 * failures has its own test.
 */
function keyOf({ fate, isTwinShown, nowMs, step: { state, action } }: World): string {
  const clamp = (height: bigint | null) => height && Math.min(Number(height), BEYOND);
  const age = (sinceMs: number) => Math.min(nowMs - sinceMs, STALL_MS + SLOW_BLOCKS_MS + 1);
  const alike = {
    height: clamp(state.height),
    resubmitHeight: clamp(state.resubmitHeight),
    progressMs: age(state.progressMs),
    // Every round sets it again before it is read.
    heardMs: action.type === 'pause' || action.type === 'readTiming' ? age(state.heardMs) : 0,
    searchedTo: null,
    refusal: state.refusal?.code,
    failedPolls: 0,
  };
  return `${fate?.hash}@${fate?.height} ${isTwinShown} ${action.type} ${'height' in action && action.height}: ${Object.values({ ...state, ...alike })}`;
}

function starts(): World[] {
  const commits = range(FIRST - 1, LAST).flatMap((height) => [OWN, TWIN].map((hash) => ({ height, hash })));
  const flags = range(0, 7).map((bits) => [1, 2, 4].map((bit) => (bits & bit) > 0) as [boolean, boolean, boolean]);
  return [...commits, null].flatMap((fate) =>
    flags.flatMap(([canSubmit, isCommitted, isSubmitted]) => {
      // Only a payment that is known to be committed can be in a block before the first.
      if (isCommitted ? fate === null : fate !== null && fate.height < FIRST) return [];
      const heights = { firstHeight: BigInt(FIRST), lastHeight: BigInt(LAST) };
      const terms = { ...heights, hash: OWN, hasTwin: false, canSubmit, isCommitted, stallMs: STALL_MS };
      const steps = [null, 0n].map((watchedAt) => begin(terms, isSubmitted, watchedAt, 0));
      return steps.map((step) => ({ fate, isTwinShown: isCommitted, nowMs: 0, step }));
    }),
  );
}

/** @returns the endings that were reached */
function explore(core: typeof decide): string[] {
  const endings = new Set<string>();
  function next(world: World): World[] {
    const { fate, isTwinShown, step } = world;
    const { state, action } = step;
    if (isEnding(action)) {
      const isPaid = fate !== null && (fate.hash === OWN || isTwinShown);
      assert.ok(!(action.type === 'expired' && isPaid), 'a payment that commits was called expired');
      endings.add('reason' in action ? action.reason : action.type);
      return [];
    }
    const nowMs = world.nowMs + Number(action.type === 'pause');
    return observations(action, world).map((observation) => {
      const result = 'result' in observation ? observation.result : null;
      const showsTwin = fate?.hash === TWIN && (result?.hash === TWIN || result?.code === 95);
      return { fate, isTwinShown: isTwinShown || showsTwin, nowMs, step: core(state, observation, nowMs) };
    });
  }
  walkAllPaths({ keyOf, next }, starts());
  return [...endings].sort();
}

test('every wait ends, and none calls a payment expired that has committed or still can', () => {
  assert.deepEqual(explore(decide), ['expired', 'otherSignature', 'pruned', 'stalled', 'throw']);
});

test('the model finds each of these broken rules', () => {
  const misreading =
    (change: object): typeof decide =>
    (state, seen, nowMs) =>
      decide(state, seen.type === 'notFound' ? { ...seen, searched: { ...seen.searched, ...change } } : seen, nowMs);
  const assuming =
    (change: object): typeof decide =>
    (state, seen, nowMs) =>
      decide({ ...state, ...change }, seen, nowMs);
  const wrongExpiries = {
    'ends a block early': assuming({ lastHeight: BigInt(LAST - 1) }),
    'begins a block late': assuming({ firstHeight: BigInt(FIRST + 1) }),
    'forgets a reported commit': assuming({ isCommitted: false }),
    'forgets a twin': assuming({ hasTwin: false }),
    "trusts another node's height": misreading({ to: LAST }),
    'overlooks pruned blocks': misreading({ from: 1 }),
  };
  for (const [name, core] of Object.entries(wrongExpiries)) assert.throws(() => explore(core), /called expired/, name);
  const restless: typeof decide = (state, seen, nowMs) => decide({ ...state, progressMs: nowMs }, seen, nowMs);
  assert.throws(() => explore(restless), /never ends/);
});

test("an outage is waited out, and a proxy's refusal only for 20 polls in a row", () => {
  const actionAfter = (failedPolls: number, error: CodedError): string =>
    decide({ ...starts()[0]!.step.state, failedPolls }, { type: 'failed', error }, 0).action.type;
  assert.deepEqual(
    [actionAfter(18, FORBIDDEN), actionAfter(19, FORBIDDEN), actionAfter(999, BUSY)],
    ['pause', 'throw', 'pause'],
  );
});

test("time in the client's own queue is no stall", () => {
  const longAfterMs = 100 * STALL_MS;
  const { state } = starts()[0]!.step;
  const looked = decide(state, { type: 'notFound', searched: { from: 1, to: 1 } }, 0);
  assert.equal(decide({ ...looked.state, extraMs: 0 }, { type: 'paused' }, longAfterMs).action.type, 'lookUp');
});
