import { toErrorRecord } from '../../../../runtime/errors.ts';
import { isSameUrl } from '../../../../runtime/formats/url-text.ts';
import type { BackendConfig } from '../../relay/backend/config.ts';
import type { ServicerReport } from '../core/readiness-report.ts';
import type { CommonOptions, OwnUrlObserver } from '../options.ts';
import type { RoutePicker } from '../route-picker.ts';
import { listAdmitted } from './core/admitted.ts';
import { type Assessment, assess, NOT_ASSESSED, type Rules, type Verdict } from './core/assessment.ts';
import { type Chain, protocolsFor, toEthereumChain, toEthereumId } from './core/protocols.ts';
import { listOwnUrls } from './core/url-list.ts';
import { reportWithheld, type UrlReport, type UrlState, type UrlsReport } from './core/url-report.ts';
import { type RememberedChain, readChainRecord, writeChainRecord } from './io/chain-record.ts';
import { Rounds } from './rounds.ts';
import { WatchedUrl } from './watched-url.ts';

/** Checks spend a provider's quota, so they are this much rarer while no client calls and no URL is in doubt. */
const IDLE_FACTOR = 2;
/** While no URL gets calls, each call waits for another check. That must not flood a backend. */
const MIN_INTERVAL_MS = 250;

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
  readonly #options: OwnUrlsOptions;
  readonly #rounds: Rounds;
  #picker!: Picker;
  #urls: readonly WatchedUrl[] = [];
  #assessment = NOT_ASSESSED;
  #recorded: RememberedChain | undefined;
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
    this.#urls = listOwnUrls(service, servicers, backends).map((own) => new WatchedUrl(own, former));
    for (const url of former) void url.close();
    this.#recorded = readChainRecord(chainFile, this.#listUrlTexts());
    this.#applyToSettings();
    void this.#rounds.request();
  }

  async stop(): Promise<void> {
    const urls = this.#urls;
    this.#urls = [];
    this.#rounds.stop();
    await Promise.all(urls.map((url) => url.close()));
  }

  nameOf(service: string, servicer: string): string | undefined {
    return this.#find(service, servicer)?.own.name;
  }

  isWithheld(service: string, servicer: string): boolean {
    return service === this.#options.service && !this.#admitted.includes(servicer);
  }

  awaitRecovery(service: string): Promise<void> | undefined {
    return service === this.#options.service && this.#admitted.length === 0 ? this.#rounds.request() : undefined;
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
    url.lastError = { code, atMs: this.#options.clock.now() };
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
    const protocols = protocolsFor(this.#chain);
    const checks = await Promise.all(
      urls.map((url) => url.check(protocols, this.#verdictOf(url)?.state === 'healthy', clock)),
    );
    // After a reload, the next round is already requested.
    if (urls !== this.#urls) return;
    const last = this.#assessment;
    this.#assessment = assess(last, checks, this.#rules, clock.monotonicMs());
    if (checks.some(({ chain }) => chain === this.#assessment.chain)) this.#recordChain();
    for (const url of urls) this.#noteVerdict(url, last.verdicts.get(url.key));
    const admitted = this.#listAdmitted();
    for (const servicer of admitted) if (this.isWithheld(service, servicer)) this.#picker.readmit(service, servicer);
    if (this.#assessment.chain !== last.chain || String(admitted) !== String(this.#admitted)) this.#applyToSettings();
    this.#applyToTracker(last);
  }

  #takeInterval(): number {
    const { settings, service } = this.#options;
    const isBusy = this.#hasTraffic || [...this.#assessment.verdicts.values()].some(({ isOutOfStep }) => isOutOfStep);
    this.#hasTraffic = false;
    return settings.service(service).check_interval_ms * (isBusy ? 1 : IDLE_FACTOR);
  }

  get #rules(): Rules {
    const { settings, service } = this.#options;
    const configured = toEthereumChain(settings.config.services[service]?.chain_id);
    const { track_chain, sync_allowance } = settings.service(service);
    const hasOneBackend = this.#urls.filter(({ own }) => !own.isSocket).length === 1;
    const followsChain = hasOneBackend && !track_chain && configured === undefined;
    const chain = followsChain ? undefined : (configured ?? this.#recorded?.chain);
    return { chain, followsChain, allowance: BigInt(sync_allowance) };
  }

  get #chain(): Chain | undefined {
    const { chain, followsChain } = this.#rules;
    return followsChain ? this.#assessment.chain : chain;
  }

  #listAdmitted(): string[] {
    const judged = this.#urls.map((url) => ({ ...url.own, verdict: this.#verdictOf(url) }));
    return listAdmitted(judged, this.#chain, this.#rules.followsChain);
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
      const { chain, state } = this.#verdictOf(url)!;
      const chainId = toEthereumId(chain);
      if (chainId !== undefined) this.#picker.noteChainId(service, url.own.servicer, chainId);
      hasLeft ||= state === 'wrong_chain' && chain !== (last.verdicts.get(url.key)?.chain ?? chain);
    }
    // Until this check, the tracker has taken the other chain's heights for those of the service.
    if (hasLeft) this.#picker.forgetHeights(service);
  }

  #recordChain(): void {
    const { chainFile, log } = this.#options;
    const { chain } = this.#assessment;
    const isRecorded = this.#recorded?.chain === chain && !this.#recorded?.hasNewUrls;
    if (chain === undefined || isRecorded || this.#rules.followsChain) return;
    this.#recorded = { chain, hasNewUrls: false };
    try {
      writeChainRecord(chainFile, chain, this.#listUrlTexts());
    } catch (error) {
      log.warn(
        { error: toErrorRecord(error) },
        'cannot store the chain of the URLs; the next start will ask them again',
      );
    }
  }

  /** A recovery is a warning too, because that is the log level of `gateway local`. */
  #noteVerdict(url: WatchedUrl, last: Verdict | undefined): void {
    const { log, clock, service } = this.#options;
    const { state, cause, chain, heights } = this.#verdictOf(url)!;
    if (cause !== '') url.lastError = { code: cause, atMs: clock.now() };
    const fields = { service, url: url.own.name, state, chain, height: heights[0]?.toString() };
    if (cause !== '' && state !== last?.state) log.warn({ ...fields, cause }, 'a URL has failed its check');
    else if (cause === '' && last?.cause) log.warn(fields, 'a URL has recovered');
    else if (chain !== (last?.chain ?? chain)) log.warn(fields, 'a URL has changed its chain');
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
    const { allowed_servicers = [], denied_servicers = [] } = settings.config.services[service] ?? {};
    return (
      denied_servicers.includes(servicer) || (allowed_servicers.length > 0 && !allowed_servicers.includes(servicer))
    );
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
