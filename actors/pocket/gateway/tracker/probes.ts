import { invariant, toErrorRecord } from '#runtime/errors.ts';
import type { Account } from '../accounts/account.ts';
import { type BlockId, formatBlockNumber, medianHeight, parseBlockId, parseHeight } from '../core/rpc/block-number.ts';
import { classifyError, type ErrorKind } from '../core/rpc/error-kind.ts';
import type { Tag } from '../core/rpc/methods.ts';
import type { ServiceSettings } from '../core/settings.ts';
import type { CommonOptions } from '../options.ts';
import type { CallHandler } from '../relay-call.ts';
import type { Backend, Seat } from '../route-picker.ts';
import { RpcClient, SERVICE_ERROR } from '../rpc-client.ts';
import { type BackendView, NEVER, type Probe } from './core/backend-view.ts';
import type { ChainTracker } from './core/chain-tracker.ts';
import { reaches } from './core/height.ts';

/** A round ends when its slowest probe does, and a backend that is behind keeps its traffic until then. */
const PROBE_TIMEOUT_MS = 3_000;
/** A backend rarely changes its pruning. */
const ARCHIVAL_INTERVAL_MS = 10 * 60_000;
/** A pruned node has no state of block 1. Some keep that of block 0. */
const ARCHIVAL_PARAMS = [`0x${'0'.repeat(40)}`, '0x1'];
const CHAIN_ID_INTERVAL_MS = 60_000;
/** A servicer that gets no traffic for its chain or its height is asked again this often. So is an audit made. */
const RECHECK_MS = 10_000;
const CHAIN_ID_RETRY_MS = 1_000;
/** A backend is audited once it has stayed ahead of this many reports of others. */
const LEADS_BEFORE_AUDIT = 3;
const AUDIT_EXPIRY_MS = 60_000;
/** Behind a load balancer, one node may claim a block that another lacks. A liar does both every time. */
const AUDIT_REPEATS = 4;
const ETHEREUM_HEIGHT = 'eth_blockNumber';

export interface ProbesOptions extends CommonOptions {
  readonly handler: CallHandler;
}

/** It has one of the two. */
interface ProbeResponse {
  readonly result?: unknown;
  readonly refusal?: ErrorKind;
}

class ServiceSchedule {
  /** By application. */
  readonly nextRoundMs = new Map<string, number>();
  auditMs = Number.NEGATIVE_INFINITY;
  /** A block that only one backend had, to compare with the others once they have reached it. */
  claim: { readonly view: BackendView; readonly number: bigint; readonly hash: string; atMs: number } | undefined;
}

/** Asks backends what client traffic has not revealed. Probes are paid, so only traffic triggers them. None rejects. */
export class Probes {
  readonly #options: ProbesOptions;
  readonly #services = new WeakMap<ChainTracker, ServiceSchedule>();

  constructor(options: ProbesOptions) {
    this.#options = options;
  }

  /** Starts the checks that are due. */
  noteTraffic(seats: readonly Seat[]): void {
    if (seats[0] === undefined) return;
    const { tracker, application, service } = seats[0];
    const settings = this.#options.settings.service(service);
    const nowMs = this.#options.clock.monotonicMs();
    const schedule = this.#services.getOrInsertComputed(tracker, () => new ServiceSchedule());
    if ((settings.sync_check || settings.archival_check) && nowMs >= (schedule.nextRoundMs.get(application) ?? 0)) {
      schedule.nextRoundMs.set(application, Number.POSITIVE_INFINITY);
      void this.#runRound(seats, settings).then(() =>
        schedule.nextRoundMs.set(application, nowMs + settings.check_interval_ms),
      );
    }
    for (const seat of seats) this.#recheck(seat, settings, nowMs);
    if (settings.height_method !== ETHEREUM_HEIGHT || nowMs - schedule.auditMs < RECHECK_MS) return;
    if (schedule.claim === undefined && seats.every(({ view }) => view.leads < LEADS_BEFORE_AUDIT)) return;
    schedule.auditMs = nowMs;
    void (schedule.claim === undefined ? this.#takeClaim(seats, schedule) : this.#checkClaim(seats, schedule));
  }

  /** False if the backend is of another chain, or has not shown the chain ID that the service names. */
  async verifyChain(backend: Backend): Promise<boolean> {
    const { view, tracker, reputation } = backend;
    if (tracker.rules.chainId === undefined || view.chainId !== undefined) return !view.isForeign;
    await this.#askChainId(backend, CHAIN_ID_RETRY_MS);
    if (view.chainId === undefined) reputation.lastFailure ||= 'CHAIN_ID_UNKNOWN';
    return view.chainId !== undefined && !view.isForeign;
  }

  /**
   * Asks an Ethereum backend for a head report, and returns true if it gave one.
   * @param sinceMs a probe that is under way is shared unless it was sent before this
   * @param account that of the client whose call needs the probe
   */
  async askHead(backend: Backend, tag: Tag, sinceMs = NEVER, account?: Account, timeoutMs?: number): Promise<boolean> {
    const { view } = backend;
    const isFutile =
      view.isHeadless &&
      backend.tracker.furthest === undefined &&
      this.#options.clock.monotonicMs() - view.askedMs(tag) < RECHECK_MS;
    if (isFutile || !(await this.verifyChain(backend))) return false;
    // Only a hash shows that a backend has left a replaced branch, or has moved to a shorter one.
    const { announced } = backend.tracker.tags.latest;
    const needsHash =
      view.staleBranch !== undefined || (!reaches(view.height, announced) && reaches(view.peak, announced));
    const result = await this.#share(backend, tag, sinceMs, async () => {
      if (tag === 'latest' && !needsHash) {
        const number = await this.#probe(backend, 'height', ETHEREUM_HEIGHT, [], account, timeoutMs);
        // If other backends have reported heads, this one's method list may only lack that method.
        if (number !== null || backend.tracker.furthest === undefined) return number;
      }
      return this.#probe(backend, 'height', 'eth_getBlockByNumber', [tag, false], account, timeoutMs);
    });
    if (tag === 'latest') view.isHeadless = result !== undefined && view.height === undefined;
    return Boolean(result) && view.reports[tag].height !== undefined;
  }

  /** Returns the block with this hash, if the backend has it. */
  async locate(backend: Backend, hash: string, account: Account | undefined): Promise<BlockId | null> {
    return parseBlockId(await this.#probe(backend, 'height', 'eth_getBlockByHash', [hash, false], account));
  }

  /** Returns undefined for a failure that may pass, which the dispatcher scores. @param check labels the metric */
  async send(
    backend: Backend,
    check: string,
    method: string,
    params: readonly unknown[],
    account?: Account,
    timeoutMs = this.timeoutMs(backend.service),
  ): Promise<ProbeResponse | undefined> {
    const { handler, metrics, clock } = this.#options;
    const { application, service, address: servicer } = backend;
    metrics.probes.inc({ service, check });
    const untilMs = clock.monotonicMs() + timeoutMs;
    const client = new RpcClient(handler, { account, application, service, servicer, untilMs, isProbe: true });
    try {
      return { result: await client.call(method, params) };
    } catch (error) {
      const { code, data } = toErrorRecord(error);
      if (code === 'GATEWAY_METHOD_DENIED') return { refusal: 'unsupported' };
      if (code !== SERVICE_ERROR) return undefined;
      const refusal = classifyError(method, data.error);
      return refusal === 'quota' || refusal === 'syncing' ? undefined : { refusal };
    }
  }

  /** A probe must leave time for the request that waits for it. */
  timeoutMs(service: string): number {
    return Math.min(PROBE_TIMEOUT_MS, this.#options.settings.service(service).timeout_ms / 3);
  }

  #share(
    { view, tracker }: Backend,
    subject: Tag | 'chainId',
    sinceMs: number,
    send: () => Promise<unknown>,
  ): Promise<unknown> {
    const last = view.probes[subject];
    if (last?.result !== undefined && last.sentMs >= sinceMs) return last.result;
    const probe: Probe = { sentMs: this.#options.clock.monotonicMs(), newest: tracker.tags.latest.newest };
    view.probes[subject] = probe;
    probe.result = send().finally(() => {
      probe.result = undefined;
    });
    return probe.result;
  }

  /** A servicer may have changed its backend, and one that is set aside gets no calls that would show it. */
  #recheck(seat: Seat, settings: ServiceSettings, nowMs: number): void {
    const { view } = seat;
    const hasChainId = view.chainId !== undefined;
    if (!view.isCredible && (hasChainId || settings.height_method === ETHEREUM_HEIGHT))
      void this.#askChainId(seat, RECHECK_MS);
    else if (hasChainId && settings.chain_id !== undefined) void this.#askChainId(seat);
    if (view.isAhead && !settings.sync_check && nowMs - view.askedMs('latest') >= RECHECK_MS)
      void this.askHead(seat, 'latest');
  }

  /** A servicer could attract all calls by claiming to be a little ahead. It cannot know a future block's hash. */
  async #takeClaim(seats: readonly Seat[], schedule: ServiceSchedule): Promise<void> {
    const { clock } = this.#options;
    const leader = seats.find(({ view }) => view.leads >= LEADS_BEFORE_AUDIT)!;
    const { view, tracker } = leader;
    const number = view.height;
    invariant(number !== undefined, 'a backend that leads has reported a head');
    view.leads = 0;
    let hash = await this.#fetchHash(leader, number);
    for (let repeats = 0; hash === undefined && repeats < AUDIT_REPEATS; repeats++) {
      if (!(await this.askHead(leader, 'latest')) || !reaches(view.height, number)) return;
      hash = await this.#fetchHash(leader, number);
    }
    if (hash === undefined) tracker.distrust(view, clock.monotonicMs());
    else schedule.claim = { view, number, hash, atMs: clock.monotonicMs() };
    for (const seat of seats) if (seat.view.chainId === undefined) void this.#askChainId(seat);
  }

  async #checkClaim(seats: readonly Seat[], schedule: ServiceSchedule): Promise<void> {
    const { clock } = this.#options;
    const claim = schedule.claim!;
    const other = seats.find(
      ({ view }) => view.owner !== claim.view.owner && view.isCredible && reaches(view.height, claim.number),
    );
    if (other === undefined && clock.monotonicMs() - claim.atMs < AUDIT_EXPIRY_MS) return;
    schedule.claim = undefined;
    if (other === undefined) return;
    const hash = await this.#fetchHash(other, claim.number);
    if (hash === undefined) return;
    claim.view.mismatches = hash === claim.hash ? 0 : claim.view.mismatches + 1;
    // One mismatch may be a reorganization.
    if (claim.view.mismatches > 1) other.tracker.distrust(claim.view, clock.monotonicMs());
  }

  async #fetchHash(seat: Seat, number: bigint): Promise<string | undefined> {
    const params = [formatBlockNumber(number), false];
    return parseBlockId(await this.#probe(seat, 'audit', 'eth_getBlockByNumber', params))?.hash;
  }

  async #runRound(seats: readonly Seat[], settings: ServiceSettings): Promise<void> {
    const { height_method, sync_check, archival_check, sync_allowance } = settings;
    const isEthereum = height_method === ETHEREUM_HEIGHT;
    const [results] = await Promise.all([
      Promise.all(seats.map((seat) => this.#probe(seat, 'height', height_method, []))),
      archival_check && Promise.all(seats.map((seat) => this.#checkArchive(seat))),
      sync_check && isEthereum && Promise.all(seats.map((seat) => this.#askChainId(seat))),
    ]);
    const { tracker } = seats[0]!;
    const nowMs = this.#options.clock.monotonicMs();
    const heights = results.map(parseHeight);
    for (const [i, height] of heights.entries()) {
      // The dispatcher has reported Ethereum's heights already.
      if (!isEthereum && height !== null) tracker.reportHead(seats[i]!.view, 'latest', height, nowMs, nowMs);
    }
    const median = medianHeight(
      heights.filter((height, i): height is bigint => height !== null && seats[i]!.view.isCredible),
    );
    if (median === null || !sync_check) return;
    for (const [i, { reputation }] of seats.entries()) {
      // A backend that answers without a height does not escape the check.
      const isBehind = !tracker.isSplit && (heights[i] ?? 0n) < median - BigInt(sync_allowance);
      if (results[i] !== undefined) reputation.isBehind = isBehind;
    }
  }

  /** The dispatcher reports the result to the tracker. */
  #askChainId(backend: Backend, maxAgeMs = CHAIN_ID_INTERVAL_MS): Promise<unknown> | undefined {
    const { view } = backend;
    if (this.#options.clock.monotonicMs() - view.askedMs('chainId') < maxAgeMs) return view.probes.chainId?.result;
    return this.#share(backend, 'chainId', NEVER, () => this.#probe(backend, 'chain_id', 'eth_chainId', []));
  }

  async #checkArchive(seat: Seat): Promise<void> {
    const { reputation } = seat;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < reputation.nextArchivalCheckMs) return;
    const balance = await this.#probe(seat, 'archival', 'eth_getBalance', ARCHIVAL_PARAMS);
    if (balance === undefined) return;
    reputation.isArchival = typeof balance === 'string';
    reputation.nextArchivalCheckMs = nowMs + ARCHIVAL_INTERVAL_MS;
  }

  /** Returns the result, null for a refusal, or undefined as `send` does. */
  async #probe(
    backend: Backend,
    check: string,
    method: string,
    params: unknown[],
    account?: Account,
    timeoutMs?: number,
  ): Promise<unknown> {
    const response = await this.send(backend, check, method, params, account, timeoutMs);
    return response && (response.result ?? null);
  }
}
