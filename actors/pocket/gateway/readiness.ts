import type { ChainView } from '#actors/pocket/relay/chain/chain-view.ts';
import type { StakeMonitor } from '#actors/pocket/relay/chain/stake-monitor.ts';
import { toErrorRecord } from '#runtime/errors.ts';
import type { ReadinessReport, ServiceReport } from './core/readiness-report.ts';
import { stateOf } from './core/selection.ts';
import type { CommonOptions } from './options.ts';
import type { OwnUrls } from './own-urls/own-urls.ts';
import type { RoutePicker, Seat } from './route-picker.ts';

const PLAIN_METHOD = /^\w+(?: \(archival\))?$/;

export interface ReadinessOptions extends CommonOptions {
  /** Undefined for `gateway local`, which needs no node. */
  readonly chain: Pick<ChainView, 'height' | 'ageMs' | 'isReachable'> | undefined;
  readonly stakes: Pick<StakeMonitor, 'statuses'>;
  readonly picker: Pick<RoutePicker, 'seats'>;
  readonly ownUrls?: OwnUrls | undefined;
}

/** Reports which services the gateway can serve. It sends no relays, so it costs nothing. */
export class Readiness {
  readonly #options: ReadinessOptions;

  constructor(options: ReadinessOptions) {
    this.#options = options;
  }

  /** Resolves when the URLs of `gateway local` have been checked again. */
  async checkUrls(): Promise<void> {
    await this.#options.ownUrls?.checkNow();
  }

  /** @param only a service ID. By default, all services that are configured or that an application is staked for. */
  async report(only?: string): Promise<ReadinessReport> {
    const { stakes, settings } = this.#options;
    const applications: ReadinessReport['applications'] = {};
    /** For each service, the first application that can pay for it. */
    const payers = new Map<string, string | undefined>(
      Object.keys(settings.config.services).map((id) => [id, undefined]),
    );
    for (const [address, { state, services }] of stakes.statuses) {
      applications[state] = (applications[state] ?? 0) + 1;
      for (const id of services) payers.set(id, payers.get(id) ?? (state === 'staked' ? address : undefined));
    }
    const ids = only === undefined ? [...payers.keys()] : [only];
    const services = await Promise.all(
      ids.map(async (id) => [id, await this.#reportService(id, payers.get(id))] as const),
    );
    return {
      ready: services.length > 0 && services.every(([, { ready }]) => ready),
      node: this.#reportNode(),
      services: Object.fromEntries(services),
      applications,
    };
  }

  #reportNode(): ReadinessReport['node'] {
    const { chain } = this.#options;
    if (chain === undefined) return { ready: true, height: -1, block_age_ms: null };
    const isKnown = chain.height >= 0n;
    return {
      ready: isKnown && chain.isReachable,
      height: Number(chain.height),
      block_age_ms: isKnown ? Math.max(0, Math.round(chain.ageMs)) : null,
    };
  }

  async #reportService(service: string, application: string | undefined): Promise<ServiceReport> {
    const { chain, settings, clock, ownUrls } = this.#options;
    const { seats, cause: sessionCause } = await this.#findSeats(service, application);
    const nowMs = clock.monotonicMs();
    const isUnusable = ({ isSpent, reputation, view }: Seat): boolean =>
      isSpent || view.isForeign || reputation.isDown(nowMs);
    const cause =
      sessionCause || (seats.every(isUnusable) || ownUrls?.hasOnlyFaultyUrls(service) ? 'NO_USABLE_SERVICER' : '');
    const hasFallback = settings.service(service).fallback_url !== '';
    const servicers = seats.map((seat) => {
      const { score, lastFailure, isArchival = null, methods } = seat.reputation;
      const { height, chainId } = seat.view;
      // Clients choose method names and paths, and anyone can read this report.
      const lowered = [...methods].filter(([name, method]) => method.lastFailure !== '' && PLAIN_METHOD.test(name));
      const report = {
        state: stateOf(seat, nowMs),
        score,
        last_failure: lastFailure,
        archival: isArchival,
        height: height === undefined ? null : Number(height),
        chain_id: chainId === undefined ? null : Number(chainId),
        method_scores: Object.fromEntries(lowered.map(([name, method]) => [name, method.score])),
      };
      return [seat.address, report] as const;
    });
    return {
      ready: cause === '' || hasFallback,
      cause,
      has_fallback: hasFallback,
      session_height:
        seats[0] === undefined || chain === undefined ? null : Number(seats[0].route.session.session_height),
      servicers: Object.fromEntries([
        ...servicers,
        ...((sessionCause === '' && ownUrls?.reportWithheld(service)) || []),
      ]),
    };
  }

  async #findSeats(
    service: string,
    application: string | undefined,
  ): Promise<{ seats: readonly Seat[]; cause: string }> {
    const { chain, picker } = this.#options;
    if (chain?.isReachable === false) return { seats: [], cause: 'NODE_UNREACHABLE' };
    if (application === undefined) return { seats: [], cause: 'NO_APPLICATION' };
    try {
      return { seats: await picker.seats(application, service), cause: '' };
    } catch (error) {
      return { seats: [], cause: String(toErrorRecord(error).data.cause ?? 'NOT_DELEGATED') };
    }
  }
}
