import type { Connection } from '@libp2p/interface';
import { MAX_SYNC_RESPONSE_BYTES } from '#chain/sync/sync.ts';
import type { Clock } from '#runtime/clock.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { FramedStream } from '#runtime/io/libp2p/framed-stream.ts';
import { FRAME_SYNC } from '../../core/frame-kinds.ts';
import { decodeSyncReply } from '../../core/sync-response.ts';
import type { P2pMetrics } from '../metrics.ts';

export const SYNC_PROTOCOL = '/potoroo/sync/1.0.0';
/** Requests in flight, in total and per peer. More fail as busy. */
export const MAX_REQUESTS = 8;
const MAX_PER_PEER = 4;

/** A response that grows by this much per timeout period is awaited, up to the total time below. */
export const MIN_PROGRESS_BYTES = 64 * 1024;
export const LONGEST_ANSWER_MS = 60_000;

export interface SyncClientOptions {
  readonly clock: Clock;
  readonly metrics: P2pMetrics;
  /** The peer's response violated the protocol. */
  offence(peerId: string, error: unknown): void;
}

/** Requests blocks, headers and snapshots from peers. */
export class SyncClient {
  readonly #options: SyncClientOptions;
  readonly #inFlight = new Map<string, number>();
  #total = 0;

  constructor(options: SyncClientOptions) {
    this.#options = options;
  }

  /** @throws PEER_UNREACHABLE, PEER_PROTOCOL, DEADLINE_EXCEEDED */
  async request(connection: Connection, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const { metrics } = this.#options;
    const peerId = connection.remotePeer.toString();
    const ofPeer = this.#inFlight.get(peerId) ?? 0;
    if (ofPeer >= MAX_PER_PEER || this.#total >= MAX_REQUESTS) {
      throw new CodedError('PEER_UNREACHABLE', 'too many sync requests in flight; retry when one completes', {
        busy: true,
      });
    }
    this.#inFlight.set(peerId, ofPeer + 1);
    this.#total++;
    try {
      const response = await this.#exchange(connection, request, timeoutMs);
      metrics.sync.inc({ side: 'made', outcome: 'ok' });
      metrics.moved('sync', 'in', response.length, 1);
      return response;
    } catch (error) {
      metrics.sync.inc({ side: 'made', outcome: toErrorRecord(error).code.toLowerCase() });
      if (hasCode(error, 'PEER_PROTOCOL')) this.#options.offence(peerId, error);
      throw error;
    } finally {
      this.#total--;
      this.#release(peerId);
    }
  }

  #release(peerId: string): void {
    const left = (this.#inFlight.get(peerId) ?? 1) - 1;
    if (left === 0) this.#inFlight.delete(peerId);
    else this.#inFlight.set(peerId, left);
  }

  async #exchange(connection: Connection, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const opening = AbortSignal.timeout(timeoutMs);
    const late = new CodedError('DEADLINE_EXCEEDED', `the peer did not respond within ${timeoutMs} ms`, {
      patience_ms: timeoutMs,
    });
    const stream = await connection.newStream(SYNC_PROTOCOL, { signal: opening }).catch((error: Error) => {
      throw opening.aborted ? late : unreachable(error.message);
    });
    const { clock } = this.#options;
    const endMs = clock.monotonicMs() + LONGEST_ANSWER_MS;
    let cancel = (): void => undefined;
    const answer = await new Promise<Uint8Array>((resolve, reject) => {
      let sent = false;
      const framed: FramedStream = new FramedStream(stream, MAX_SYNC_RESPONSE_BYTES + 1, clock, {
        frame: ({ kind, payload }) => {
          if (kind === FRAME_SYNC) resolve(payload);
          else reject(new CodedError('PEER_PROTOCOL', 'the peer responded with an unexpected frame type'));
        },
        writable: () => {
          if (sent) framed.finish(LONGEST_ANSWER_MS);
        },
        broken: (_offence, error) => {
          const reason = (error as Error | undefined)?.message;
          reject(new CodedError('PEER_PROTOCOL', `the response is not a valid frame: ${reason}`));
        },
        closed: () => reject(unreachable('the peer closed the stream')),
      });
      const watch = (received: number): void => {
        cancel = clock.after(timeoutMs, () => {
          if (framed.received - received >= MIN_PROGRESS_BYTES && clock.monotonicMs() < endMs) {
            watch(framed.received);
            return;
          }
          reject(late);
          framed.abort('deadline');
        });
      };
      watch(0);
      framed.write(encodeFrame(FRAME_SYNC, request));
      sent = true;
      this.#options.metrics.moved('sync', 'out', request.length, 1);
    }).finally(() => {
      cancel();
      if (stream.status === 'open' && stream.remoteWriteStatus !== 'closed') stream.abort(new Error('answered'));
    });
    return decodeSyncReply(request, answer);
  }
}

function unreachable(reason: string): CodedError {
  return new CodedError('PEER_UNREACHABLE', `no response from the peer: ${reason}; try another peer`, { reason });
}
