import { CodedError } from '../../../../runtime/errors.ts';
import type { ApplicationConfig } from '../config.ts';
import { GATEWAY_ERRORS } from '../errors.ts';
import { TokenBucket } from './token-bucket.ts';

interface Client {
  /** 40 hex digits. */
  readonly application: string;
  readonly rate: TokenBucket;
}

/** Maps API keys to the applications that pay, and enforces each key's rate limit. */
export class Clients {
  readonly #byKey = new Map<string, Client>();
  readonly #keyless: Client | undefined;

  constructor(applications: readonly ApplicationConfig[]) {
    for (const { address, api_keys, requests_per_s } of applications) {
      for (const key of api_keys) this.#byKey.set(key, { application: address, rate: new TokenBucket(requests_per_s) });
    }
    const open = applications.find(({ api_keys }) => api_keys.length === 0);
    this.#keyless = open && { application: open.address, rate: new TokenBucket(open.requests_per_s) };
  }

  /**
   * Returns the paying application.
   * @param key undefined if the request has none
   * @throws GATEWAY_KEY_UNKNOWN, GATEWAY_RATE_EXCEEDED
   */
  admit(key: string | undefined, nowMs: number): string {
    const client = key === undefined ? this.#keyless : this.#byKey.get(key);
    if (client === undefined) throw new CodedError('GATEWAY_KEY_UNKNOWN', GATEWAY_ERRORS.GATEWAY_KEY_UNKNOWN);
    if (!client.rate.take(nowMs)) throw new CodedError('GATEWAY_RATE_EXCEEDED', GATEWAY_ERRORS.GATEWAY_RATE_EXCEEDED);
    return client.application;
  }
}
