import { sleep } from '#runtime/clock.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import type { Account } from '../accounts/account.ts';
import type { ClientHead } from '../core/client-request.ts';
import { sharingKey } from '../core/sharing-key.ts';
import { gatewayError } from '../errors.ts';
import type { CallContext } from '../relay-call.ts';
import type { Seat } from '../route-picker.ts';
import { type Connect, RpcClient } from '../rpc-client.ts';
import { SESSION_CODES } from '../transport/failures.ts';
import type { BackendSocket } from '../transport/types.ts';
import type { HandshakeRefusals } from './core/handshake-refusals.ts';
import type { SocketOptions } from './options.ts';

/** The pause before the servicers of a session are tried again. */
const RETRY_MS = 500;
/** Each try is paid, so one connection attempt ends after this many. */
const MAX_TRIES = 12;

/** A WebSocket to the backend of one servicer. */
export interface PaidSocket {
  readonly seat: Seat;
  readonly socket: BackendSocket;
}

export interface DialOptions {
  /** A tunnel's messages are not checked, so it opens at the servicer that has the client's other requests. */
  readonly isTunnel?: boolean;
  /** If true, servicers that have failed are tried again until the service's timeout. */
  readonly keepsTrying?: boolean;
  /** Used only if no other servicer is as good. */
  readonly avoided?: Seat | undefined;
  /** Collects the backends' refusals, and can end the tries early. */
  readonly refusals?: HandshakeRefusals;
}

/** Opens backend WebSockets, and makes the calls that go with them, as one client's handshake says. */
export class BackendDialer {
  readonly #options: SocketOptions;
  readonly #account: Account;
  readonly #head: ClientHead;
  readonly #signal: AbortSignal;

  /** @param signal aborts when the client disconnects or its key is revoked */
  constructor(options: SocketOptions, account: Account, head: ClientHead, signal: AbortSignal) {
    this.#options = options;
    this.#account = account;
    this.#head = head;
    this.#signal = signal;
  }

  withSignal(signal: AbortSignal): BackendDialer {
    return new BackendDialer(this.#options, this.#account, this.#head, signal);
  }

  /** Equal subscriptions share a feed if this is equal. Undefined if they must not. */
  get sharingScope(): string | undefined {
    const { service, servicer, key = '', headers } = this.#head;
    if (servicer !== undefined || !this.#options.settings.service(service).coalesce) return undefined;
    return JSON.stringify([this.#application, key, service, sharingKey(headers)]);
  }

  /** False if the client chose the servicer. Such a client must not steer the traffic of others. */
  get isTracked(): boolean {
    return this.#head.servicer === undefined;
  }

  get checkIntervalMs(): number {
    return this.#options.settings.service(this.#head.service).subscription_check_ms;
  }

  /** Ordinary relays, if possible to this servicer. A backend's WebSocket may serve nothing but subscriptions. */
  connect({ address }: Seat): Connect {
    return (avoided) => this.#connect({ preferred: address, avoided });
  }

  /** Relays to another owner, if a good one has the latest block. */
  connectElsewhere({ owner }: Seat, preferred?: string): Connect {
    return (avoided) => this.#connect({ preferred, avoided: [owner, ...avoided] });
  }

  /** The timeout for one call on a socket. */
  get callTimeoutMs(): number {
    return this.#options.settings.service(this.#head.service).try_timeout_ms;
  }

  /**
   * Tries the servicers of the session until a socket is open and `prepare` has succeeded with it.
   * @throws GATEWAY_NO_SESSION, GATEWAY_NO_ANSWER, GATEWAY_BUDGET_SPENT, GATEWAY_CANCELLED
   */
  async dial<T>(prepare: (backend: PaidSocket) => Promise<T>, options: DialOptions = {}): Promise<T> {
    const { settings, clock } = this.#options;
    const { service } = this.#head;
    const { keepsTrying = false, refusals } = options;
    const signal = this.#signal;
    const untilMs = clock.monotonicMs() + settings.service(service).timeout_ms;
    const failed = new Set<string>();
    let reason = 'no servicer is available';
    let rounds = 0;
    const isOver = (): boolean => clock.monotonicMs() >= untilMs || signal.aborted || refusals?.isConclusive === true;
    for (let tries = 0; tries < MAX_TRIES && !isOver();) {
      const seat = this.#pick(await this.#findSeats(untilMs), failed, options);
      if (seat === undefined) {
        if (!keepsTrying && !SESSION_CODES.has(reason)) break;
        failed.clear();
        await sleep(clock, Math.max(0, exponentialDelayMs(rounds++, RETRY_MS, untilMs - clock.monotonicMs())));
        continue;
      }
      try {
        return await this.#try(seat, prepare, untilMs, refusals);
      } catch (error) {
        reason = await this.#failTry(seat, error);
      }
      // A servicer without WebSockets is skipped at no cost.
      if (reason !== 'RELAY_STREAMS_UNSUPPORTED') tries++;
      failed.add(seat.address);
    }
    if (signal.aborted) throw gatewayError('GATEWAY_CANCELLED');
    throw gatewayError('GATEWAY_NO_ANSWER', `No WebSocket to a backend could be opened. Last failure: ${reason}.`);
  }

  /** False once the current session or the service's lists exclude the servicer. True while that is unknown. */
  async isSeated({ address }: Seat): Promise<boolean> {
    const seats = await this.#options.picker.seats(this.#application, this.#head.service).catch(() => undefined);
    return seats?.some((seat) => seat.address === address) ?? true;
  }

  /** True if the servicer's backend is behind or claims blocks that do not exist, and the client has not chosen it. */
  isBehind({ reputation, view }: Seat): boolean {
    return this.isTracked && (reputation.isBehind || view.isAhead);
  }

  isForeign({ view }: Seat): boolean {
    return this.isTracked && view.isForeign;
  }

  /** The client chooses the path, and a backend may serve HTTP only, so a failed WebSocket does not lower the score. */
  async reportFailure(seat: Seat, reason: string, cause?: string): Promise<void> {
    if (SESSION_CODES.has(reason)) await this.#options.picker.reportFailure(seat, reason);
    else if (reason !== 'RELAY_CANCELLED') this.#options.picker.reportSocketFailure(seat, reason, cause);
  }

  get #application(): string {
    return this.#account.client.application;
  }

  #connect(choice: Pick<CallContext, 'preferred' | 'avoided'>): RpcClient {
    const { service, servicer } = this.#head;
    const payment = { account: this.#account, application: this.#application, service, servicer };
    const context = { ...payment, ...choice, signal: this.#signal, isClientsChoice: !this.isTracked, skipsCache: true };
    return new RpcClient(this.#options.handler, context);
  }

  #pick(seats: readonly Seat[], failed: ReadonlySet<string>, { avoided, isTunnel }: DialOptions): Seat | undefined {
    const { picker, clock } = this.#options;
    const { servicer, clientId } = this.#head;
    const candidates = seats.filter(
      (seat) => !failed.has(seat.address) && (servicer ?? seat.address) === seat.address && !this.isForeign(seat),
    );
    if (isTunnel && this.isTracked) return picker.pickFor(clientId, seats, candidates);
    const handicap = ({ address, view }: Seat): number =>
      address === avoided?.address ? 2 : Number(clock.monotonicMs() < view.laggingUntilMs);
    return picker.pick(candidates, { handicap });
  }

  async #findSeats(untilMs: number): Promise<readonly Seat[]> {
    const { picker, probes } = this.#options;
    const seats = await picker.seats(this.#application, this.#head.service, { untilMs, signal: this.#signal });
    if (this.isTracked) probes.noteTraffic(seats);
    return seats;
  }

  /** Reports the failure, and returns its code. @throws GATEWAY_BUDGET_SPENT */
  async #failTry(seat: Seat, error: unknown): Promise<string> {
    const { code, data } = toErrorRecord(error);
    if (code === 'GATEWAY_BUDGET_SPENT') throw gatewayError(code);
    await this.reportFailure(seat, code, typeof data.cause === 'string' ? data.cause : undefined);
    return code;
  }

  async #try<T>(
    seat: Seat,
    prepare: (backend: PaidSocket) => Promise<T>,
    untilMs: number,
    refusals: HandshakeRefusals | undefined,
  ): Promise<T> {
    const { sender, probes, clock } = this.#options;
    if (this.isTracked && !(await probes.verifyChain(seat)))
      throw new CodedError('BACKEND_WRONG_CHAIN', "The backend has not shown the service's chain ID.");
    const timeoutMs = Math.max(1, Math.floor(Math.min(this.callTimeoutMs, untilMs - clock.monotonicMs())));
    const outcome = await sender.openSocket(seat.route, this.#head, {
      timeoutMs,
      signal: this.#signal,
      payer: this.#account,
    });
    if ('reason' in outcome) {
      if (outcome.refusal !== undefined) refusals?.add(seat.owner, outcome.refusal);
      throw new CodedError(outcome.reason, 'The WebSocket could not be opened.', { cause: outcome.cause });
    }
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
