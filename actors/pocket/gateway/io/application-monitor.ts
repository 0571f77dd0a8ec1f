import type { Logger } from 'pino';
import * as z from 'zod';
import type { Clock } from '../../../../runtime/clock.ts';
import { hasCode } from '../../../../runtime/errors.ts';
import type { NodeApi } from '../../node-api/node-api.ts';
import type { ApplicationState } from '../core/readiness-report.ts';
import type { Settings } from '../core/settings.ts';

/** Stakes change rarely, and a gateway may have thousands of applications. While none can pay, the check is repeated sooner. */
const CHECK_MS = 60_000;
const RECHECK_MS = 2_000;

const applicationSchema = z.object({
  chains: z.array(z.string()).default([]),
  gateways: z.array(z.string()).default([]),
  paused_height: z.int().default(-1),
  unstaking_height: z.int().default(-1),
});

/** What the chain says about a configured application. */
export interface ApplicationStatus {
  readonly state: ApplicationState;
  /** The services that it is staked for. */
  readonly services: readonly string[];
}

const UNKNOWN: ApplicationStatus = { state: 'unknown', services: [] };
const WARNINGS: Partial<Record<ApplicationState, string>> = {
  unstaked: 'application is not staked, so its requests fail: stake it with `potoroo application stake`',
  not_delegated:
    'application has not delegated to this gateway, so its requests fail: run `potoroo application delegate`',
  paused: 'application is paused, so it gets no sessions: resume it with `potoroo application unpause`',
  unstaking: 'application is unstaking, so it gets no new sessions',
};

export interface ApplicationMonitorOptions {
  readonly api: Pick<NodeApi, 'ask'>;
  readonly settings: Settings;
  /** The addresses of the gateway's keys. */
  readonly gateways: readonly string[];
  readonly clock: Clock;
  readonly log: Logger;
}

/** Checks that the configured applications can pay, at the start and periodically. It warns once about each problem. */
export class ApplicationMonitor {
  readonly #parts: ApplicationMonitorOptions;
  #statuses = new Map<string, ApplicationStatus>();
  /** Ends the current series of checks. */
  #run = { isStopped: true, cancelTimer: (): void => undefined };

  constructor(parts: ApplicationMonitorOptions) {
    this.#parts = parts;
  }

  /** By hex address. */
  get applications(): ReadonlyMap<string, ApplicationStatus> {
    return this.#statuses;
  }

  /** Call it again after a reload. */
  start(): void {
    const { settings, clock, log } = this.#parts;
    this.stop();
    const addresses = settings.config.applications.map(({ address }) => address);
    this.#statuses = new Map(addresses.map((address) => [address, this.#statuses.get(address) ?? UNKNOWN]));
    if (addresses.length === 0) log.warn('gateway.applications is empty, so every request is rejected');
    const run = { isStopped: false, cancelTimer: (): void => undefined };
    const repeat = async (): Promise<void> => {
      // ChainView logs node outages.
      await this.#check(run).catch(() => undefined);
      const canPay = [...this.#statuses.values()].some(({ state }) => state === 'staked');
      if (!run.isStopped) run.cancelTimer = clock.after(canPay ? CHECK_MS : RECHECK_MS, () => void repeat());
    };
    this.#run = run;
    void repeat();
  }

  stop(): void {
    this.#run.isStopped = true;
    this.#run.cancelTimer();
  }

  async #check(run: { readonly isStopped: boolean }): Promise<void> {
    const { log, gateways } = this.#parts;
    for (const [application, before] of this.#statuses) {
      const status = await this.#fetch(application);
      if (run.isStopped) return;
      this.#statuses.set(application, status);
      if (status.state === before.state) continue;
      const warning = WARNINGS[status.state];
      if (warning !== undefined) log.warn({ application, gateways }, warning);
      else if (before.state !== 'unknown')
        log.info({ application, services: status.services }, 'application can pay from its next session on');
    }
  }

  async #fetch(address: string): Promise<ApplicationStatus> {
    try {
      const actor = await this.#parts.api.ask('/v1/query/app', { address }, applicationSchema);
      const services = actor.chains;
      if (actor.unstaking_height >= 0) return { state: 'unstaking', services };
      if (actor.paused_height >= 0) return { state: 'paused', services };
      const canSign = this.#parts.gateways.some((gateway) => gateway === address || actor.gateways.includes(gateway));
      return { state: canSign ? 'staked' : 'not_delegated', services };
    } catch (error) {
      if (hasCode(error, 'ACTOR_NOT_FOUND')) return { state: 'unstaked', services: [] };
      throw error;
    }
  }
}
