import { CodedError } from '#runtime/errors.ts';
import { MAX_URLS } from './core/failover.ts';
import { Endpoint } from './endpoint.ts';
import { checkArgument } from './errors.ts';
import type { NodePosition, NodeUrls, ObservedChain } from './transport.ts';

/** Several URLs are compared before a request, if the last comparison is older than this. */
const SURVEY_INTERVAL_MS = 10_000;
/** Nodes that are in sync differ by this many blocks while their responses travel. */
const SURVEY_LAG_BLOCKS = 2;
/** Every node may be syncing, so in each such interval only this many responses are passed over for that reason. */
const MAX_DOUBTS = 4;

/** The URLs of a client, and the network and height that their responses must have. */
export class NodePool {
  readonly #urls: NodeUrls;
  #endpoints = new Map<string, Endpoint>();
  /** The network that was configured, or else the first one seen. */
  #network: string | undefined;
  readonly #isConfigured: boolean;
  /** Another network that one of several URLs has reported. */
  #rival: string | undefined;
  #height = 0;
  #heightSeenMs = Number.NEGATIVE_INFINITY;
  #paramsHeight: number | undefined;
  #resets = 0;
  #survey: Promise<void> | undefined;
  #surveyedMs = Number.NEGATIVE_INFINITY;
  #doubts = { count: 0, sinceMs: Number.NEGATIVE_INFINITY };

  /** @throws ARGUMENT_INVALID */
  constructor(urls: NodeUrls, network: string | undefined) {
    this.#urls = urls;
    this.#network = network;
    this.#isConfigured = network !== undefined;
    if (typeof urls !== 'function') this.#load(urls);
  }

  get name(): string {
    return [...this.#endpoints.values()].map(({ name }) => name).join(', ') || 'the node';
  }

  get size(): number {
    return this.#endpoints.size;
  }

  /** The highest height that a node of the network has reported. */
  get height(): number {
    return this.#height;
  }

  get observed(): ObservedChain {
    const heightAgeMs = performance.now() - this.#heightSeenMs;
    return {
      network: this.#network,
      height: this.#height,
      heightAgeMs,
      paramsHeight: this.#paramsHeight,
      resets: this.#resets,
    };
  }

  get hasResponded(): boolean {
    return [...this.#endpoints.values()].some(({ hasResponded }) => hasResponded);
  }

  /** The endpoints, best first. @param probe returns an endpoint's position, and must end soon */
  async ranked(probe: (endpoint: Endpoint) => Promise<NodePosition>): Promise<Endpoint[]> {
    if (typeof this.#urls === 'function') this.#load(this.#urls());
    const endpoints = [...this.#endpoints.values()];
    if (endpoints.length > 1 && performance.now() - this.#surveyedMs > SURVEY_INTERVAL_MS) {
      this.#surveyedMs = performance.now();
      this.#survey = this.#compare(endpoints, probe);
    }
    await this.#survey;
    return endpoints.sort((a, b) => Number(a.isAvoided) - Number(b.isAvoided));
  }

  /**
   * Records a response's position, and returns the reason to prefer another node, if there is one.
   * @param minHeight the pool's height when the request was sent. Later responses must not make this one look old.
   */
  check(url: string, { network, height, paramsHeight, isSyncing }: NodePosition, minHeight: number): CodedError | null {
    this.#network ??= network;
    if ((network ?? this.#network) === this.#network && height !== undefined && height >= this.#height) {
      this.#height = height;
      this.#paramsHeight = paramsHeight ?? this.#paramsHeight;
      this.#heightSeenMs = isSyncing ? Number.NEGATIVE_INFINITY : performance.now();
    }
    return checkPosition(url, { network, height }, this.#network, minHeight);
  }

  /** @throws NODE_WRONG_NETWORK if only the order of the URLs, and which are up, decides between two networks */
  checkUnambiguous(): void {
    if (this.#isConfigured || this.#rival === undefined) return;
    const message = `${this.name} serve two networks, ${this.#network} and ${this.#rival}. Correct the URLs, or set networkId.`;
    throw new CodedError('NODE_WRONG_NETWORK', message, { found: this.#rival, expected: this.#network });
  }

  /** True if another node is worth a try, because this one says that it is syncing. A new client has no other sign. */
  doubts({ isSyncing }: NodePosition): boolean {
    if (!isSyncing) return false;
    const nowMs = performance.now();
    if (nowMs - this.#doubts.sinceMs > SURVEY_INTERVAL_MS) this.#doubts = { count: 0, sinceMs: nowMs };
    return ++this.#doubts.count <= MAX_DOUBTS;
  }

  /** False for another network, unless it may have replaced the client's: a single URL that names no network. */
  canAdopt({ network }: NodePosition): boolean {
    return (network ?? this.#network) === this.#network || (!this.#isConfigured && this.#endpoints.size === 1);
  }

  /** Follows a node after no better one was found. The others are down, or the chain was rolled back or replaced. */
  adopt({ network, height = 0 }: NodePosition): void {
    if (height < this.#height || (network ?? this.#network) !== this.#network) this.#resets++;
    this.#heightSeenMs = Number.NEGATIVE_INFINITY;
    this.#network = network ?? this.#network;
    this.#height = height;
  }

  #load(urls: string | readonly string[]): void {
    const list: string[] = Array.isArray(urls) ? urls.map(String) : [String(urls)];
    checkArgument(list.length > 0 && list.length <= MAX_URLS, 'url', `one URL, or a list of up to ${MAX_URLS}`);
    this.#endpoints = new Map(list.map((url) => [url, this.#endpoints.get(url) ?? new Endpoint(url)]));
  }

  /** It does not wait for an endpoint that is already avoided, which may hang. */
  async #compare(endpoints: Endpoint[], probe: (endpoint: Endpoint) => Promise<NodePosition>): Promise<void> {
    const probes = endpoints.map((endpoint) => ({ endpoint, position: probe(endpoint).catch(() => null) }));
    const awaited = probes.filter(({ endpoint }) => !endpoint.isAvoided);
    // In the order of the URLs, so that the first one decides the network.
    for (const { endpoint, position } of awaited) this.check(endpoint.name, (await position) ?? {}, 0);
    for (const { endpoint, position } of probes) {
      void position.then((found) => {
        if (found?.network !== undefined && found.network !== (this.#network ?? found.network))
          this.#rival = found.network;
        endpoint.isAvoided = !found || this.check(endpoint.name, found, this.#height - SURVEY_LAG_BLOCKS) !== null;
      });
    }
  }
}

/** The error for a node that reports another network or a lower height, or null. */
export function checkPosition(
  url: string,
  { network, height }: NodePosition,
  expected: string | undefined,
  minHeight: bigint | number = 0,
): CodedError | null {
  if (network !== undefined && expected !== undefined && network !== expected) {
    const message = `${url} is a node of the network ${network}, not ${expected}. Check the URL and the network ID.`;
    return new CodedError('NODE_WRONG_NETWORK', message, { url, found: network, expected });
  }
  if (height === undefined || height >= minHeight) return null;
  const message = `${url} is at height ${height}, and height ${minHeight} is needed. Retry, or use another node.`;
  return new CodedError('NODE_BEHIND', message, { url, height: BigInt(height) });
}
