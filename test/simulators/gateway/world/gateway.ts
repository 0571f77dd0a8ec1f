import { setMaxListeners } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { Accounts } from '#actors/pocket/gateway/accounts/accounts.ts';
import { UsageLedger } from '#actors/pocket/gateway/accounts/core/ledger.ts';
import { Admission } from '#actors/pocket/gateway/admission.ts';
import { SharedCache } from '#actors/pocket/gateway/cache/shared-cache.ts';
import { type GatewayConfig, gatewayConfigSchema } from '#actors/pocket/gateway/config.ts';
import { type IncomingHead, readClientHead } from '#actors/pocket/gateway/core/client-request.ts';
import { Settings } from '#actors/pocket/gateway/core/settings.ts';
import { RateLimits } from '#actors/pocket/gateway/io/rate-limits.ts';
import { createLayers } from '#actors/pocket/gateway/layers.ts';
import { gatewayMetrics } from '#actors/pocket/gateway/metrics.ts';
import { RequestHandler, type RequestHandlerOptions } from '#actors/pocket/gateway/request-handler.ts';
import { BackendDialer } from '#actors/pocket/gateway/subscriptions/backend-dialer.ts';
import { ClientConnection } from '#actors/pocket/gateway/subscriptions/client-connection.ts';
import type { ClientSocket } from '#actors/pocket/gateway/subscriptions/client-socket.ts';
import { FeedRegistry } from '#actors/pocket/gateway/subscriptions/feed-registry.ts';
import type { SocketOptions } from '#actors/pocket/gateway/subscriptions/options.ts';
import { decodeText } from '#actors/pocket/relay/wire/json-text.ts';
import type { LoadedKey } from '#keys/keystore.ts';
import type { Clock } from '#runtime/clock.ts';
import { MemoryPool } from '#runtime/io/http/memory-pool.ts';
import type { ServerReply } from '#runtime/io/http/server.ts';
import { seededRandom } from '#runtime/random.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { Facts } from '../oracle/history.ts';
import { CHAIN_ID } from '../oracle/reference-node.ts';
import { Shown } from '../oracle/shown.ts';
import { APPLICATION, SERVICE } from './sessions.ts';
import { isBilled } from './settings.ts';
import { type Network, Transport } from './transport.ts';

export const API_KEYS = ['simulated-api-key-1', 'simulated-api-key-2'] as const;
/** As in `ClientSocketServer`. */
const FEED_CHECK_MS = 1_000;
/** The model's transport signs nothing. */
const KEY = { address: APPLICATION, publicKey: '00', seed: new Uint8Array() as Uint8Array } as LoadedKey;
/** Nothing reads them, and creating them is slow. */
const METRICS = gatewayMetrics(new Registry());

export interface SocketListener {
  onMessage(text: string): void;
  onClose(reason: string): void;
}

/** One run of a gateway process: the real layers, from the request handler to the dispatcher. */
export class Gateway {
  readonly name: string;
  readonly shown: Shown;
  readonly hasFallback: boolean;
  /** All that HTTP requests have reserved so far. */
  reservedBytes = 0;
  readonly #options: SocketOptions;
  readonly #requests: RequestHandler;
  readonly #feeds: FeedRegistry;
  readonly #exchange = {
    signal: new AbortController().signal,
    reserve: (bytes: number): void => {
      this.reservedBytes += bytes;
    },
  };
  /** Each ends a request or a WebSocket. */
  readonly #connections = new Set<() => void>();
  #isStopped = false;

  /** @param service replaces settings that the seed has chosen */
  constructor(world: Network & { readonly facts: Facts }, index: number, service: object = {}) {
    this.name = `g${index}`;
    const source = world.random(`gateway ${index}`);
    const settings = new Settings(drawConfig(world, source, service));
    const { cache_tip_ms, fallback_url } = settings.service(SERVICE);
    this.shown = new Shown(world.facts, cache_tip_ms);
    this.hasFallback = Boolean(fallback_url);
    const clock = this.#stoppable(world.clock);
    const accounts = new Accounts({
      settings,
      ledger: new UsageLedger('2030-01-01', () => []),
      onAnswered: () => undefined,
    });
    const transport = new Transport(world, clock, this.name, accounts.own(APPLICATION));
    const common = {
      settings,
      clock,
      metrics: METRICS,
      random: seededRandom(BigInt(source.between(0, 2 ** 32) + Math.floor(clock.monotonicMs()))),
      log: pino(
        { level: 'error', base: null, timestamp: false },
        { write: (line) => world.facts.report('crash', line) },
      ),
      accounts,
      sender: transport,
    };
    const layers = createLayers({
      ...common,
      onDecision: ({ rule, verdict, method }) => {
        world.decisions[rule] = (world.decisions[rule] ?? 0) + 1;
        world.trace?.(`    ${this.name} rule ${rule}: ${verdict} ${method}`);
      },
      keys: [KEY],
      sessions: world.sessions,
      fallbacks: { send: (_url, request, options) => transport.call(world.fallback, request, options) },
      shared: source.happens(0.7) ? new SharedCache(world.valkey) : undefined,
    });
    this.#options = { ...common, ...layers, admission: new Admission(settings, new RateLimits(clock, METRICS)) };
    // No client asks for /v1/ready.
    const options: Omit<RequestHandlerOptions, 'readiness'> = this.#options;
    this.#requests = new RequestHandler(options as RequestHandlerOptions);
    this.#feeds = new FeedRegistry(this.#options);
    const check = (): void => {
      this.#feeds.check();
      clock.after(FEED_CHECK_MS, check);
    };
    check();
  }

  /** A request without a body is a GET. Resolves to undefined if the gateway stops first. */
  request(key: string, path: string, body: string, client = 'anyone', headers = {}): Promise<ServerReply | undefined> {
    if (this.#isStopped) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      const end = (reply?: ServerReply): void => {
        this.#connections.delete(end);
        resolve(reply);
      };
      this.#connections.add(end);
      const incoming = headOf(body === '' ? 'GET' : 'POST', key, path, client, headers) as IncomingMessage;
      this.#requests.answer(incoming, Buffer.from(body), this.#exchange).then(end, reject);
    });
  }

  /** Opens a WebSocket, and returns the function that sends on it. */
  connect(key: string, name: string, listener: SocketListener): (text: string) => void {
    const controller = new AbortController();
    const { signal } = controller;
    setMaxListeners(0, signal);
    const close = (reason = 'the gateway stopped'): void => {
      if (!this.#connections.delete(close)) return;
      listener.onClose(reason);
      this.#options.clock.after(0, () => controller.abort());
    };
    this.#connections.add(close);
    let send = (_text: string): void => undefined;
    const socket: Pick<ClientSocket, 'onMessage' | 'send' | 'close'> = {
      onMessage: (handle) => {
        send = (text) => void handle({ data: Buffer.from(text), isBinary: false });
      },
      send: (data, _isBinary, onWritten) => {
        if (this.#connections.has(close)) listener.onMessage(typeof data === 'string' ? data : decodeText(data));
        onWritten?.();
      },
      close: (_code, reason) => close(reason),
    };
    const head = readClientHead(headOf('GET', key, '', name), this.#options.settings);
    const account = this.#options.accounts.find(key);
    const dialer = new BackendDialer(this.#options, account, head, signal);
    const memory = new MemoryPool(this.#options.settings.config.max_buffered_bytes);
    const client = { head, account, dialer, memory, signal, socket: socket as ClientSocket, backend: undefined };
    new ClientConnection(this.#options, this.#feeds, client);
    return send;
  }

  stop(): void {
    this.#isStopped = true;
    for (const end of this.#connections) end();
  }

  #stoppable(clock: Clock): Clock {
    return {
      now: () => clock.now(),
      monotonicNs: () => clock.monotonicNs(),
      monotonicMs: () => clock.monotonicMs(),
      after: (delayMs, callback) => clock.after(delayMs, () => this.#isStopped || callback()),
    };
  }
}

function headOf(method: string, key: string, path: string, client: string, others = {}): IncomingHead {
  const headers = { 'content-type': 'application/json', 'x-api-key': key, 'relay-client': client, ...others };
  return { method, url: `/v1/${SERVICE}${path}`, rawHeaders: Object.entries(headers).flat(), headers };
}

function drawConfig(world: Network, random: RandomSource, given: object): GatewayConfig {
  const { scenario, dialect, chain } = world;
  const isEthereum = scenario.chain === 'ethereum';
  const isDirect = scenario.profile === 'direct';
  const syncCheck = random.happens(0.15);
  const drawn = {
    cache: random.happens(0.6),
    cache_tip_ms: random.pick([0, 0, 500, 5_000]),
    coalesce: random.happens(0.9),
    hedge: random.happens(0.2),
    finality_depth: random.pick([Math.max(1, chain.safeDepth), 64]),
    sync_allowance: world.syncAllowance,
    try_timeout_ms: random.pick([4_000, 12_000]),
    subscription_check_ms: random.pick([5_000, 20_000, 60_000]),
    fallback_url:
      random.happens(scenario.faults.includes('outage') ? 0.8 : 0.2) && !isDirect ? 'http://fallback.invalid' : '',
    archival_check: random.happens(isDirect ? 0.3 : 0.1) && isEthereum,
    ...(random.happens(0.2) && isEthereum && { chain_id: CHAIN_ID }),
    ...(syncCheck && { sync_check: true, height_method: dialect.height }),
  };
  const service = {
    ...(!isBilled(scenario.profile) && drawn),
    read_methods: isEthereum || scenario.chain === 'unknown' ? [dialect.read, dialect.readAt] : [],
    ...(scenario.chain === 'unknown' && { allowed_methods: ['*', '/*', dialect.write, dialect.height] }),
    ...given,
  };
  world.trace?.(`a gateway starts with ${JSON.stringify(service)}`);
  return gatewayConfigSchema.parse({
    applications: [{ address: APPLICATION, api_keys: API_KEYS }],
    services: { [SERVICE]: service },
    cors_origins: ['*'],
  });
}
