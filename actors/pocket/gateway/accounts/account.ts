import { setMaxListeners } from 'node:events';
import type { CodedError } from '#runtime/errors.ts';
import type { Client, Resource } from '../core/settings.ts';
import { gatewayError } from '../errors.ts';
import type { Payer, Payment } from '../transport/types.ts';
import type { Meter } from './core/meter.ts';

/** Everything that one API key holds and spends. It ends when the key is revoked. */
export class Account implements Payer {
  readonly meter: Meter;
  readonly held: Record<Resource, number> = { in_flight: 0, sockets: 0, streams: 0, filters: 0 };
  /** The key's current settings. A reload replaces them. */
  client: Client;
  #isRevoked = false;
  /** By the signal of a client's connection. One for each request would cost more CPU time. */
  readonly #controllers = new Map<AbortSignal, AbortController>();
  readonly #onAnswered: (service: string, units: number) => void;

  constructor(client: Client, meter: Meter, onAnswered: (service: string, units: number) => void) {
    this.client = client;
    this.meter = meter;
    this.#onAnswered = onAnswered;
  }

  get isRevoked(): boolean {
    return this.#isRevoked;
  }

  /** The units of the budget that are not spent. Infinite without a budget. */
  get unitsLeft(): number {
    const { budget } = this.client;
    return budget === null
      ? Number.POSITIVE_INFINITY
      : Math.max(0, budget.units - this.meter.spentUnits(budget.period));
  }

  /** Why the account can do nothing more, if so. */
  get problem(): CodedError | undefined {
    if (this.#isRevoked) return gatewayError('GATEWAY_KEY_UNKNOWN');
    return this.unitsLeft === 0 ? this.#budgetError() : undefined;
  }

  requireUnits(units: bigint): void {
    if (this.#isRevoked) throw gatewayError('GATEWAY_KEY_UNKNOWN');
    if (this.meter.reservedUnits + Number(units) > this.unitsLeft) throw this.#budgetError();
  }

  reserve(units: bigint): void {
    this.meter.reservedUnits += Number(units);
  }

  settle(service: string, reserved: bigint, payment: Payment): void {
    const units = Number(reserved);
    this.meter.reservedUnits -= units;
    if (payment === 'unpaid') return;
    this.meter.add('relays', 1);
    this.meter.add('compute_units', units);
    if (payment === 'paid') this.#onAnswered(service, units);
    else this.meter.add('unconfirmed_units', units);
  }

  hasRoom(resource: Resource): boolean {
    return this.held[resource] < this.client.limits[resource];
  }

  /** Each success needs one `release`. @throws GATEWAY_KEY_LIMIT_REACHED */
  acquire(resource: Resource): void {
    if (!this.hasRoom(resource)) {
      this.meter.add('rejected', 1);
      throw gatewayError('GATEWAY_KEY_LIMIT_REACHED', `max_${resource} is ${this.client.limits[resource]}.`);
    }
    this.held[resource]++;
  }

  release(resource: Resource): void {
    this.held[resource]--;
  }

  /** A signal that aborts when the client disconnects or the key is revoked. */
  signalFor(connection: AbortSignal): AbortSignal {
    if (connection.aborted || this.#isRevoked) return AbortSignal.abort();
    const known = this.#controllers.get(connection);
    if (known !== undefined) return known.signal;
    const controller = new AbortController();
    setMaxListeners(0, controller.signal);
    this.#controllers.set(connection, controller);
    connection.addEventListener('abort', () => {
      this.#controllers.delete(connection);
      controller.abort(connection.reason);
    });
    return controller.signal;
  }

  revoke(): void {
    this.#isRevoked = true;
    for (const controller of this.#controllers.values()) controller.abort();
  }

  #budgetError(): CodedError {
    const { units, period } = this.client.budget!;
    return gatewayError('GATEWAY_BUDGET_SPENT', `It has ${units} for each ${period} (UTC).`);
  }
}
