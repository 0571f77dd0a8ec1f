import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import { sleep } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { isSameUrl } from '#runtime/formats/url-text.ts';
import type { ServicerReport } from '../core/readiness-report.ts';
import { isAllowed } from '../core/settings.ts';
import type { CommonOptions, OwnUrlObserver } from '../options.ts';
import type { RoutePicker } from '../route-picker.ts';
import { BlockComparer } from './block-comparer.ts';
import { listAdmitted } from './core/admitted.ts';
import { type Assessment, assess, type Check, NOT_ASSESSED, type Rules, type Verdict } from './core/assessment.ts';
import type { Landmarks } from './core/blocks.ts';
import { type Chain, toEthereumChain, toEthereumId } from './core/chain-name.ts';
import { confirmIdentity } from './core/identity.ts';
import { protocolsFor } from './core/protocols.ts';
import type { Failure } from './core/reply.ts';
import { IDLE_INTERVALS, MIN_INTERVAL_MS, type Round } from './core/schedule.ts';
import { listOwnUrls } from './core/url-list.ts';
import { reportWithheld, type UrlReport, type UrlState, type UrlsReport } from './core/url-report.ts';
import { IdentityGate } from './identity-gate.ts';
import { ChainRecord } from './io/chain-record.ts';
import { DirectUrlClient, type UrlClient } from './io/url-client.ts';
import { Rounds } from './rounds.ts';
import { type CheckResult, WatchedUrl } from './watched-url.ts';

/** Enough for a new TLS connection and three calls to a distant provider. */
const FIRST_ROUND_MS = 2_000;
/** Enough for a failed check and its repetition, and less than `potoroo status` waits. */
const CHECK_WAIT_MS = 3_000;
const WITHHELD = Promise.resolve(false);

export interface OwnUrlsOptions extends CommonOptions {
  readonly service: string;
  readonly servicers: readonly string[];
  readonly chainFile: string;
  /** True while the `health_check` of the servicer's URL fails. */
  readonly isUnhealthy?: (servicer: string) => boolean;
}

type Picker = Pick<RoutePicker, 'readmit' | 'noteChainId' | 'forgetHeights' | 'isFailing'>;

/**
 * Checks the URLs of `gateway local`, and keeps calls away from those that fail. It acts through the service's
 * settings, as an operator could by hand, so the rules for the servicers that remain are the usual ones.
 */
export class OwnUrls implements OwnUrlObserver {
  chainChanges = 0;
  readonly #options: OwnUrlsOptions;
  readonly #rounds: Rounds;
  readonly #comparer = new BlockComparer();
  readonly #connect: (backend: BackendConfig) => UrlClient;
  #picker!: Picker;
  #urls: readonly WatchedUrl[] = [];
  #assessment = NOT_ASSESSED;
  #record!: ChainRecord;
  #firstRound: Promise<void> | undefined;
  /** The servicers that get calls. */
  #admitted: readonly string[] = [];
  /** By servicer. */
  #gates: ReadonlyMap<string, IdentityGate> = new Map();
  // These two are about the next round.
  #hasTraffic = false;
  #isThorough = false;

  constructor(options: OwnUrlsOptions, connect = (backend: BackendConfig): UrlClient => new DirectUrlClient(backend)) {
    this.#connect = connect;
    this.#options = options;
    const { clock } = options;
    this.#rounds = new Rounds({
      clock,
      run: () => this.#runRound(),
      intervalMs: () => this.#intervalMs,
      minIntervalMs: MIN_INTERVAL_MS,
    });
    options.metrics.urls.watch(() => this.#report());
  }

  /** Call this at the start, and whenever the settings were replaced. @throws BACKEND_CA_UNREADABLE */
  configure(picker: Picker, backends: Readonly<Record<string, BackendConfig>>): void {
    const { service, servicers, chainFile } = this.#options;
    const former = this.#urls;
    this.#picker = picker;
    this.#urls = listOwnUrls(service, servicers, backends).map(
      (own) => new WatchedUrl(own, this.#connect(own.backend), former, this.#options),
    );
    for (const url of former) void url.client.close();
    this.#gates = new Map(this.#backends.map((url) => [url.own.servicer, this.#createGate(url)]));
    this.#record = new ChainRecord(chainFile, this.#listUrlTexts());
    this.#applyToSettings();
    const round = this.#requestThorough();
    if (this.#assessment === NOT_ASSESSED) this.#firstRound = round;
  }

  async stop(): Promise<void> {
    const urls = this.#urls;
    this.#urls = [];
    this.#rounds.stop();
    await Promise.all(urls.map((url) => url.client.close()));
  }

  /** Resolves after a new round of checks, or when that is taking long. */
  checkNow(): Promise<void> {
    return Promise.race([this.#requestThorough(), sleep(this.#options.clock, CHECK_WAIT_MS)]);
  }

  nameOf(service: string, servicer: string): string | undefined {
    return this.#find(service, servicer)?.own.name;
  }

  isWithheld(service: string, servicer: string): boolean {
    return service === this.#options.service && !this.#admitted.includes(servicer);
  }

  awaitRecovery(service: string): Promise<void> | undefined {
    if (service !== this.#options.service || this.#admitted.length > 0) return undefined;
    this.#hasTraffic = true;
    return this.#assessment === NOT_ASSESSED ? this.#firstRound : this.#rounds.request();
  }

  awaitIdentity(service: string, servicer: string): Promise<boolean> | undefined {
    const url = this.#find(service, servicer);
    if (url === undefined) return undefined;
    if (url.isPaused && this.#hasOther(url)) return WITHHELD;
    return this.#gates.get(servicer)?.pass();
  }

  noteDisconnected(service: string, servicer: string): void {
    if (service === this.#options.service) this.#gates.get(servicer)?.noteDisconnected();
  }

  noteRetryAfter(service: string, servicer: string, header: string): void {
    this.#find(service, servicer)?.pause(header);
  }

  noteHeight(service: string, servicer: string, height: bigint | undefined): void {
    // A URL that jumps ahead would attract all calls, so it is checked at once.
    if (height !== undefined && this.#find(service, servicer)?.noteHeight(height)) void this.#rounds.request();
  }

  noteCall(service: string, servicer: string, isServed: boolean): void {
    const url = this.#find(service, servicer);
    if (url === undefined) return;
    this.#options.metrics.urls.calls.inc({ url: url.own.name });
    url.noteCall(isServed);
    if (this.#hasTraffic) return;
    this.#hasTraffic = true;
    this.#rounds.reschedule();
  }

  noteFailure(service: string, servicer: string, code: string): void {
    const url = this.#find(service, servicer);
    // The checks have the more exact cause.
    if (url === undefined || this.#verdictOf(url)?.cause) return;
    url.noteError(code);
  }

  /** True if every URL has failed its check, so that calls go only to a last resort. */
  hasOnlyFaultyUrls(service: string): boolean {
    return service === this.#options.service && !this.#backends.some((url) => this.#verdictOf(url)?.getsCalls);
  }

  /** The servicers that get no calls, as `/v1/ready` shows them. */
  reportWithheld(service: string): [string, ServicerReport][] {
    return this.#urls.flatMap((url) => {
      const [{ servicer, isSocket }, verdict] = [url.own, this.#verdictOf(url)];
      const isShown = !isSocket && this.isWithheld(service, servicer) && !this.#isExcluded(url);
      return verdict !== undefined && isShown ? [[servicer, reportWithheld(verdict)]] : [];
    });
  }

  #requestThorough(): Promise<void> {
    this.#isThorough = true;
    return this.#rounds.request();
  }

  async #runRound(): Promise<void> {
    const { clock, service } = this.#options;
    const [urls, rules, record] = [this.#urls, this.#rules, this.#record];
    const round: Round = {
      nowMs: clock.monotonicMs(),
      intervalMs: rules.intervalMs,
      isBusy: this.#hasTraffic,
      isThorough: this.#isThorough,
      isChainKnown: this.#chain !== undefined,
    };
    [this.#hasTraffic, this.#isThorough] = [false, false];
    const results = await this.#checkAll(round);
    const quorum = Math.min(2, this.#backends.length);
    const comparison = rules.followsChain
      ? undefined
      : await this.#comparer.compare(results, { round, chain: rules.chain, record, quorum });
    // After a reload, the next round is already requested.
    if (urls !== this.#urls) return;
    const checks = [...results].map(([{ key, own, memory }, result]): Check => {
      memory.isForked = comparison?.forks.get(key) ?? (memory.isForked && !rules.followsChain);
      return { ...result, key, isSocket: own.isSocket, hasServed: memory.hasServed, isForked: memory.isForked };
    });
    const last = this.#assessment;
    this.#assessment = assess(last, checks, rules, round.nowMs);
    this.#recordChain(comparison?.landmarks);
    for (const url of urls) url.noteVerdict(this.#verdictOf(url), last.verdicts.get(url.key));
    const admitted = this.#listAdmitted();
    for (const servicer of admitted) if (this.isWithheld(service, servicer)) this.#picker.readmit(service, servicer);
    if (this.#assessment.chain !== last.chain || String(admitted) !== String(this.#admitted)) this.#applyToSettings();
    this.#applyToTracker(last, quorum > 1 && comparison?.hasRestarted === true);
  }

  /** Calls wait for the first round, so that one leaves out the URLs that are much slower than another. */
  async #checkAll(round: Round): Promise<Map<WatchedUrl, CheckResult>> {
    const { clock } = this.#options;
    const head = this.#assessment.heads[0]?.height;
    const done = new Map<WatchedUrl, CheckResult>();
    const all = Promise.all(
      this.#urls.map(async (url) => {
        const verdict = this.#verdictOf(url);
        const protocols = protocolsFor(this.#rules.chain ?? (verdict?.state === 'healthy' ? this.#chain : undefined));
        const result = await url.check({ ...round, protocols, verdict, head });
        done.set(url, result);
        if (result.failure?.state === 'down' && !url.own.isSocket)
          this.#gates.get(url.own.servicer)?.noteDisconnected();
      }),
    );
    if (this.#assessment === NOT_ASSESSED) await Promise.race([all, sleep(clock, FIRST_ROUND_MS)]);
    if (this.#assessment !== NOT_ASSESSED || [...done.values()].every(({ failure }) => failure)) await all;
    return new Map(done);
  }

  #createGate(url: WatchedUrl): IdentityGate {
    const confirm = async (): Promise<boolean | Failure> => {
      const { chain } = this.#rules;
      if (chain === undefined) return true;
      return confirmIdentity(url.ask, { chain, ...this.#record.landmarksOf(chain) }, url.memory.last?.finding.chain);
    };
    const onDoubt = (outcome: false | Failure): boolean => {
      if (outcome === false) void this.#requestThorough();
      // With nowhere else to go, a call may pass a rate limit, or get the node's own error.
      return outcome !== false && outcome.state !== 'down' && !this.#hasOther(url);
    };
    return new IdentityGate({ clock: this.#options.clock, confirm, onDoubt });
  }

  /** True if a call could go to a sound URL instead. */
  #hasOther(url: WatchedUrl): boolean {
    const isUsable = (one: WatchedUrl): boolean =>
      this.#verdictOf(one)?.getsCalls === true && this.#admitted.includes(one.own.servicer) && !this.#isExcluded(one);
    return this.#backends.some((one) => one !== url && !one.isPaused && isUsable(one));
  }

  get #backends(): WatchedUrl[] {
    return this.#urls.filter(({ own }) => !own.isSocket);
  }

  get #intervalMs(): number {
    const isBusy = this.#hasTraffic || this.#urls.some((url) => this.#verdictOf(url) === undefined);
    return this.#rules.intervalMs * (isBusy ? 1 : IDLE_INTERVALS);
  }

  get #rules(): Rules {
    const { settings, service } = this.#options;
    const configured = toEthereumChain(settings.config.services[service]?.chain_id);
    const { track_chain, sync_allowance, check_interval_ms } = settings.service(service);
    const followsChain = this.#backends.length === 1 && !track_chain && configured === undefined;
    const chain = followsChain ? undefined : (configured ?? this.#record.chain);
    return { chain, followsChain, allowance: BigInt(sync_allowance), intervalMs: check_interval_ms };
  }

  get #chain(): Chain | undefined {
    const { chain, followsChain } = this.#rules;
    return followsChain ? this.#assessment.chain : chain;
  }

  #listAdmitted(): string[] {
    const assessed = this.#urls.map((url) => ({ ...url.own, verdict: this.#verdictOf(url) }));
    return listAdmitted(assessed, this.#chain, this.#rules.followsChain);
  }

  #applyToSettings(): void {
    const { settings, service, servicers } = this.#options;
    const { denied_servicers = [], fallback_url = '' } = settings.config.services[service] ?? {};
    const chainId = this.#rules.followsChain ? undefined : toEthereumId(this.#chain);
    const isRepeated = fallback_url !== '' && this.#listUrlTexts().some((url) => isSameUrl(url, fallback_url));
    this.#admitted = this.#listAdmitted();
    settings.override(service, {
      denied_servicers: [...denied_servicers, ...servicers.filter((one) => !this.#admitted.includes(one))],
      ...(chainId !== undefined && chainId <= Number.MAX_SAFE_INTEGER && { chain_id: Number(chainId) }),
      // It would be a second vote, and would get the calls that are withheld from it.
      ...(isRepeated && { fallback_url: '' }),
    });
  }

  #applyToTracker(last: Assessment, hasRestarted: boolean): void {
    const { service } = this.#options;
    if (this.#rules.followsChain) return;
    let hasLeft = hasRestarted || (last.chain !== undefined && last.chain !== this.#assessment.chain);
    for (const url of this.#backends) {
      const { chain, state } = this.#verdictOf(url) ?? {};
      const chainId = toEthereumId(chain);
      if (chainId !== undefined) this.#picker.noteChainId(service, url.own.servicer, chainId);
      const before = last.verdicts.get(url.key);
      hasLeft ||=
        state === 'wrong_chain' && before?.chain !== undefined && (before.chain !== chain || before.getsCalls);
    }
    if (!hasLeft) return;
    // Until this check, the tracker and the cache have taken the other chain's answers for those of the service.
    this.#picker.forgetHeights(service);
    this.chainChanges++;
  }

  #recordChain(landmarks: Landmarks | undefined): void {
    const { chain } = this.#assessment;
    if (chain === undefined) return;
    const witnesses = this.#urls.filter((url) => this.#verdictOf(url)?.chain === chain && !url.memory.isForked);
    const urls = witnesses.map(({ own }) => own.url);
    try {
      this.#record.add(chain, urls, landmarks);
    } catch (error) {
      this.#options.log.warn({ error: toErrorRecord(error) }, 'cannot store the chain of the URLs for the next start');
    }
  }

  #report(): UrlsReport {
    const total = this.#urls.reduce((sum, { memory }) => sum + memory.recentCalls, 0);
    const urls = this.#urls.map((url): UrlReport => {
      const [{ own }, { latencyMs }, { recentCalls, lastError }] = [url, url.client, url.memory];
      const { chain, heights = [] } = this.#verdictOf(url) ?? {};
      const share = own.isSocket ? undefined : recentCalls / (total || 1);
      const { name, entry } = own;
      return { name, entry, state: this.#stateOf(url), chain, height: heights[0], latencyMs, share, lastError };
    });
    return { service: this.#options.service, chain: this.#chain, urls };
  }

  #stateOf(url: WatchedUrl): UrlState {
    const { servicer, isSocket } = url.own;
    const verdict = this.#verdictOf(url);
    if (this.#isExcluded(url)) return 'excluded';
    if (verdict === undefined) return 'checking';
    if (verdict.cause !== '' || isSocket) return verdict.state;
    const { service, isUnhealthy } = this.#options;
    return this.#picker.isFailing(service, servicer) || isUnhealthy?.(servicer) ? 'failing' : verdict.state;
  }

  /** A local servicer is its own owner. */
  #isExcluded({ own: { servicer } }: WatchedUrl): boolean {
    const { settings, service } = this.#options;
    const written = settings.config.services[service];
    return written !== undefined && !isAllowed(written, servicer, servicer);
  }

  #find(service: string, servicer: string): WatchedUrl | undefined {
    if (service !== this.#options.service) return undefined;
    // Every call comes through here, so it makes no closure.
    for (const url of this.#urls) if (url.own.servicer === servicer) return url;
    return undefined;
  }

  #verdictOf({ key }: WatchedUrl): Verdict | undefined {
    return this.#assessment.verdicts.get(key);
  }

  #listUrlTexts(): string[] {
    return this.#urls.map(({ own }) => own.url);
  }
}
