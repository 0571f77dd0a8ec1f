import { BackendClient } from '#actors/pocket/relay/backend/backend-client.ts';
import type { BackendConfig } from '#actors/pocket/relay/backend/config.ts';
import { sleep } from '#runtime/clock.ts';
import type { CommonOptions } from '../options.ts';
import type { Check, Verdict } from './core/assessment.ts';
import type { Protocol } from './core/protocols.ts';
import type { OwnUrl } from './core/url-list.ts';
import type { UrlReport } from './core/url-report.ts';
import { checkUrl } from './io/check-url.ts';

/** One failed check may be a lost packet or a burst above a rate limit, so it is repeated after this pause. */
const REPEAT_MS = 1_000;
/** With each round, earlier calls count this much less towards a share. So it covers about the last ten rounds. */
const CALL_DECAY = 0.9;

type WatchedUrlOptions = Pick<CommonOptions, 'clock' | 'log'> & { readonly service: string };

/** One of the operator's URLs, with its connection for checks and its statistics. */
export class WatchedUrl {
  readonly own: OwnUrl<BackendConfig>;
  /** A URL that moves to another servicer starts again, because the gateway knows backends by their servicers. */
  readonly key: string;
  latencyMs: number | undefined;
  recentCalls = 0;
  hasServed = false;
  lastError: UrlReport['lastError'];
  readonly #client: BackendClient;
  readonly #options: WatchedUrlOptions;

  /** @param former the URLs before a reload. @throws BACKEND_CA_UNREADABLE */
  constructor(own: OwnUrl<BackendConfig>, former: readonly WatchedUrl[], options: WatchedUrlOptions) {
    this.#options = options;
    this.own = own;
    this.key = `${own.servicer} ${own.isSocket} ${own.url}`;
    this.#client = new BackendClient(own.backend);
    const { latencyMs, recentCalls, hasServed, lastError } = former.find(({ key }) => key === this.key) ?? this;
    Object.assign(this, { latencyMs, recentCalls, hasServed, lastError });
  }

  /** @param wasHealthy if true, a failure must happen twice */
  async check(protocols: readonly Protocol[], wasHealthy: boolean): Promise<Check> {
    const { isSocket } = this.own;
    let finding = await checkUrl(this.#client, isSocket, protocols);
    if (finding.failure !== undefined && wasHealthy) {
      await sleep(this.#options.clock, REPEAT_MS);
      finding = await checkUrl(this.#client, isSocket, protocols);
    }
    this.latencyMs = finding.latencyMs;
    this.recentCalls *= CALL_DECAY;
    return { ...finding, key: this.key, isSocket, hasServed: this.hasServed };
  }

  noteError(code: string): void {
    this.lastError = { code, atMs: this.#options.clock.now() };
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

  close(): Promise<void> {
    return this.#client.close();
  }
}
