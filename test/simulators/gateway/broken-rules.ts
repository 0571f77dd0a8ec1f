import { AnswerCache } from '#actors/pocket/gateway/cache/answer-cache.ts';
import { Assignments } from '#actors/pocket/gateway/core/affinity/assignments.ts';
import { Settings } from '#actors/pocket/gateway/core/settings.ts';
import { Dispatcher } from '#actors/pocket/gateway/dispatcher.ts';
import { gatewayError, MAY_BE_EXECUTED } from '#actors/pocket/gateway/errors.ts';
import { EventHistory } from '#actors/pocket/gateway/events/core/event-history.ts';
import { type Backend, FALLBACK, RoutePicker } from '#actors/pocket/gateway/route-picker.ts';
import { Router } from '#actors/pocket/gateway/routing/router.ts';
import { RpcClient } from '#actors/pocket/gateway/rpc-client.ts';
import { ChainTracker } from '#actors/pocket/gateway/tracker/core/chain-tracker.ts';
import { Polls } from '#actors/pocket/gateway/tracker/core/polls.ts';
import { StateShares } from '#actors/pocket/gateway/tracker/core/state-shares.ts';
import { Heads } from '#actors/pocket/gateway/tracker/heads.ts';
import type { Reply } from '#actors/pocket/gateway/tracker/replies.ts';
import { TrackedCall } from '#actors/pocket/gateway/tracker/tracked-call.ts';
import type { Check } from './oracle/history.ts';
import type { Choices } from './scenario.ts';

const ANY_HEIGHT = 2n ** 31n;

/** Puts a bug into the real code, and returns the function that takes it out. */
type Patch = () => () => void;

interface BrokenRule {
  readonly mistake: string;
  readonly caughtBy: Check;
  /** The defaults of the other options, with which few seeds are needed. */
  readonly shownBy: Choices;
  readonly patches: readonly Patch[];
}

/** A bug for each rule of the design. The oracle must catch them all. */
export const BROKEN_RULES = {
  'no-hints': rule(
    'a block that a client has seen does not raise the height',
    'backwards',
    { faults: ['lag'], clients: ['follower', 'wallet'] },
    replace(Heads, 'show', () => () => undefined),
  ),
  'trusted-hints': rule(
    "a receipt's block counts as a head",
    'progress',
    { profile: 'one-broken', blockMs: 12_000, faults: ['unsealed'], clients: ['wallet'] },
    replace(Heads, 'show', () => (backend, height) => backend.tracker.announce('latest', height)),
  ),
  'no-refresh': rule(
    'the height is probed only at the start',
    'progress',
    { clients: ['follower'] },
    replace(Heads, 'refresh', (real) => async (...args) => {
      if (args[0][0]!.tracker.tags.latest.announced === undefined) await real(...args);
    }),
  ),
  'only-latest': rule(
    'safe and finalized have no announced height',
    'backwards',
    { faults: ['lag'], clients: ['follower'] },
    replace(ChainTracker, 'announce', (real) => (tag, height) => real(tag, tag === 'latest' ? height : 0n)),
  ),
  'moving-requirement': rule(
    'a head must reach the height that is announced when it arrives',
    'progress',
    { profile: 'one-broken', blockMs: 250, backends: 6, clients: ['explorer', 'subscriber'] },
    misread(({ evidence, summary: { header } }, { tracker }, { requirement }) =>
      requirement.tag === 'latest' && header && header.number < (tracker.tags.latest.announced ?? 0n)
        ? { evidence: { ...evidence, conflict: 'refuted' } }
        : {},
    ),
  ),
  'no-view': rule(
    'a range needs no evidence',
    'ranges',
    { faults: ['lag'], clients: ['indexer'] },
    ...trust(() => true),
  ),
  'unreported-state': rule(
    'state at a number counts from a backend that has not reported that block',
    'backwards',
    { faults: ['lag', 'stuck'], software: ['erigon'], clients: ['follower', 'wallet'] },
    replace(TrackedCall, 'plan', (real, { requirement }) => (...args) => ({
      ...real(...args),
      // No backend is probed for such a block.
      ...(requirement.subject.kind === 'state' && { requirement: { ...requirement, future: 'far' } }),
    })),
    replace(StateShares, 'choose', () => (backends, _block, chance) => backends[Math.floor(chance * backends.length)]!),
    misread(({ evidence }, _backend, { requirement }) =>
      requirement.subject.kind === 'state' ? { evidence: { ...evidence, head: ANY_HEIGHT } } : {},
    ),
  ),
  'trusted-fallback': rule(
    'a range from the fallback URL needs no evidence',
    'ranges',
    { faults: ['far-behind', 'outage'], clients: ['reader', 'indexer'] },
    ...trust((backend) => backend?.address === FALLBACK),
  ),
  'no-witness': rule(
    'all nodes of a backend have the highest head that it has reported',
    'ranges',
    { faults: ['balanced'], clients: ['indexer'] },
    misread(({ evidence }, { view }) => ({ evidence: { ...evidence, view: view.peak } })),
  ),
  'empty-by-hash': rule(
    'an empty list of logs for a block hash is its own evidence',
    'ranges',
    { blockMs: 12_000, faults: ['stuck'], clients: ['explorer'] },
    misread(({ summary }) => (summary.outcome === 'empty' ? { summary: { outcome: 'result' } } : {})),
  ),
  'first-null': rule(
    'null needs neither a view nor a second opinion',
    'backwards',
    { faults: ['far-behind'], clients: ['reader'] },
    misread(({ summary }) => (summary.outcome === 'absent' ? { summary: { outcome: 'result' } } : {})),
  ),
  'no-null': rule(
    'null never stands',
    'progress',
    { profile: 'one-broken', clients: ['explorer'] },
    misread(({ summary, evidence }) =>
      summary.outcome === 'absent' ? { evidence: { ...evidence, view: undefined } } : {},
    ),
  ),
  'first-error': rule(
    'an error with an unknown text needs no second opinion',
    'progress',
    { profile: 'one-broken', chain: 'solana', faults: ['pruned', 'wording'], clients: ['reader'] },
    misread(({ summary }) => (summary.outcome === 'unknown' ? { summary: { outcome: 'call' } } : {})),
  ),
  'early-store': rule(
    'an answer about a recent block is stored as final',
    'reuse',
    { faults: ['reorg'], clients: ['reader', 'explorer'] },
    replace(AnswerCache, 'store', (real) => (service, slot, answer) => {
      real(service, slot, { ...answer, isFinal: slot.canBecomeFinal() });
    }),
  ),
  'blind-sharing': rule(
    'a call shares a relay whatever was delivered since that was sent',
    'reuse',
    { chain: 'cometbft', clients: ['crowd', 'subscriber'] },
    replace(RoutePicker, 'findTracker', () => () => undefined),
  ),
  'repeated-write': rule(
    'a write whose response is lost is sent again',
    'writes',
    { faults: ['lost'], clients: ['wallet'] },
    replace(Dispatcher, 'relay', (real) => (call) => real(call).catch(() => real(call))),
  ),
  'unmarked-write': rule(
    'an error does not say that a write may have run',
    'writes',
    { faults: ['lost'], clients: ['wallet'] },
    replace(Dispatcher, 'relay', (real) => async (call) => {
      try {
        return await real(call);
      } catch (error) {
        if (error instanceof Error) error.message = error.message.replace(MAY_BE_EXECUTED, '');
        throw error;
      }
    }),
  ),
  'discarded-write': rule(
    'a read without evidence fails its whole batch',
    'writes',
    { backends: 1, faults: ['stuck'], clients: ['batcher'] },
    replace(Dispatcher, 'relay', (real) => async (call) => {
      const result = await real(call);
      const answers = [...(result.answers?.values() ?? [])];
      if (answers.some(({ servicer }) => servicer === '')) throw gatewayError('GATEWAY_BLOCK_UNAVAILABLE');
      return result;
    }),
  ),
  'unchecked-split': rule(
    'a read of several calls does not compare its last block before and after',
    'ranges',
    { backends: 1, faults: ['range-limit', 'mid-read'], clients: ['reader'] },
    replace(RpcClient, 'callForText', (real) => async (...args) => {
      const text = await real(...args);
      return args[0] === 'eth_getBlockByNumber' ? text.replace(/"hash":"\w+"/, '"hash":"0x1"') : text;
    }),
  ),
  'closed-head': rule(
    'an empty result closes the latest block',
    'events',
    { faults: ['late-index'], clients: ['filter'] },
    redefine(EventHistory, 'closed', (history) => history.tip.number),
  ),
  'repeated-logs': rule(
    'a live log is delivered although a catch-up has fetched it',
    'events',
    { faults: ['lag'], clients: ['subscriber'] },
    replace(EventHistory, 'addLog', (real) => (log) => real(log) && [log.text]),
  ),
  'no-withdrawals': rule(
    'a catch-up does not report replaced logs',
    'events',
    { faults: ['reorg'], clients: ['filter'] },
    replace(
      EventHistory,
      'replaceLogs',
      (real) =>
        (...args) =>
          real(...args).filter((log) => !JSON.parse(log).removed),
    ),
  ),
  'no-early-withdrawals': rule(
    'only logs that were delivered are withdrawn',
    'events',
    { blockMs: 12_000, faults: ['reorg'], clients: ['filter'] },
    replace(EventHistory, 'replaceLogs', (real, { tip, floor }) => (base, last, end, logs) => {
      return real(base, last, end, tip.number === floor.number ? logs.filter(({ hash }) => hash === end.hash) : logs);
    }),
  ),
  'proof-for-all': rule(
    'every call collects a view, even if its answer is its own evidence',
    'cost',
    { profile: 'steady' },
    replace(TrackedCall, 'plan', (real, { requirement }) => (...args) => ({
      ...real(...args),
      proof: requirement.height,
    })),
  ),
  'first-servicer': rule(
    'calls go to the first two servicers that can answer them',
    'load',
    { profile: 'steady' },
    replace(RoutePicker, 'pick', (real) => (seats, options) => real(seats.slice(0, 2), options)),
  ),
  'trusted-zero': rule(
    'a zero counts although its backend may not have reached the block',
    'one-node',
    { faults: ['balanced'], software: ['proxyd'], clients: ['follower', 'wallet'] },
    misread(({ evidence }) => ({ evidence: { ...evidence, refusesMissing: true } })),
  ),
  'trusted-history': rule(
    'an empty answer counts although its backend may have pruned the block',
    'history',
    { profile: 'direct', backends: 6, software: ['reth'], clients: ['historian'] },
    misread(({ evidence }) => ({ evidence: { ...evidence, history: 'kept' } })),
  ),
  'short-page': rule(
    'a range that ends past the head is rewritten to end at the head',
    'direct',
    { profile: 'direct', software: ['geth'], clients: ['pager'] },
    replace(Settings, 'service', (real) => (id) => ({ ...real(id), partial_ranges: true })),
  ),
  'no-affinity': rule(
    'each call of a client goes to any backend',
    'direct',
    { profile: 'direct', chain: 'solana', backends: 6, software: ['agave'], clients: ['payer'] },
    replace(Assignments, 'find', () => () => undefined),
  ),
  'stale-pending': rule(
    'a backend that lags may answer at pending',
    'direct',
    { profile: 'direct', backends: 6, software: ['geth'], clients: ['payer'] },
    replace(Router, 'awaitCatchUp', () => async () => undefined),
    ...trust(() => true),
  ),
  'crowded-servicer': rule(
    'a new client gets the servicer with the most clients',
    'load',
    { profile: 'polling', chain: 'cometbft', software: ['cometbft'] },
    replace(Assignments, 'countClients', (real) => (seat) => Number(real(seat) === 0)),
  ),
  'forgotten-polls': rule(
    'every poll is checked like the first',
    'cost',
    { profile: 'polling', software: ['geth'] },
    replace(Polls, 'find', () => () => undefined),
  ),
} satisfies Record<string, BrokenRule>;
export type BrokenRuleName = keyof typeof BROKEN_RULES;
export const BROKEN_RULE_NAMES = Object.keys(BROKEN_RULES) as BrokenRuleName[];

/** The bug affects every gateway of this thread, so nothing else may run meanwhile. */
export async function withBrokenRule<T>(name: BrokenRuleName | undefined, run: () => Promise<T>): Promise<T> {
  const repairs = name === undefined ? [] : BROKEN_RULES[name].patches.map((patch) => patch());
  try {
    return await run();
  } finally {
    for (const repair of repairs) repair();
  }
}

function rule(mistake: string, caughtBy: Check, choices: Choices, ...patches: Patch[]): BrokenRule {
  const small: Choices = { profile: 'chaos', chain: 'ethereum', blockMs: 2_000, backends: 3, gateways: 1, faults: [] };
  return { mistake, caughtBy, shownBy: { ...small, software: [], ...choices }, patches };
}

/** Gives every instance of a class another value for a method or a getter. */
function redefine<T, K extends keyof T>({ prototype }: { prototype: T }, key: K, read: (self: T) => T[K]): Patch {
  return () => {
    const real = Object.getOwnPropertyDescriptor(prototype, key)!;
    Object.defineProperty(prototype, key, {
      get() {
        return read(this);
      },
    });
    return () => Object.defineProperty(prototype, key, real);
  };
}

/** @param wrap gets the real method, bound to its instance */
function replace<T, K extends keyof T>(type: { prototype: T }, key: K, wrap: (real: T[K], self: T) => T[K]): Patch {
  const real = type.prototype[key] as () => unknown;
  return redefine(type, key, (self) => wrap(real.bind(self) as T[K], self));
}

/** Changes what `verify` is told about each answer. */
function misread(change: (reply: Reply, backend: Backend, call: TrackedCall) => Partial<Reply>): Patch {
  return replace(TrackedCall, 'add', (real, call) => (backend, reply, ...rest) => {
    real(backend, { ...reply, ...change(reply, backend, call) }, ...rest);
  });
}

/** Assumes that these backends have every block. */
function trust(isTrusted: (backend: Backend | undefined) => boolean): Patch[] {
  return [
    replace(TrackedCall, 'plan', (real) => (...args) => ({
      ...real(...args),
      ...(isTrusted(args[0]) && { proof: undefined }),
    })),
    misread(({ evidence }, backend) =>
      isTrusted(backend) ? { evidence: { ...evidence, view: ANY_HEIGHT, head: ANY_HEIGHT } } : {},
    ),
  ];
}
