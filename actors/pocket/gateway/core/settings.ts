import type { Rate } from '../../../../runtime/rate-limiter.ts';
import { MethodPolicy } from '../../chain/json-rpc/method-policy.ts';
import { NamePatterns } from '../../chain/json-rpc/name-patterns.ts';
import type { GatewayConfig } from '../config.ts';
import { gatewayError } from '../errors.ts';
import { type ServiceConfig, serviceConfigSchema } from '../service-config.ts';

/** The holder of an API key, or everyone who sends none. */
export interface Client {
  /** The paying application, 40 hex digits. */
  readonly application: string;
  /** Names the client's rate limit. It may be the API key, so it must not be logged. */
  readonly name: string;
  readonly rate: Rate | null;
  readonly methods: MethodPolicy;
}

/** The settings of one service, with the gateway's defaults filled in. */
export interface ServiceSettings extends ServiceConfig {
  readonly timeout_ms: number;
  readonly try_timeout_ms: number;
  readonly max_batch_calls: number;
  readonly max_compute_units: number;
  readonly methods: MethodPolicy;
  readonly reads: NamePatterns;
}

/** The current configuration, indexed for requests. A reload replaces it, so read it for each request and keep nothing. */
export class Settings {
  #index: ReturnType<typeof indexConfig>;

  constructor(config: GatewayConfig) {
    this.#index = indexConfig(config);
  }

  get config(): GatewayConfig {
    return this.#index.config;
  }

  replace(config: GatewayConfig): void {
    this.#index = indexConfig(config);
  }

  service(id: string): ServiceSettings {
    return this.#index.services.get(id) ?? this.#index.defaultService;
  }

  /** @param key undefined if the request has none. @throws GATEWAY_KEY_UNKNOWN */
  client(key: string | undefined): Client {
    const client = this.#index.clients.get(key);
    if (client === undefined) throw gatewayError('GATEWAY_KEY_UNKNOWN');
    return client;
  }
}

function indexConfig(config: GatewayConfig) {
  const clients = new Map<string | undefined, Client>();
  for (const entry of config.applications) {
    const { address: application, api_keys, requests_per_s, burst } = entry;
    const rate =
      requests_per_s === 0 ? null : { perSecond: requests_per_s, burst: burst || Math.max(1, requests_per_s) };
    const common = { application, rate, methods: new MethodPolicy(entry) };
    for (const key of api_keys) clients.set(key, { ...common, name: key });
    if (api_keys.length === 0 && !clients.has(undefined))
      clients.set(undefined, { ...common, name: `/${application}` });
  }
  const toSettings = (service: ServiceConfig): ServiceSettings => ({
    ...service,
    timeout_ms: service.timeout_ms ?? config.timeout_ms,
    try_timeout_ms: service.try_timeout_ms ?? config.try_timeout_ms,
    max_batch_calls: service.max_batch_calls ?? config.max_batch_calls,
    max_compute_units: service.max_compute_units ?? config.max_compute_units,
    methods: new MethodPolicy(service),
    reads: new NamePatterns(service.read_methods),
  });
  const services = new Map(Object.entries(config.services).map(([id, service]) => [id, toSettings(service)]));
  return { config, clients, services, defaultService: toSettings(serviceConfigSchema.parse({})) };
}
