import { hasCode } from '../../../../runtime/errors.ts';
import { max } from '../../chain/encoding/bigint.ts';
import type { RpcBody } from '../../relay-wire/json-rpc.ts';
import type { Account } from '../accounts/account.ts';
import { formatBlockNumber, medianHeight, parseBlockId, parseHeight } from '../core/rpc/block-number.ts';
import { needsArchive } from '../core/rpc/named-block.ts';
import type { ServiceSettings } from '../core/settings.ts';
import type { CommonOptions } from '../options.ts';
import type { CallHandler } from '../relay-call.ts';
import type { RoutePicker, Seat } from '../route-picker.ts';
import { RpcClient, SERVICE_ERROR } from '../rpc-client.ts';
import type { BackendView } from './core/backend-view.ts';
import type { ChainTracker } from './core/chain-tracker.ts';

/** A round ends when its slowest probe does, and a backend that is behind keeps its traffic until then. */
const PROBE_TIMEOUT_MS = 3_000;
/** A backend rarely changes its pruning. */
const ARCHIVAL_INTERVAL_MS = 10 * 60_000;
/** A pruned node has no state of block 1. Some keep that of block 0. */
const ARCHIVAL_PARAMS = [`0x${'0'.repeat(40)}`, '0x1'];
const CHAIN_ID_INTERVAL_MS = 60_000;
/** A servicer that gets no traffic for its chain or its height is asked again this often. So is an audit made. */
const RECHECK_MS = 10_000;
/** A backend that calls skip for its last known height is asked for a new one, once in this many calls or this time. */
const CALLS_PER_REFRESH = 20;
const MAX_REFRESH_MS = 30_000;
const MIN_REFRESH_MS = 1_000;
/** A backend is audited once it has stayed ahead of this many reports of others. */
const LEADS_BEFORE_AUDIT = 3;
const AUDIT_EXPIRY_MS = 60_000;
const ETHEREUM_HEIGHT = 'eth_blockNumber';

export interface ProbesOptions extends CommonOptions {
  readonly handler: CallHandler;
  readonly picker: RoutePicker;
}

/** When one servicer was last asked, and the probes in progress. */
class Schedule {
  chainIdMs = Number.NEGATIVE_INFINITY;
  heightMs = Number.NEGATIVE_INFINITY;
  hasNoHeight = false;
  /** Audits in a row in which others had another block than the one it had claimed. */
  mismatches = 0;
  chainId: Promise<unknown> | undefined;
  height: Promise<HeightOutcome> | undefined;
}

class ServiceSchedule {
  /** By application. */
  readonly nextRoundMs = new Map<string, number>();
  skips = 0;
  refreshMs: number;
  auditMs = Number.NEGATIVE_INFINITY;
  /** A block that only one backend had, to compare with the others once they have reached it. */
  claim: { readonly view: BackendView; readonly number: bigint; readonly hash: string; atMs: number } | undefined;

  constructor(nowMs: number) {
    this.refreshMs = nowMs;
  }
}

type HeightOutcome = 'reported' | 'unsupported' | 'failed';

/** Asks backends what client traffic has not revealed. Probes are paid, so only traffic triggers them. */
export class Probes {
  readonly #options: ProbesOptions;
  readonly #backends = new WeakMap<BackendView, Schedule>();
  readonly #services = new WeakMap<ChainTracker, ServiceSchedule>();

  constructor(options: ProbesOptions) {
    this.#options = options;
  }

  /** Starts the probes that are due. @param seats not empty. @param needed the height that the request needs, or -1 */
  noteTraffic(application: string, seats: readonly Seat[], needed: bigint): void {
    const { tracker, route } = seats[0]!;
    const settings = this.#options.settings.service(route.service);
    const nowMs = this.#options.clock.monotonicMs();
    const schedule = this.#services.get(tracker) ?? new ServiceSchedule(nowMs);
    this.#services.set(tracker, schedule);
    if ((settings.sync_check || settings.archival_check) && nowMs >= (schedule.nextRoundMs.get(application) ?? 0)) {
      schedule.nextRoundMs.set(application, Number.POSITIVE_INFINITY);
      void this.#runRound(application, seats, settings).then(() =>
        schedule.nextRoundMs.set(application, nowMs + settings.check_interval_ms),
      );
    }
    for (const seat of seats) this.#recheck(application, seat, settings, nowMs);
    if (settings.height_method !== ETHEREUM_HEIGHT) return;
    this.#refreshSkipped(application, seats, needed, schedule);
    const isAuditDue = schedule.claim !== undefined || seats.some(({ view }) => view.leads >= LEADS_BEFORE_AUDIT);
    if (isAuditDue && nowMs - schedule.auditMs >= RECHECK_MS) {
      schedule.auditMs = nowMs;
      void this.#audit(application, seats, schedule);
    }
  }

  isArchival(service: string, rpc: RpcBody): boolean {
    const { archival_check, archival_depth } = this.#options.settings.service(service);
    if (!archival_check) return false;
    return needsArchive(rpc, (this.#options.picker.findTracker(service)?.highest ?? 0n) - BigInt(archival_depth));
  }

  /** False if the backend is of another chain, or has not shown the chain ID that the service names. Never rejects. */
  async verifyChain(application: string, seat: Seat): Promise<boolean> {
    const { view, tracker, reputation } = seat;
    if (tracker.rules.chainId === undefined || view.chainId !== undefined) return !view.isForeign;
    const { chainId, chainIdMs } = this.#scheduleOf(seat);
    const isDue = this.#options.clock.monotonicMs() - chainIdMs >= MIN_REFRESH_MS;
    await (isDue ? this.#askChainId(application, seat) : chainId);
    if (view.chainId === undefined) reputation.lastFailure ||= 'CHAIN_ID_UNKNOWN';
    return view.chainId !== undefined && !view.isForeign;
  }

  /**
   * Asks an Ethereum backend for its head. Concurrent callers share the probe. Never rejects.
   * @param account that of the client whose call needs the probe
   */
  async refreshHeight(application: string, seat: Seat, account?: Account): Promise<HeightOutcome> {
    const schedule = this.#scheduleOf(seat);
    const nowMs = this.#options.clock.monotonicMs();
    if (schedule.height !== undefined) return schedule.height;
    if (schedule.hasNoHeight && nowMs - schedule.heightMs < MAX_REFRESH_MS) return 'unsupported';
    schedule.heightMs = nowMs;
    // Only a hash shows that a backend has left a replaced branch.
    const result =
      seat.view.staleBranch === undefined
        ? this.#probe(application, seat, 'height', ETHEREUM_HEIGHT, [], account)
        : this.#probe(application, seat, 'height', 'eth_getBlockByNumber', ['latest', false], account);
    schedule.height = result.then((value) => {
      schedule.height = undefined;
      // A backend that has reported heights before is not excused by an error.
      schedule.hasNoHeight = value !== undefined && seat.view.height < 0n;
      return schedule.hasNoHeight ? 'unsupported' : value === undefined ? 'failed' : 'reported';
    });
    return schedule.height;
  }

  /** Asks servicers for their height until the agreed one has reached a block, or two have answered. Never rejects. */
  async refreshAgreed(application: string, service: string, height: bigint): Promise<void> {
    const seats = await this.#options.picker.seats(application, service).catch(() => []);
    const nowMs = this.#options.clock.monotonicMs();
    const usable = seats.filter(({ view, reputation }) => view.isCredible && !reputation.isDown(nowMs));
    const lower = usable.filter(({ view }) => view.height < height);
    const missing = Math.max(0, 2 - (usable.length - lower.length));
    const oldest = lower.sort((a, b) => a.view.reportedMs - b.view.reportedMs).slice(0, missing);
    await Promise.all(oldest.map((seat) => this.refreshHeight(application, seat)));
  }

  #scheduleOf({ view }: Pick<Seat, 'view'>): Schedule {
    const schedule = this.#backends.get(view) ?? new Schedule();
    this.#backends.set(view, schedule);
    return schedule;
  }

  #recheck(application: string, seat: Seat, settings: ServiceSettings, nowMs: number): void {
    const { view } = seat;
    const isWatched = view.chainId !== undefined && settings.chain_id !== undefined;
    if (view.isCredible && !isWatched) return;
    const { chainIdMs, heightMs } = this.#scheduleOf(seat);
    const isEthereum = view.chainId !== undefined || settings.height_method === ETHEREUM_HEIGHT;
    if (isEthereum && nowMs - chainIdMs >= (view.isCredible ? CHAIN_ID_INTERVAL_MS : RECHECK_MS))
      void this.#askChainId(application, seat);
    if (view.isAhead && !settings.sync_check && nowMs - heightMs >= RECHECK_MS)
      void this.refreshHeight(application, seat);
  }

  /** Without this, the backend that reports a block first would get all calls from then on. */
  #refreshSkipped(application: string, seats: readonly Seat[], needed: bigint, schedule: ServiceSchedule): void {
    const wanted = seats.reduce((top, { view }) => max(top, view.shown), needed);
    const skipped = seats.filter(({ view }) => view.isCredible && view.usableHeight < wanted);
    if (skipped.length === 0 || skipped.length === seats.length) return;
    const nowMs = this.#options.clock.monotonicMs();
    if (++schedule.skips < CALLS_PER_REFRESH && nowMs - schedule.refreshMs < MAX_REFRESH_MS) return;
    const askedMs = (seat: Seat): number => Math.max(seat.view.reportedMs, this.#scheduleOf(seat).heightMs);
    const oldest = skipped.reduce((a, b) => (askedMs(b) < askedMs(a) ? b : a));
    if (nowMs - askedMs(oldest) < MIN_REFRESH_MS) return;
    schedule.skips = 0;
    schedule.refreshMs = nowMs;
    void this.refreshHeight(application, oldest);
  }

  /** A servicer could attract all calls by claiming to be a little ahead. It cannot know a future block's hash. */
  async #audit(application: string, seats: readonly Seat[], schedule: ServiceSchedule): Promise<void> {
    const { clock } = this.#options;
    const { tracker } = seats[0]!;
    const fetchHash = async (seat: Seat, number: bigint): Promise<string | undefined> => {
      const params = [formatBlockNumber(number), false];
      return parseBlockId(await this.#probe(application, seat, 'audit', 'eth_getBlockByNumber', params))?.hash;
    };
    const { claim } = schedule;
    if (claim === undefined) {
      const leader = seats.find(({ view }) => view.leads >= LEADS_BEFORE_AUDIT)!;
      const { view } = leader;
      const number = view.height;
      view.leads = 0;
      const hash = await fetchHash(leader, number);
      if (hash === undefined) tracker.distrust(view, clock.monotonicMs());
      else schedule.claim = { view, number, hash, atMs: clock.monotonicMs() };
      for (const seat of seats) if (seat.view.chainId === undefined) this.#checkChainId(application, seat);
      return;
    }
    const witness = seats.find(
      ({ view }) => view.owner !== claim.view.owner && view.isCredible && view.height >= claim.number,
    );
    if (witness === undefined && clock.monotonicMs() - claim.atMs < AUDIT_EXPIRY_MS) return;
    schedule.claim = undefined;
    const hash = witness && (await fetchHash(witness, claim.number));
    const record = this.#scheduleOf(claim);
    if (hash !== undefined) record.mismatches = hash === claim.hash ? 0 : record.mismatches + 1;
    // One mismatch may be a reorganization.
    if (hash !== undefined && record.mismatches > 1) tracker.distrust(claim.view, clock.monotonicMs());
  }

  async #runRound(application: string, seats: readonly Seat[], settings: ServiceSettings): Promise<void> {
    const { height_method, sync_check, archival_check, sync_allowance } = settings;
    const isEthereum = height_method === ETHEREUM_HEIGHT;
    if (sync_check && isEthereum) for (const seat of seats) this.#checkChainId(application, seat);
    const [results] = await Promise.all([
      Promise.all(seats.map((seat) => this.#probe(application, seat, 'height', height_method, []))),
      archival_check && Promise.all(seats.map((seat) => this.#checkArchive(application, seat))),
      Promise.all(seats.map((seat) => this.#scheduleOf(seat).chainId)),
    ]);
    const { tracker } = seats[0]!;
    const heights = results.map(parseHeight);
    for (const [i, height] of heights.entries()) {
      // The dispatcher has reported Ethereum's heights already.
      if (!isEthereum && height !== null) tracker.reportHead(seats[i]!.view, height, this.#options.clock.monotonicMs());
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

  #checkChainId(application: string, seat: Seat): void {
    const ageMs = this.#options.clock.monotonicMs() - this.#scheduleOf(seat).chainIdMs;
    if (ageMs >= CHAIN_ID_INTERVAL_MS) void this.#askChainId(application, seat);
  }

  /** The dispatcher reports the result to the tracker. */
  #askChainId(application: string, seat: Seat): Promise<unknown> {
    const schedule = this.#scheduleOf(seat);
    if (schedule.chainId !== undefined) return schedule.chainId;
    schedule.chainIdMs = this.#options.clock.monotonicMs();
    schedule.chainId = this.#probe(application, seat, 'chain_id', 'eth_chainId', []).finally(() => {
      schedule.chainId = undefined;
    });
    return schedule.chainId;
  }

  async #checkArchive(application: string, seat: Seat): Promise<void> {
    const { reputation } = seat;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs < reputation.nextArchivalCheckMs) return;
    const balance = await this.#probe(application, seat, 'archival', 'eth_getBalance', ARCHIVAL_PARAMS);
    if (balance === undefined) return;
    reputation.isArchival = typeof balance === 'string';
    reputation.nextArchivalCheckMs = nowMs + ARCHIVAL_INTERVAL_MS;
  }

  /** Returns the result, null for the service's error, or undefined for a failed relay, which the dispatcher scores. */
  async #probe(
    application: string,
    { route, address }: Seat,
    check: string,
    method: string,
    params: unknown[],
    account?: Account,
  ): Promise<unknown> {
    const { handler, metrics, clock } = this.#options;
    const { service } = route;
    metrics.probes.inc({ service, check });
    const client = new RpcClient(handler, {
      account,
      application,
      service,
      servicer: address,
      untilMs: clock.monotonicMs() + PROBE_TIMEOUT_MS,
    });
    return client.call(method, params).catch((error: unknown) => (hasCode(error, SERVICE_ERROR) ? null : undefined));
  }
}
