import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import { sleep } from '#runtime/clock.ts';
import { readRetryAfterMs } from '#runtime/util/backoff.ts';
import type { CommonOptions } from '../options.ts';
import type { Verdict } from './core/assessment.ts';
import { isNamed } from './core/chain-name.ts';
import { ALL_TOPICS, examine, type Finding } from './core/check.ts';
import type { Protocol } from './core/protocols.ts';
import type { Ask, Failure } from './core/reply.ts';
import {
  JUMP_BLOCKS,
  type LastCheck,
  measureSpeed,
  measureSurprise,
  ODD_BLOCKS,
  planCheck,
  type Round,
} from './core/schedule.ts';
import type { OwnUrl } from './core/url-list.ts';
import type { UrlReport } from './core/url-report.ts';
import type { UrlClient } from './io/url-client.ts';

/** One failed check may be a lost packet or a burst above a rate limit, so it is repeated after this pause. */
const REPEAT_MS = 1_000;
/** With each round, earlier calls count this much less towards a share. So it covers about the last ten rounds. */
const CALL_DECAY = 0.9;
/** A height from clients' calls replaces a check only if it has risen this recently: two blocks of Ethereum. */
const LEARNED_HEIGHT_MS = 24_000;
const RATE_LIMITED: Failure = { state: 'refused', cause: 'RETRY_AFTER' };

type WatchedUrlOptions = Pick<CommonOptions, 'clock' | 'log'> & { readonly service: string };

/** What a URL keeps across a reload. */
interface Memory {
  last?: LastCheck;
  pausedUntilMs: number;
  recentCalls: number;
  hasServed: boolean;
  /** True if its blocks are not those of the service's chain. */
  isForked: boolean;
  lastError?: UrlReport['lastError'];
}

export interface CheckContext extends Round {
  readonly protocols: readonly Protocol[];
  readonly verdict: Verdict | undefined;
  /** The chain's height in the last round. */
  readonly head: bigint | undefined;
}

export interface CheckResult extends Finding {
  /** True if it has just come back or its height has jumped, so that it may be another node. */
  readonly mayHaveChanged: boolean;
}

/** One of the operator's URLs, with its connection for checks and its statistics. */
export class WatchedUrl {
  readonly own: OwnUrl<BackendConfig>;
  /** A URL that moves to another servicer starts again, because the gateway knows backends by their servicers. */
  readonly key: string;
  readonly client: UrlClient;
  readonly memory: Memory;
  readonly #options: WatchedUrlOptions;
  #calls = 0;
  /** What clients' calls have shown since the last round. */
  #traffic: 'none' | 'served' | 'failed' = 'none';
  #learnedHeight = -1n;
  #learnedMs = Number.NEGATIVE_INFINITY;

  /** @param former the URLs before a reload */
  constructor(
    own: OwnUrl<BackendConfig>,
    client: UrlClient,
    former: readonly WatchedUrl[],
    options: WatchedUrlOptions,
  ) {
    this.#options = options;
    this.own = own;
    this.key = `${own.servicer} ${own.isSocket} ${own.url}`;
    this.client = client;
    const fresh = { pausedUntilMs: 0, recentCalls: 0, hasServed: false, isForked: false };
    this.memory = { ...(former.find(({ key }) => key === this.key)?.memory ?? fresh) };
  }

  /** True until the time in its last `Retry-After`. */
  get isPaused(): boolean {
    const { pausedUntilMs } = this.memory;
    return pausedUntilMs > 0 && this.#options.clock.monotonicMs() < pausedUntilMs;
  }

  /** Makes one call, unless the URL has asked for a pause. */
  readonly ask: Ask = async (method, params) => {
    if (this.isPaused) return RATE_LIMITED;
    this.#calls++;
    const reply = await this.client.ask(method, params);
    if ('cause' in reply && reply.retryAfter !== undefined) this.pause(reply.retryAfter);
    return reply;
  };

  /** @param header a `Retry-After` */
  pause(header: string): void {
    const { clock } = this.#options;
    const untilMs = clock.monotonicMs() + readRetryAfterMs(header, clock.now());
    this.memory.pausedUntilMs = Math.max(this.memory.pausedUntilMs, untilMs);
  }

  async check(context: CheckContext): Promise<CheckResult> {
    const { last } = this.memory;
    const { verdict, nowMs } = context;
    const isProven = this.#isProven(context);
    const plan = planCheck({ last, verdict, isProven, isSocket: this.own.isSocket, isPaused: this.isPaused }, context);
    this.#traffic = 'none';
    this.memory.recentCalls *= CALL_DECAY;
    if (plan === 'skip') return { ...this.#recall(context, isProven), mayHaveChanged: false };
    if (plan === 'connect') {
      const failure = this.own.isSocket ? undefined : await this.client.connect();
      if (failure !== undefined) this.memory.last = { ...last!, finding: { failure } };
      return { ...this.memory.last!.finding, mayHaveChanged: false };
    }
    this.#calls = 0;
    const brief = plan === 'height' ? await this.#askHeight(last!.finding) : undefined;
    const isFull = brief === undefined || measureSurprise(last, brief.height, nowMs) > ODD_BLOCKS;
    let finding = isFull ? await this.#askAll(context) : brief;
    if (finding.failure !== undefined && verdict?.state === 'healthy' && !this.isPaused) {
      await sleep(this.#options.clock, REPEAT_MS);
      finding = await this.#askAll(context, []);
    }
    const faults = finding.failure !== undefined || verdict?.cause || !finding.protocol ? (last?.faults ?? 0) + 1 : 0;
    const [blocksPerMs, fullMs] = [measureSpeed(last, finding.height, nowMs), isFull ? nowMs : last!.fullMs];
    this.memory.last = { finding, faults, blocksPerMs, fullMs, calls: this.#calls, atMs: nowMs };
    const hasJumped = measureSurprise(last, finding.height, nowMs) > JUMP_BLOCKS;
    const isBack = last?.finding.failure !== undefined || (last?.finding.isSyncing === true && !finding.isSyncing);
    const isNew = last?.finding.chain !== finding.chain;
    return { ...finding, mayHaveChanged: finding.protocol !== undefined && (isBack || isNew || hasJumped) };
  }

  noteCall(isServed: boolean): void {
    this.memory.recentCalls++;
    this.memory.hasServed ||= isServed;
    if (this.#traffic !== 'failed') this.#traffic = isServed ? 'served' : 'failed';
  }

  /** Takes a height that it has shown to a client. Returns true if that is a jump. */
  noteHeight(height: bigint): boolean {
    if (height === this.#learnedHeight) return false;
    const nowMs = this.#options.clock.monotonicMs();
    this.#learnedMs = height > this.#learnedHeight ? nowMs : Number.NEGATIVE_INFINITY;
    this.#learnedHeight = height;
    const { last } = this.memory;
    return height > (last?.finding.height ?? height) && measureSurprise(last, height, nowMs) > JUMP_BLOCKS;
  }

  noteError(code: string): void {
    this.#traffic = 'failed';
    this.memory.lastError = { code, atMs: this.#options.clock.now() };
  }

  /** Logs a change. A recovery is a warning too, because that is the log level of `gateway local`. */
  noteVerdict(verdict: Verdict | undefined, last: Verdict | undefined): void {
    if (verdict === undefined) return;
    const { log, service } = this.#options;
    const { state, cause, chain, heights } = verdict;
    if (cause !== '') this.noteError(cause);
    const fields = { service, url: this.own.name, state, chain, height: heights[0]?.toString() };
    if (cause !== '' && state !== last?.state) log.warn({ ...fields, cause }, 'a URL has failed its check');
    else if (cause === '' && last?.cause) log.warn(fields, 'a URL has recovered');
    else if (chain !== (last?.chain ?? chain)) log.warn(fields, 'a URL has changed its chain');
  }

  #isProven({ head, nowMs, verdict }: CheckContext): boolean {
    const { last } = this.memory;
    const isFresh = this.#traffic === 'served' && nowMs - this.#learnedMs < LEARNED_HEIGHT_MS;
    if (!isFresh || verdict?.state !== 'healthy' || head === undefined) return false;
    return this.#learnedHeight >= head && measureSurprise(last, this.#learnedHeight, nowMs) <= ODD_BLOCKS;
  }

  /** The finding of a round that makes no call. */
  #recall({ nowMs, intervalMs, verdict }: CheckContext, isProven: boolean): Finding {
    const { last, pausedUntilMs } = this.memory;
    if (last === undefined) return { failure: RATE_LIMITED };
    if (last.finding.failure !== undefined) return last.finding;
    // A short pause is no reason to close its WebSockets.
    const isLong = pausedUntilMs - nowMs > intervalMs;
    if (isLong || verdict?.cause === RATE_LIMITED.cause) return { failure: RATE_LIMITED };
    if (isProven) return { ...last.finding, height: this.#learnedHeight };
    // An old height would count as a lag.
    const { height: _, ...heightless } = last.finding;
    return verdict?.cause === '' ? heightless : last.finding;
  }

  async #askHeight(last: Finding): Promise<Finding> {
    const finding = await examine(this.ask, [last.protocol!], ['height'], last.denied);
    if (finding.failure !== undefined) return { failure: finding.failure };
    return isNamed(finding.chain!) ? finding : { ...last, ...finding, chain: last.chain };
  }

  /** Denied methods are tried again after a failure, because that may have been a restart with other settings. */
  async #askAll({ protocols, isThorough }: CheckContext, known = this.#listDenied(isThorough)): Promise<Finding> {
    if (!this.own.isSocket) return examine(this.ask, protocols, ALL_TOPICS, known);
    const finding = await this.client.checkSocket(protocols, known);
    if (finding.failure?.retryAfter !== undefined) this.pause(finding.failure.retryAfter);
    return finding;
  }

  #listDenied(isThorough: boolean): readonly string[] {
    const finding = this.memory.last?.finding;
    return isThorough || finding?.failure !== undefined ? [] : (finding?.denied ?? []);
  }
}
