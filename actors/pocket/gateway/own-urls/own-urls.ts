import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import { sleep } from '#runtime/clock.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import { isSameUrl } from '#runtime/formats/url-text.ts';
import type { ServicerReport } from '../core/readiness-report.ts';
import { isAllowed } from '../core/settings.ts';
import type { CommonOptions, OwnUrlObserver } from '../options.ts';
import type { RoutePicker } from '../route-picker.ts';
import { listAdmitted } from './core/admitted.ts';
import { type Assessment, assess, type Check, NOT_ASSESSED, type Rules, type Verdict } from './core/assessment.ts';
import { type Chain, protocolsFor, toEthereumChain, toEthereumId } from './core/protocols.ts';
import { listOwnUrls } from './core/url-list.ts';
import { reportWithheld, type UrlReport, type UrlState, type UrlsReport } from './core/url-report.ts';
import { ChainRecord } from './io/chain-record.ts';
import { Rounds } from './rounds.ts';
import { WatchedUrl } from './watched-url.ts';

/** Checks spend a provider's quota, so they are this much rarer while no client calls and no URL is in doubt. */
const IDLE_FACTOR = 2;
/** While no URL gets calls, each call waits for another check. That must not flood a backend. */
const MIN_INTERVAL_MS = 250;
/** Enough for a new TLS connection and two calls to a distant provider. */
const FIRST_ROUND_MS = 1_500;
/** Enough for a failed check and its repetition, and less than `potoroo status` waits. */
const CHECK_WAIT_MS = 3_000;
/** No chain grows this much between two checks. A URL that jumps would attract all calls, so it is checked at once. */
const JUMP_BLOCKS = 10_000n;

export interface OwnUrlsOptions extends CommonOptions {
  readonly service: string;
  readonly servicers: readonly string[];
  readonly chainFile: string;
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
  #picker!: Picker;
  #urls: readonly WatchedUrl[] = [];
  #assessment = NOT_ASSESSED;
  #record!: ChainRecord;
  #firstRound: Promise<void> | undefined;
  /** The servicers that get calls. */
  #admitted: readonly string[] = [];
  #hasTraffic = false;

  constructor(options: OwnUrlsOptions) {
    this.#options = options;
    const { clock } = options;
    this.#rounds = new Rounds({
      clock,
      run: () => this.#runRound(),
      intervalMs: () => this.#takeInterval(),
      minIntervalMs: MIN_INTERVAL_MS,
    });
    options.metrics.urls.watch(() => this.#report());
  }

  /** Call this at the start, and whenever the settings were replaced. @throws BACKEND_CA_UNREADABLE */
  configure(picker: Picker, backends: Readonly<Record<string, BackendConfig>>): void {
    const { service, servicers, chainFile } = this.#options;
    const former = this.#urls;
    this.#picker = picker;
    this.#urls = listOwnUrls(service, servicers, backends).map((own) => new WatchedUrl(own, former, this.#options));
    for (const url of former) void url.close();
    this.#record = new ChainRecord(chainFile, this.#listUrlTexts());
    this.#applyToSettings();
    const round = this.#rounds.request();
    if (this.#assessment === NOT_ASSESSED) this.#firstRound = round;
  }

  async stop(): Promise<void> {
    const urls = this.#urls;
    this.#urls = [];
    this.#rounds.stop();
    await Promise.all(urls.map((url) => url.close()));
  }

  /** Resolves after a new round of checks, or when that is taking long. */
  checkNow(): Promise<void> {
    return Promise.race([this.#rounds.request(), sleep(this.#options.clock, CHECK_WAIT_MS)]);
  }

  nameOf(service: string, servicer: string): string | undefined {
    return this.#find(service, servicer)?.own.name;
  }

  isWithheld(service: string, servicer: string): boolean {
    return service === this.#options.service && !this.#admitted.includes(servicer);
  }

  awaitRecovery(service: string): Promise<void> | undefined {
    if (service !== this.#options.service || this.#admitted.length > 0) return undefined;
    return this.#assessment === NOT_ASSESSED ? this.#firstRound : this.#rounds.request();
  }

  noteHeight(service: string, servicer: string, height: bigint | undefined): void {
    const url = this.#find(service, servicer);
    const checked = url && this.#verdictOf(url)?.heights[0];
    if (height !== undefined && checked !== undefined && height > checked + JUMP_BLOCKS) void this.#rounds.request();
  }

  noteCall(service: string, servicer: string, isServed: boolean): void {
    const url = this.#find(service, servicer);
    if (url === undefined) return;
    this.#hasTraffic = true;
    this.#options.metrics.urls.calls.inc({ url: url.own.name });
    url.recentCalls++;
    url.hasServed ||= isServed;
  }

  noteFailure(service: string, servicer: string, code: string): void {
    const url = this.#find(service, servicer);
    // The checks have the more exact cause.
    if (url === undefined || this.#verdictOf(url)?.cause) return;
    url.noteError(code);
  }

  /** The servicers that get no calls, as `/v1/ready` shows them. */
  reportWithheld(service: string): [string, ServicerReport][] {
    return this.#urls.flatMap((url) => {
      const [{ servicer, isSocket }, verdict] = [url.own, this.#verdictOf(url)];
      const isShown = !isSocket && this.isWithheld(service, servicer) && !this.#isExcluded(url);
      return verdict !== undefined && isShown ? [[servicer, reportWithheld(verdict)]] : [];
    });
  }

  async #runRound(): Promise<void> {
    const { clock, service } = this.#options;
    const urls = this.#urls;
    const checks = await this.#checkAll();
    // After a reload, the next round is already requested.
    if (urls !== this.#urls) return;
    const last = this.#assessment;
    this.#assessment = assess(last, checks, this.#rules, clock.monotonicMs());
    this.#recordChain(checks);
    for (const url of urls) url.noteVerdict(this.#verdictOf(url), last.verdicts.get(url.key));
    const admitted = this.#listAdmitted();
    for (const servicer of admitted) if (this.isWithheld(service, servicer)) this.#picker.readmit(service, servicer);
    if (this.#assessment.chain !== last.chain || String(admitted) !== String(this.#admitted)) this.#applyToSettings();
    this.#applyToTracker(last);
  }

  /** Calls wait for the first round, so that one leaves out the URLs that are much slower than another. */
  async #checkAll(): Promise<Check[]> {
    const { clock } = this.#options;
    const done: Check[] = [];
    const all = Promise.all(
      this.#urls.map(async (url) => {
        const isHealthy = this.#verdictOf(url)?.state === 'healthy';
        const protocols = protocolsFor(this.#rules.chain ?? (isHealthy ? this.#chain : undefined));
        done.push(await url.check(protocols, isHealthy));
      }),
    );
    if (this.#assessment === NOT_ASSESSED) await Promise.race([all, sleep(clock, FIRST_ROUND_MS)]);
    if (this.#assessment !== NOT_ASSESSED || done.every(({ failure }) => failure !== undefined)) await all;
    return [...done];
  }

  #takeInterval(): number {
    const { settings, service } = this.#options;
    const isBusy = this.#hasTraffic || this.#urls.some((url) => this.#verdictOf(url)?.isOutOfStep ?? true);
    this.#hasTraffic = false;
    return settings.service(service).check_interval_ms * (isBusy ? 1 : IDLE_FACTOR);
  }

  get #rules(): Rules {
    const { settings, service } = this.#options;
    const configured = toEthereumChain(settings.config.services[service]?.chain_id);
    const { track_chain, sync_allowance } = settings.service(service);
    const hasOneBackend = this.#urls.filter(({ own }) => !own.isSocket).length === 1;
    const followsChain = hasOneBackend && !track_chain && configured === undefined;
    const chain = followsChain ? undefined : (configured ?? this.#record.chain);
    return { chain, followsChain, allowance: BigInt(sync_allowance) };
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

  #applyToTracker(last: Assessment): void {
    const { service } = this.#options;
    if (this.#rules.followsChain) return;
    let hasLeft = last.chain !== undefined && last.chain !== this.#assessment.chain;
    for (const url of this.#urls.filter(({ own }) => !own.isSocket)) {
      const { chain, state } = this.#verdictOf(url) ?? {};
      const chainId = toEthereumId(chain);
      if (chainId !== undefined) this.#picker.noteChainId(service, url.own.servicer, chainId);
      hasLeft ||= state === 'wrong_chain' && chain !== (last.verdicts.get(url.key)?.chain ?? chain);
    }
    if (!hasLeft) return;
    // Until this check, the tracker and the cache have taken the other chain's answers for those of the service.
    this.#picker.forgetHeights(service);
    this.chainChanges++;
  }

  #recordChain(checks: readonly Check[]): void {
    const { chain } = this.#assessment;
    if (chain === undefined) return;
    const witnesses = this.#urls.filter(({ key }) => checks.some((one) => one.key === key && one.chain === chain));
    try {
      this.#record.add(
        chain,
        witnesses.map(({ own }) => own.url),
      );
    } catch (error) {
      this.#options.log.warn({ error: toErrorRecord(error) }, 'cannot store the chain of the URLs for the next start');
    }
  }

  #report(): UrlsReport {
    const total = this.#urls.reduce((sum, { recentCalls }) => sum + recentCalls, 0);
    const urls = this.#urls.map((url): UrlReport => {
      const { own, latencyMs, recentCalls, lastError } = url;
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
    const isFailing = verdict.cause === '' && !isSocket && this.#picker.isFailing(this.#options.service, servicer);
    return isFailing ? 'failing' : verdict.state;
  }

  /** A local servicer is its own owner. */
  #isExcluded({ own: { servicer } }: WatchedUrl): boolean {
    const { settings, service } = this.#options;
    const written = settings.config.services[service];
    return written !== undefined && !isAllowed(written, servicer, servicer);
  }

  #find(service: string, servicer: string): WatchedUrl | undefined {
    return service === this.#options.service ? this.#urls.find(({ own }) => own.servicer === servicer) : undefined;
  }

  #verdictOf({ key }: WatchedUrl): Verdict | undefined {
    return this.#assessment.verdicts.get(key);
  }

  #listUrlTexts(): string[] {
    return this.#urls.map(({ own }) => own.url);
  }
}
