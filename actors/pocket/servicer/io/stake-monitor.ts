import type { Logger } from 'pino';
import * as z from 'zod';
import type { Clock } from '../../../../runtime/clock.ts';
import { toErrorRecord } from '../../../../runtime/errors.ts';
import type { NodeApi } from '../../node-api/node-api.ts';

/** Stakes change rarely, and a process may hold hundreds of keys. A check that found a problem is repeated sooner. */
const CHECK_MS = 60_000;
const RECHECK_MS = 5_000;

const actorSchema = z.object({
  chains: z.array(z.string()).default([]),
  paused_height: z.int().default(-1),
  unstaking_height: z.int().default(-1),
});

/** What the chain says about one of the process's keys. */
export interface KeyStatus {
  readonly state: 'unknown' | 'staked' | 'unstaked' | 'paused' | 'unstaking';
  /** The services that the key is staked for. */
  readonly services: readonly string[];
}

const WARNINGS: Partial<Record<KeyStatus['state'], string>> = {
  unstaked: 'servicer key is not staked, so it gets no relays: stake it with `potoroo servicer stake`',
  paused: 'servicer is paused, so it gets no relays: resume it with `potoroo servicer unpause`',
  unstaking: 'servicer is unstaking, so it joins no new sessions',
};

export interface StakeMonitorOptions {
  readonly api: Pick<NodeApi, 'ask'>;
  /** Hex addresses. */
  readonly addresses: readonly string[];
  readonly backends: ReadonlyMap<string, unknown>;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Compares the keys' stakes with the configuration, at the start and periodically, and warns once about each mismatch. */
export class StakeMonitor {
  readonly #options: StakeMonitorOptions;
  readonly #keys: Map<string, KeyStatus>;
  #withoutBackend: readonly string[] = [];
  #cancel = (): void => undefined;
  #isStopped = false;

  constructor(options: StakeMonitorOptions) {
    this.#options = options;
    this.#keys = new Map(options.addresses.map((address) => [address, { state: 'unknown', services: [] }]));
  }

  /** By hex address. */
  get keys(): ReadonlyMap<string, KeyStatus> {
    return this.#keys;
  }

  /** The services that some key is staked for, and that have no backend. */
  findServicesWithoutBackend(): string[] {
    const staked = new Set([...this.#keys.values()].flatMap(({ services }) => services));
    return [...staked].filter((service) => !this.#options.backends.has(service));
  }

  async start(): Promise<void> {
    // ChainView logs node outages.
    await this.#check().catch(() => undefined);
    if (this.#isStopped) return;
    const hasStake = [...this.#keys.values()].some(({ state }) => state === 'staked');
    this.#cancel = this.#options.clock.after(hasStake ? CHECK_MS : RECHECK_MS, () => void this.start());
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancel();
  }

  async #check(): Promise<void> {
    const { log } = this.#options;
    for (const [servicer, before] of this.#keys) {
      const status = await this.#fetch(servicer);
      if (this.#isStopped) return;
      this.#keys.set(servicer, status);
      if (status.state === before.state) continue;
      const warning = WARNINGS[status.state];
      if (warning !== undefined) log.warn({ servicer }, warning);
      else if (before.state !== 'unknown') log.info({ servicer, services: status.services }, 'servicer is staked');
    }
    const missing = this.findServicesWithoutBackend();
    for (const service of missing.filter((one) => !this.#withoutBackend.includes(one)))
      log.warn({ service }, 'staked service has no backend, so its relays are refused: add it to servicer.services');
    this.#withoutBackend = missing;
  }

  async #fetch(address: string): Promise<KeyStatus> {
    try {
      const actor = await this.#options.api.ask('/v1/query/servicer', { address }, actorSchema);
      if (actor.unstaking_height >= 0) return { state: 'unstaking', services: [] };
      return { state: actor.paused_height >= 0 ? 'paused' : 'staked', services: actor.chains };
    } catch (error) {
      if (toErrorRecord(error).code === 'ACTOR_NOT_FOUND') return { state: 'unstaked', services: [] };
      throw error;
    }
  }
}
