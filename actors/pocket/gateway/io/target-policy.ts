import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Caller } from '#actors/pocket/relay/chain/node-api.ts';
import { listValidators } from '#api/routes/actors.ts';
import type { Clock } from '#runtime/clock.ts';
import {
  type AddressRule,
  isCoveredByRule,
  isLinkLocalAddress,
  isPublicAddress,
  mayBePublicHost,
  parseAddressRule,
} from '#runtime/formats/ip-address.ts';
import { parseServiceUrl } from '../core/service-url.ts';

/** The validators are read at most this often: at the start, and when a servicer has a non-public address. */
const REFRESH_MS = 10_000;
/** A network whose validator names do not all resolve within this time counts as public. */
const RESOLVE_TIMEOUT_MS = 2_000;
/** One page of the node's API. A network with more validators counts as public. */
const MAX_VALIDATORS = 1_000;

export interface TargetPolicyOptions {
  readonly api: Caller;
  readonly clock: Clock;
  /** Entries of `gateway.allowed_private_addresses`. */
  readonly allowList: readonly string[];
}

/**
 * Decides which servicer addresses may be connected to. Anyone can stake any URL, so a public network must not lead a
 * gateway into its operator's own network. Non-public addresses are allowed only if they are on the allow-list or no
 * validator is public. Link-local ones always need the list.
 */
export class TargetPolicy {
  readonly #api: Caller;
  readonly #clock: Clock;
  readonly #rules: readonly AddressRule[];
  #isPrivateNetwork = Promise.resolve(false);
  #refreshAtMs = Number.NEGATIVE_INFINITY;

  constructor({ api, clock, allowList }: TargetPolicyOptions) {
    this.#api = api;
    this.#clock = clock;
    this.#rules = allowList.flatMap((entry) => parseAddressRule(entry) ?? []);
  }

  /** @param address a resolved IP address */
  async isAllowed(address: string, port: number): Promise<boolean> {
    if (isPublicAddress(address) || this.#rules.some((rule) => isCoveredByRule(address, port, rule))) return true;
    return !isLinkLocalAddress(address) && this.isPrivateNetwork();
  }

  /** Never rejects. Call it at the start, so that there is a result if the node fails before the first connection. */
  isPrivateNetwork(): Promise<boolean> {
    if (this.#clock.monotonicMs() >= this.#refreshAtMs) this.#isPrivateNetwork = this.#refresh(this.#isPrivateNetwork);
    return this.#isPrivateNetwork;
  }

  /** While the node is unavailable the previous result stands. Before the first result the network counts as public. */
  async #refresh(previous: Promise<boolean>): Promise<boolean> {
    this.#refreshAtMs = this.#clock.monotonicMs() + REFRESH_MS;
    try {
      const page = await this.#api.call(listValidators, { per_page: MAX_VALIDATORS });
      if (page.validators.length === 0 || page.total_pages > 1) return false;
      return await areAllPrivate(page.validators.map(({ service_url }) => service_url));
    } catch {
      this.#refreshAtMs = Number.NEGATIVE_INFINITY;
      return previous;
    }
  }
}

async function areAllPrivate(serviceUrls: readonly string[]): Promise<boolean> {
  const names = new Set<string>();
  for (const serviceUrl of serviceUrls) {
    const host = parseServiceUrl(serviceUrl)?.hostname.replace(/^\[|\]$/g, '');
    if (host === undefined || (isIP(host) !== 0 && isPublicAddress(host))) return false;
    // Local names are not resolved: the name of a stopped container has no record.
    if (mayBePublicHost(host)) names.add(host);
  }
  const timeout = sleep(RESOLVE_TIMEOUT_MS, [], { ref: false });
  // One at a time: lookups share libuv's small thread pool, and on a public network the first name settles it.
  for (const name of names) {
    const resolved = await Promise.race([lookup(name, { all: true }).catch(() => []), timeout]);
    if (resolved.length === 0 || resolved.some(({ address }) => isPublicAddress(address))) return false;
  }
  return true;
}
