import type { ServerResponse } from 'node:http';
import { CodedError } from '../../../../runtime/errors.ts';
import type { RpcConfig } from '../config.ts';
import { Limiter } from '../core/limiter.ts';
import { RPC_ERRORS } from '../errors.ts';
import type { RpcMetrics } from '../metrics.ts';

/** The metrics and limits that every request passes. */
export class RequestGate {
  readonly #metrics: RpcMetrics;
  readonly #requests: Limiter;
  readonly #bodies: Limiter;
  #isStopping = false;

  constructor(config: RpcConfig, metrics: RpcMetrics) {
    this.#metrics = metrics;
    this.#requests = new Limiter(config.max_concurrent_requests, 'rpc.max_concurrent_requests');
    this.#bodies = new Limiter(config.max_buffered_bytes, 'rpc.max_buffered_bytes');
  }

  get isStopping(): boolean {
    return this.#isStopping;
  }

  stop(): void {
    this.#isStopping = true;
  }

  /** Counts a request when it ends. A lasting one is not timed. */
  count(route: string, response: ServerResponse, isLasting = false): void {
    const { requests, duration, inWork } = this.#metrics;
    const done = isLasting ? null : duration.startTimer({ route });
    if (done !== null) inWork.inc();
    // `close` is emitted for both completed and aborted requests.
    response.on('close', () => {
      requests.inc({ route, status: String(response.statusCode) });
      if (done === null) return;
      inWork.dec();
      done();
    });
  }

  /** Reserves a request's share of the limits until it ends. A lasting one has its own. @throws RPC_STOPPING, RPC_BUSY */
  admit(response: ServerResponse, bodyBytes: number | null, isLasting = false): void {
    if (this.#isStopping) throw new CodedError('RPC_STOPPING', RPC_ERRORS.RPC_STOPPING);
    if (isLasting) return;
    response.on('close', this.#requests.acquire());
    if (bodyBytes !== null) response.on('close', this.#bodies.acquire(bodyBytes));
  }
}
