import type { Logger } from 'pino';
import { ACTOR_ROUTES } from '#api/routes/actors.ts';
import type { Clock } from '#runtime/clock.ts';
import { orNull } from '#runtime/errors.ts';
import type { Caller } from './node-api.ts';
import type { OutputMonitor } from './output-monitor.ts';

/** Stakes change rarely, and a process may have thousands. While none is usable, the check is repeated sooner. */
const CHECK_MS = 60_000;
const RECHECK_MS = 2_000;

type StakeState = 'unknown' | 'staked' | 'unstaked' | 'not_delegated' | 'paused' | 'unstaking' | 'foreign_output';

/** What the chain says about a servicer or an application. */
export interface StakeStatus {
  readonly state: StakeState;
  /** The services that it is staked for. */
  readonly services: readonly string[];
}

const MESSAGES: Record<StakeMonitorOptions['role'], Partial<Record<StakeState, string>>> = {
  servicer: {
    staked: 'servicer is staked',
    unstaked: 'servicer key is not staked, so it gets no relays: stake it with `potoroo servicer stake`',
    paused: 'servicer is paused, so it gets no relays: resume it with `potoroo servicer unpause`',
    unstaking: 'servicer is unstaking, so it joins no new sessions',
  },
  application: {
    staked: 'application can pay from its next session on',
    unstaked: 'application is not staked, so its requests fail: stake it with `potoroo application stake`',
    not_delegated:
      'application has not delegated to this gateway, so its requests fail: run `potoroo application delegate`',
    paused: 'application is paused, so it gets no sessions: resume it with `potoroo application unpause`',
    unstaking: 'application is unstaking, so it gets no new sessions',
  },
};

export interface StakeMonitorOptions {
  readonly role: 'servicer' | 'application';
  /** Hex addresses of a gateway's keys. An application must be one of them, or have delegated to one. */
  readonly gateways?: readonly string[];
  /** A servicer's backends by service. A staked service without one is logged. */
  readonly backends?: ReadonlyMap<string, unknown>;
  /** Checks and logs where a servicer's pay goes. */
  readonly outputs?: OutputMonitor;
  /** Receives the stake in uPOKT of each actor that is not unstaking, at each check. */
  readonly onStake?: (address: string, stake: bigint) => void;
  readonly api: Caller;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Checks the stakes of servicers or applications, at the start and periodically. It warns once about each problem. */
export class StakeMonitor {
  readonly #options: StakeMonitorOptions;
  #statuses = new Map<string, StakeStatus>();
  #withoutBackend: readonly string[] = [];
  /** Identifies the current series of checks. */
  #series = 0;
  #cancel = (): void => undefined;

  constructor(options: StakeMonitorOptions) {
    this.#options = options;
  }

  /** By hex address. */
  get statuses(): ReadonlyMap<string, StakeStatus> {
    return this.#statuses;
  }

  /** The services that something is staked for, and that have no backend. */
  findServicesWithoutBackend(): string[] {
    const staked = new Set([...this.#statuses.values()].flatMap(({ services }) => services));
    return [...staked].filter((service) => this.#options.backends?.has(service) === false);
  }

  /** Replaces the addresses of an earlier call. Resolves after the first check. */
  async start(addresses: readonly string[]): Promise<void> {
    this.stop();
    const series = this.#series;
    const before = this.#statuses;
    this.#statuses = new Map(addresses.map((one) => [one, before.get(one) ?? { state: 'unknown', services: [] }]));
    // ChainView logs node outages.
    await this.#check(series).catch(() => undefined);
    if (series !== this.#series) return;
    const hasStake = [...this.#statuses.values()].some(({ state }) => state === 'staked');
    this.#cancel = this.#options.clock.after(hasStake ? CHECK_MS : RECHECK_MS, () => void this.start(addresses));
  }

  stop(): void {
    this.#series++;
    this.#cancel();
  }

  async #check(series: number): Promise<void> {
    const { role, gateways, log } = this.#options;
    for (const [address, before] of this.#statuses) {
      const { state, services } = await this.#fetch(address);
      if (series !== this.#series) return;
      this.#statuses.set(address, { state, services });
      if (state === before.state || state === 'foreign_output') continue;
      if (state !== 'staked') log.warn({ [role]: address, gateways }, MESSAGES[role][state]);
      else if (before.state !== 'unknown') log.info({ [role]: address, services }, MESSAGES[role][state]);
    }
    const missing = this.findServicesWithoutBackend();
    for (const service of missing.filter((one) => !this.#withoutBackend.includes(one)))
      log.warn({ service }, 'staked service has no backend, so its relays are refused: add it to servicer.services');
    this.#withoutBackend = missing;
  }

  async #fetch(address: string): Promise<StakeStatus> {
    const { role, gateways, outputs, onStake, api } = this.#options;
    const actor = await orNull(api.call(ACTOR_ROUTES[role].get, { address }), 'ACTOR_NOT_FOUND');
    if (actor === null) return { state: 'unstaked', services: [] };
    const services = actor.chains;
    // An unstaking servicer needs no backend any more.
    if (actor.unstaking_height >= 0) return { state: 'unstaking', services: role === 'servicer' ? [] : services };
    onStake?.(address, BigInt(actor.staked_amount));
    if (outputs?.check(address, actor.output_addr)) return { state: 'foreign_output', services };
    if (actor.paused_height >= 0) return { state: 'paused', services };
    const canSign = gateways?.some((gateway) => gateway === address || actor.gateways?.includes(gateway)) ?? true;
    return { state: canSign ? 'staked' : 'not_delegated', services };
  }
}
