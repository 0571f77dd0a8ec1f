import type { Clock } from '../../../runtime/clock.ts';
import { hasCode } from '../../../runtime/errors.ts';
import type { RpcBody } from '../chain/json-rpc/json-rpc.ts';
import { medianHeight, needsArchive, parseHeight } from './core/block-number.ts';
import type { ServiceSettings, Settings } from './core/settings.ts';
import type { GatewayMetrics } from './metrics.ts';
import type { RoutePicker, Seat } from './route-picker.ts';
import { RpcClient, type RpcRelayer, SERVICE_ERROR } from './rpc-client.ts';

/** A round ends when its slowest probe does, and a backend that is behind keeps its traffic until then. */
const PROBE_TIMEOUT_MS = 3_000;
/** A backend rarely changes its pruning. */
const ARCHIVAL_INTERVAL_MS = 10 * 60_000;
/** A pruned node has no state of block 1. Some keep that of block 0. */
const ARCHIVAL_PARAMS = [`0x${'0'.repeat(40)}`, '0x1'];

export interface ProbesOptions {
  readonly relayer: RpcRelayer;
  readonly picker: RoutePicker;
  readonly settings: Settings;
  readonly metrics: GatewayMetrics;
  readonly clock: Clock;
}

/** The sync and archival checks. They are paid, so client traffic triggers them: an idle service costs nothing. */
export class Probes {
  readonly #parts: ProbesOptions;
  /** For each configured service and application that has had traffic. */
  readonly #nextRoundMs = new Map<string, number>();
  readonly #heights = new Map<string, bigint>();

  constructor(parts: ProbesOptions) {
    this.#parts = parts;
  }

  /** Starts a round of probes in the application's session if the service has opted in and one is due. */
  noteTraffic(application: string, service: string): void {
    const { clock } = this.#parts;
    const settings = this.#parts.settings.service(service);
    if (!settings.sync_check && !settings.archival_check) return;
    const key = service + application;
    const nowMs = clock.monotonicMs();
    if (nowMs < (this.#nextRoundMs.get(key) ?? 0)) return;
    this.#nextRoundMs.set(key, Number.POSITIVE_INFINITY);
    // Without a session there is nobody to probe. The client's request reports why.
    void this.#runRound(application, service, settings)
      .catch(() => undefined)
      .then(() => this.#nextRoundMs.set(key, nowMs + settings.check_interval_ms));
  }

  isArchival(service: string, rpc: RpcBody): boolean {
    const { archival_check, archival_depth } = this.#parts.settings.service(service);
    return archival_check && needsArchive(rpc, (this.#heights.get(service) ?? 0n) - BigInt(archival_depth));
  }

  async #runRound(application: string, service: string, settings: ServiceSettings): Promise<void> {
    const seats = await this.#parts.picker.seats(application, service);
    const [results] = await Promise.all([
      Promise.all(seats.map((seat) => this.#probe(application, seat, 'height', settings.height_method, []))),
      settings.archival_check && Promise.all(seats.map((seat) => this.#checkArchive(application, seat))),
    ]);
    const heights = results.map(parseHeight);
    const median = medianHeight(heights.filter((height) => height !== null));
    if (median === null) return;
    this.#heights.set(service, median);
    if (!settings.sync_check) return;
    for (const [i, { reputation }] of seats.entries()) {
      // A backend that answers without a height does not escape the check.
      if (results[i] !== undefined) reputation.isBehind = (heights[i] ?? 0n) < median - BigInt(settings.sync_allowance);
    }
  }

  async #checkArchive(application: string, seat: Seat): Promise<void> {
    const { reputation } = seat;
    const nowMs = this.#parts.clock.monotonicMs();
    if (nowMs < reputation.nextArchivalCheckMs) return;
    const balance = await this.#probe(application, seat, 'archival', 'eth_getBalance', ARCHIVAL_PARAMS);
    if (balance === undefined) return;
    reputation.isArchival = typeof balance === 'string';
    reputation.nextArchivalCheckMs = nowMs + ARCHIVAL_INTERVAL_MS;
  }

  /** Returns the result, null for an error of the service, or undefined if the relay failed. The relayer scores that failure. */
  async #probe(
    application: string,
    { route, address }: Seat,
    check: string,
    method: string,
    params: unknown[],
  ): Promise<unknown> {
    const { relayer, metrics, clock } = this.#parts;
    const { service } = route;
    metrics.probes.inc({ service, check });
    const client = new RpcClient(relayer, {
      application,
      service,
      servicer: address,
      untilMs: clock.monotonicMs() + PROBE_TIMEOUT_MS,
    });
    return client.call(method, params).catch((error: unknown) => (hasCode(error, SERVICE_ERROR) ? null : undefined));
  }
}
