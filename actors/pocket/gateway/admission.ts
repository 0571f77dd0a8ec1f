import type { ParsedRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { quoteName } from '#actors/pocket/relay/wire/method-policy.ts';
import { findRestricted, findRestrictedBelow } from '#actors/pocket/relay/wire/restricted-requests.ts';
import { CodedError } from '#runtime/errors.ts';
import { BackendUrl } from '#runtime/io/http/upstream/backend-url.ts';
import type { Rate } from '#runtime/util/rate-limiter.ts';
import type { Account } from './accounts/account.ts';
import type { GatewayStart } from './config.ts';
import type { Settings } from './core/settings.ts';
import { gatewayError } from './errors.ts';
import type { RateLimits } from './io/rate-limits.ts';

/** Decides whether a client may send a request or a WebSocket message. */
export class Admission {
  readonly #settings: Settings;
  readonly #rates: RateLimits;
  /** The operator's own URLs, by service. No servicer checks what a request's path means below them. */
  readonly #ownUrls = new Map<string, BackendUrl[]>();

  constructor(settings: Settings, rates: RateLimits) {
    this.#settings = settings;
    this.#rates = rates;
  }

  /** Call this whenever the settings were replaced. @param backends those of `gateway local`, as in `servicer.services` */
  configure(backends: GatewayStart['backends']): void {
    this.#ownUrls.clear();
    const add = (service: string, urls: readonly string[]): void => {
      const added = urls.filter(Boolean).map((url) => new BackendUrl(url));
      this.#ownUrls.set(service, [...(this.#ownUrls.get(service) ?? []), ...added]);
    };
    for (const [name, { url, ws_url }] of Object.entries(backends)) add(name.split('/', 1)[0]!, [url, ws_url]);
    for (const [name, { fallback_url }] of Object.entries(this.#settings.config.services)) add(name, [fallback_url]);
  }

  /**
   * Counts the request as admitted or rejected. One that is rejected uses none of the client's rate. Only a rate
   * limit can take time, so without one the result is undefined.
   * @throws GATEWAY_KEY_UNKNOWN, GATEWAY_BUDGET_SPENT, GATEWAY_BATCH_TOO_LARGE, GATEWAY_METHOD_DENIED,
   * GATEWAY_RATE_EXCEEDED
   */
  admit(account: Account, service: string, request: ParsedRequest): Promise<void> | undefined {
    const { meter, client } = account;
    const { callCount } = request.rpc;
    const reject = (error: unknown): never => {
      meter.add('rejected', 1);
      throw error;
    };
    try {
      this.#check(account, service, request);
    } catch (error) {
      reject(error);
    }
    if (client.rate === null) return void meter.add('calls', callCount);
    return this.#takeRate(client.rateKey, client.rate, callCount).then(() => meter.add('calls', callCount), reject);
  }

  #check({ problem, client }: Account, service: string, request: ParsedRequest): void {
    if (problem !== undefined) throw problem;
    const { methods: clientMethods } = client;
    const { max_batch_calls, methods } = this.#settings.service(service);
    const { callCount } = request.rpc;
    if (callCount > max_batch_calls) throw gatewayError('GATEWAY_BATCH_TOO_LARGE', `The limit is ${max_batch_calls}.`);
    const violation = methods.findViolation(request) ?? clientMethods.findViolation(request);
    if (violation !== null) throw gatewayError('GATEWAY_METHOD_DENIED', violation);
    const isLifted = (name: string): boolean => methods.lifts(name) || clientMethods.lifts(name);
    let restricted = findRestricted(request, isLifted);
    if (request.path !== '/')
      for (const url of this.#ownUrls.get(service) ?? []) restricted ??= findRestrictedBelow(url, request, isLifted);
    if (restricted !== undefined) throw gatewayError('GATEWAY_METHOD_DENIED', explainRestriction(restricted, service));
  }

  async #takeRate(rateKey: string, rate: Rate, callCount: number): Promise<void> {
    if (callCount > rate.burst) {
      const message = `The batch has more calls than the rate limit allows at once (429). Send at most ${Math.floor(rate.burst)}.`;
      throw new CodedError('GATEWAY_RATE_EXCEEDED', message);
    }
    if (!(await this.#rates.take(rateKey, rate, callCount))) throw gatewayError('GATEWAY_RATE_EXCEEDED');
  }
}

function explainRestriction(name: string, service: string): string {
  const quoted = quoteName(name);
  return `${quoted} is not known to read or to submit something already signed, so it may use the backend's accounts or administer it. To relay it, name it in gateway.services.${service}.allowed_methods, as in ["*", "/*", ${quoted}], or in --allow-methods of \`potoroo gateway local\`.`;
}
