import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError, toErrorRecord } from '../../../../runtime/errors.ts';
import type { Account } from '../accounts/account.ts';
import type { ClientHead } from '../core/client-request.ts';
import { gatewayError } from '../errors.ts';
import { SESSION_CODES, type Seat } from '../route-picker.ts';
import type { RelaySocket } from '../transport/types.ts';
import type { SocketParts } from './parts.ts';

/** The pause before the servicers of a session are tried again. */
const RETRY_MS = 500;
/** Each try is paid, so one connection attempt ends after this many. */
const MAX_TRIES = 12;

/** A WebSocket to the backend of one servicer. */
export interface PaidSocket {
  readonly seat: Seat;
  readonly socket: RelaySocket;
}

/** Opens backend WebSockets for one client. */
export class BackendDialer {
  readonly #parts: SocketParts;
  readonly #account: Account;
  readonly #head: ClientHead;
  readonly #signal: AbortSignal;

  /** @param signal aborts when the client disconnects or its key is revoked */
  constructor(parts: SocketParts, account: Account, head: ClientHead, signal: AbortSignal) {
    this.#parts = parts;
    this.#account = account;
    this.#head = head;
    this.#signal = signal;
  }

  /** The timeout for one call on a socket. */
  get callTimeoutMs(): number {
    return this.#parts.settings.service(this.#head.service).try_timeout_ms;
  }

  /**
   * Tries the servicers of the session until a socket is open and `prepare` has succeeded with it.
   * @param isPatient if true, servicers that have failed are tried again until the service's timeout
   * @throws GATEWAY_NO_SESSION, GATEWAY_NO_ANSWER, GATEWAY_BUDGET_SPENT, GATEWAY_CANCELLED
   */
  async dial<T>(prepare: (backend: PaidSocket) => Promise<T>, isPatient = false): Promise<T> {
    const { picker, settings, clock } = this.#parts;
    const { service, servicer } = this.#head;
    const signal = this.#signal;
    const untilMs = clock.monotonicMs() + settings.service(service).timeout_ms;
    const failed = new Set<string>();
    const exclude = ({ address }: Seat): boolean => failed.has(address) || (servicer ?? address) !== address;
    let reason = 'no servicer is available';
    let rounds = 0;
    for (let tries = 0; tries < MAX_TRIES && clock.monotonicMs() < untilMs && !signal.aborted; ) {
      const seat = await picker.pick(this.#account.client.application, service, { exclude, untilMs, signal });
      if (seat === undefined) {
        if (!isPatient && !SESSION_CODES.has(reason)) break;
        failed.clear();
        await sleep(Math.max(0, Math.min(RETRY_MS * 2 ** rounds++, untilMs - clock.monotonicMs())));
        continue;
      }
      try {
        return await this.#try(seat, prepare, untilMs);
      } catch (error) {
        reason = toErrorRecord(error).code;
      }
      if (reason === 'GATEWAY_BUDGET_SPENT') throw gatewayError(reason);
      // A servicer without WebSockets is skipped at no cost.
      if (reason !== 'RELAY_STREAMS_UNSUPPORTED') tries++;
      failed.add(seat.address);
      await this.reportFailure(seat, reason);
    }
    if (signal.aborted) throw gatewayError('GATEWAY_CANCELLED');
    throw gatewayError('GATEWAY_NO_ANSWER', `No WebSocket to a backend could be opened. Last failure: ${reason}.`);
  }

  /** False once the current session, or the service's lists, no longer include the servicer. True while that is unknown. */
  async isSeated({ address }: Seat): Promise<boolean> {
    const seats = await this.#parts.picker
      .seats(this.#account.client.application, this.#head.service)
      .catch(() => undefined);
    return seats?.some((seat) => seat.address === address) ?? true;
  }

  /** True if the sync check has found the servicer's backend behind, and the client has not chosen that servicer. */
  isBehind({ reputation }: Seat): boolean {
    return reputation.isBehind && this.#head.servicer === undefined;
  }

  /** The client chooses the path, and a backend may serve HTTP only, so a failed WebSocket does not lower the servicer's score. */
  async reportFailure(seat: Seat, reason: string): Promise<void> {
    if (SESSION_CODES.has(reason)) await this.#parts.picker.reportFailure(seat, reason);
    else if (reason !== 'RELAY_CANCELLED') this.#parts.metrics.failures.inc({ reason });
  }

  async #try<T>(seat: Seat, prepare: (backend: PaidSocket) => Promise<T>, untilMs: number): Promise<T> {
    const { sender, clock } = this.#parts;
    const timeoutMs = Math.max(1, Math.floor(Math.min(this.callTimeoutMs, untilMs - clock.monotonicMs())));
    const outcome = await sender.openSocket(seat.route, this.#head, {
      timeoutMs,
      signal: this.#signal,
      payer: this.#account,
    });
    if ('reason' in outcome) throw new CodedError(outcome.reason, 'The WebSocket could not be opened.');
    const { socket } = outcome;
    const close = (): void => socket.close();
    this.#signal.addEventListener('abort', close);
    void socket.closed.then(() => this.#signal.removeEventListener('abort', close));
    try {
      if (this.#signal.aborted) throw gatewayError('GATEWAY_CANCELLED');
      return await prepare({ seat, socket });
    } catch (error) {
      close();
      throw error;
    }
  }
}
