import { MethodPolicy } from '#actors/pocket/relay/wire/method-policy.ts';
import { NamePatterns } from '#actors/pocket/relay/wire/name-patterns.ts';
import type { Rate } from '#runtime/util/rate-limiter.ts';
import type { GatewayConfig } from '../config.ts';
import { type ServiceConfig, serviceConfigSchema } from '../service-config.ts';

export type BudgetPeriod = 'day' | 'month';

/** What an API key holds for a while. The setting `max_<resource>` limits each. */
export type Resource = 'in_flight' | 'sockets' | 'streams' | 'filters';

/** The holder of an API key, or everyone who sends none. */
export interface Client {
  /** The paying application, 40 hex digits. */
  readonly application: string;
  readonly name: string;
  /** Names the client's rate limit. It may be the API key, so it must not be logged. */
  readonly rateKey: string;
  readonly budget: { readonly units: number; readonly period: BudgetPeriod } | null;
  readonly limits: Readonly<Record<Resource, number>>;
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
  /** Every call needs these, and a conversion is slow. */
  readonly finalityDepth: bigint;
  readonly archivalDepth: bigint;
}

/** The current configuration, indexed for requests. A reload replaces it, so read it again for each request. */
export class Settings {
  #index: ReturnType<typeof indexConfig>;

  constructor(config: GatewayConfig) {
    this.#index = indexConfig(config);
  }

  get config(): GatewayConfig {
    return this.#index.config;
  }

  get hasKeys(): boolean {
    return this.#index.hasKeys;
  }

  replace(config: GatewayConfig): void {
    this.#index = indexConfig(config);
  }

  /** Changes a service's settings until the next `replace` or `override`. `config` stays as it was written. */
  override(id: string, changes: Partial<ServiceConfig>): void {
    const { config, services, defaultService } = this.#index;
    services.set(id, toSettings({ ...(config.services[id] ?? defaultService), ...changes }, config));
  }

  service(id: string): ServiceSettings {
    return this.#index.services.get(id) ?? this.#index.defaultService;
  }

  /** @param key undefined if the request has none */
  client(key: string | undefined): Client | undefined {
    return this.#index.clients.get(key);
  }
}

/** True if a service's lists allow the servicer. An entry names a servicer or its owner. */
export function isAllowed(
  { allowed_servicers, denied_servicers }: ServiceConfig,
  address: string,
  owner: string,
): boolean {
  const isNamed = (entry: string): boolean => entry === address || entry === owner;
  return !denied_servicers.some(isNamed) && (allowed_servicers.length === 0 || allowed_servicers.some(isNamed));
}

function indexConfig(config: GatewayConfig) {
  const clients = new Map<string | undefined, Client>();
  for (const entry of config.applications) {
    const { address: application, api_keys, requests_per_s, burst } = entry;
    const rate =
      requests_per_s === 0 ? null : { perSecond: requests_per_s, burst: burst || Math.max(1, requests_per_s) };
    const budget = entry.budget_units === undefined ? null : { units: entry.budget_units, period: entry.budget_period };
    const limits = {
      in_flight: entry.max_in_flight ?? Number.POSITIVE_INFINITY,
      sockets: entry.max_sockets ?? Number.POSITIVE_INFINITY,
      streams: entry.max_streams ?? Number.POSITIVE_INFINITY,
      filters: entry.max_filters,
    };
    const common = { application, name: entry.name, rate, budget, limits, methods: new MethodPolicy(entry) };
    for (const key of api_keys ?? []) clients.set(key, { ...common, rateKey: key });
    if (api_keys === undefined && !clients.has(undefined))
      clients.set(undefined, { ...common, rateKey: `/${application}` });
  }
  const services = new Map(Object.entries(config.services).map(([id, service]) => [id, toSettings(service, config)]));
  const hasKeys = config.applications.some(({ api_keys }) => api_keys !== undefined);
  return { config, clients, hasKeys, services, defaultService: toSettings(serviceConfigSchema.parse({}), config) };
}

function toSettings(service: ServiceConfig, config: GatewayConfig): ServiceSettings {
  return {
    ...service,
    timeout_ms: service.timeout_ms ?? config.timeout_ms,
    try_timeout_ms: service.try_timeout_ms ?? config.try_timeout_ms,
    max_batch_calls: service.max_batch_calls ?? config.max_batch_calls,
    max_compute_units: service.max_compute_units ?? config.max_compute_units,
    // Only the tracker can tell whether an answer is still right.
    track_chain: service.track_chain || service.cache,
    coalesce: service.coalesce && (service.track_chain || service.cache),
    methods: new MethodPolicy(service),
    reads: new NamePatterns(service.read_methods),
    finalityDepth: BigInt(service.finality_depth),
    archivalDepth: BigInt(service.archival_depth),
  };
}
