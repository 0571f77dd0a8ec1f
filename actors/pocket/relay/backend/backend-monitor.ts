import type { Logger } from 'pino';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { getBackendAdvice } from '../status/core/backend-advice.ts';
import type { BackendClient } from './backend-client.ts';
import type { BackendConfig } from './config.ts';
import { BackendHealth } from './core/backend-health.ts';
import type { ResponseFilter } from './response-filter.ts';

/** The interval between checks of a backend that is up, and of one that is not. */
const CHECK_MS = 5_000;
const RECHECK_MS = 1_000;
/** Statuses that concern the operator's account or the backend's own upstream, and not the client's request. */
const FAILURE_STATUSES: ReadonlySet<number> = new Set([401, 402, 403, 407, 429, 502, 503, 504]);

export interface BackendMonitorOptions {
  readonly config: BackendConfig;
  readonly client: BackendClient;
  readonly filter: ResponseFilter;
  readonly log: Logger;
  countFailure(cause: string): void;
}

/** Follows a backend's health through its calls and periodic checks, and logs each failure and recovery once. */
export class BackendMonitor {
  readonly health = new BackendHealth();
  readonly #socketHealth = new BackendHealth();
  readonly #options: BackendMonitorOptions;
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;
  /** True if a call has succeeded since the last check, which makes a connection check unnecessary. */
  #hasAnswered = false;
  /** While the configured health check fails, calls that succeed do not make the backend healthy. */
  #isCheckFailing = false;

  constructor(options: BackendMonitorOptions) {
    this.#options = options;
  }

  /** Checks the backend now, and then periodically. */
  async start(): Promise<void> {
    await this.#check();
    if (this.#isStopped) return;
    this.#timer = setTimeout(() => void this.start(), this.health.state === 'up' ? CHECK_MS : RECHECK_MS).unref();
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#timer);
  }

  onResponse(status: number): void {
    if (FAILURE_STATUSES.has(status)) {
      this.onError(statusError(status));
      return;
    }
    this.#hasAnswered = true;
    if (!this.#isCheckFailing && this.health.succeed()) this.#logRecovery();
  }

  onError(error: unknown, isCheck = false): void {
    const { code, message, data } = toErrorRecord(error);
    const isCausedByClient = code === 'HTTP_ABORTED' || isLackOfRoom(code) || (code === 'HTTP_TOO_LARGE' && !isCheck);
    if (this.#isStopped || isCausedByClient) return;
    const { filter, log, countFailure } = this.#options;
    const cause = String(data.cause ?? code);
    countFailure(cause);
    this.#hasAnswered = false;
    const isDown = isCheck || (code === 'HTTP_UNREACHABLE' && cause !== 'QUEUE_TIMEOUT');
    if (!this.health.fail(cause, isDown, performance.now())) return;
    const advice = getBackendAdvice(cause);
    log.warn(
      { cause, reason: filter.logText(message.trim()), advice },
      isDown ? 'backend is down' : 'backend request failed',
    );
  }

  /** Many backends have no WebSocket, so a failed handshake is logged but leaves their state alone. */
  onSocketError(error: unknown): void {
    const { code, message, data } = toErrorRecord(error);
    if (this.#isStopped || code === 'HTTP_ABORTED') return;
    const { filter, log, countFailure } = this.#options;
    const cause = `WEBSOCKET_${data.cause ?? code}`;
    countFailure(cause);
    if (!this.#socketHealth.fail(cause, true, performance.now())) return;
    const advice = 'If the backend serves WebSockets at another URL, set ws_url for this service.';
    log.warn({ cause, reason: filter.logText(message.trim()), advice }, 'cannot open a WebSocket to the backend');
  }

  onSocketRefused(status: number): void {
    const message = `The backend responded with status ${status}.`;
    this.onSocketError(new CodedError('HTTP_UNREACHABLE', message, { cause: 'HANDSHAKE_FAILED' }));
  }

  onSocketOpen(): void {
    if (this.#socketHealth.succeed()) this.#options.log.info('backend WebSocket recovered');
  }

  async #check(): Promise<void> {
    const { client, config } = this.#options;
    try {
      if (config.health_check !== undefined) await this.#request(config.health_check);
      else if (this.#hasAnswered) this.#hasAnswered = false;
      else {
        await client.probe();
        if (this.health.connect(performance.now())) this.#logRecovery();
      }
    } catch (error) {
      this.#isCheckFailing = config.health_check !== undefined;
      this.onError(error, true);
    }
  }

  async #request({ path, body }: NonNullable<BackendConfig['health_check']>): Promise<void> {
    const { client } = this.#options;
    const content =
      body === ''
        ? { method: 'GET', headers: [] }
        : { method: 'POST', headers: [{ name: 'content-type', value: 'application/json' }] };
    const request = client.prepare({ ...content, path, body: Buffer.from(body) });
    const { status } = await client.send(request, { timeoutMs: client.timeoutMs });
    if (status >= 300) throw statusError(status);
    this.#isCheckFailing = false;
    if (this.health.succeed()) this.#logRecovery();
  }

  #logRecovery(): void {
    this.#options.log.info('backend recovered');
  }
}

/** True for the errors that say that this process is full, and nothing about the backend. */
export function isLackOfRoom(code: string): boolean {
  return code === 'RELAY_NO_ROOM' || code === 'HTTP_NO_ROOM';
}

function statusError(status: number): CodedError {
  return new CodedError('HTTP_BROKEN', `The backend responded with status ${status}.`, { cause: `STATUS_${status}` });
}
