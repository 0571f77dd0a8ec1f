import '../../../../../runtime/libp2p/promise-with-resolvers.ts';
import type { Stream } from '@libp2p/interface';
import type { Logger } from 'pino';
import type { Peer } from '../../../../../runtime/actor/actor.ts';
import type { Clock } from '../../../../../runtime/clock.ts';
import { toErrorRecord } from '../../../../../runtime/errors.ts';
import { encodeFrame, type Frame } from '../../../../../runtime/libp2p/frame.ts';
import { FramedStream } from '../../../../../runtime/libp2p/framed-stream.ts';
import { RateLimiter } from '../../../../../runtime/rate-limiter.ts';
import {
  decodeSyncRequest,
  encodeSyncResponse,
  MAX_SYNC_SNAPSHOTS,
  type SyncMetadata,
  type SyncRequest,
} from '../../../chain/blocks/sync.ts';
import type { CheckpointerProtocol } from '../../../checkpointer/protocol.ts';
import type { PersistenceProtocol } from '../../../persistence/protocol.ts';
import { FRAME_SYNC } from '../../core/frame-kinds.ts';
import type { Violation } from '../../core/score.ts';
import { encodeSyncReply, MAX_REQUEST_BYTES, MAX_SERVED_BLOCKS, MAX_SERVED_BYTES } from '../../core/sync-response.ts';
import type { P2pMetrics } from '../metrics.ts';

/** A syncing peer requests 64 blocks at a time and cannot execute them faster than this. */
const RATE = { perSecond: 100, burst: 200 };
/** Concurrent requests, per peer and in total. Each may hold 4 MB and a database connection. */
const MAX_PER_PEER = 4;
const MAX_IN_WORK = 8;
/** Of the total, the slots for all non-validators together. A per-peer limit is not enough, because keys are free. */
const MAX_OF_OTHERS = 4;
/** Time for the request to arrive. It is sent as the stream opens. */
const REQUEST_MS = 5_000;
/** Time for the database read, and then for each MIN_PROGRESS_BYTES of the response. */
const DEADLINE_MS = 15_000;
const MIN_PROGRESS_BYTES = 64 * 1024;

export interface SyncServerOptions {
  readonly persistence: Peer<PersistenceProtocol>;
  readonly checkpointer: Peer<CheckpointerProtocol>;
  readonly clock: Clock;
  readonly log: Logger;
  readonly metrics: P2pMetrics;
  readonly maxPeers: number;
  offence(peerId: string, offence: Violation, error?: unknown): void;
}

/** Serves blocks, headers, snapshots and checkpoint votes to peers. */
export class SyncServer {
  readonly #options: SyncServerOptions;
  readonly #rates: RateLimiter;
  readonly #inWork = new Map<string, number>();
  #total = 0;
  #ofOthers = 0;

  constructor(options: SyncServerOptions) {
    this.#options = options;
    this.#rates = new RateLimiter(RATE, options.maxPeers);
  }

  /** Serves the single request of a stream. */
  serve(stream: Stream, peerId: string, isValidator: boolean): void {
    if (stream.status !== 'open') return;
    const refusal = this.#enter(peerId, isValidator);
    if (refusal !== undefined) {
      stream.abort(new Error(refusal));
      return;
    }
    const { clock, offence } = this.#options;
    let asked = false;
    let answered = false;
    let reading: Promise<void> | undefined;
    const giveUp = (isTheirFault: boolean) => {
      if (isTheirFault) offence(peerId, 'sync_idle');
      framed.abort('deadline');
    };
    let sent = 0;
    const watch = (): void => {
      cancel = clock.after(DEADLINE_MS, () => {
        if (framed.sent - sent < MIN_PROGRESS_BYTES) {
          giveUp(answered);
          return;
        }
        sent = framed.sent;
        watch();
      });
    };
    let cancel = clock.after(REQUEST_MS, () => giveUp(true));
    const framed: FramedStream = new FramedStream(stream, MAX_REQUEST_BYTES, clock, {
      frame: (frame) => {
        if (asked) {
          framed.abort('second request');
          return;
        }
        asked = true;
        cancel();
        watch();
        reading = this.#answer(frame, peerId).then((answer) => {
          if (answer === undefined) {
            framed.abort('malformed request');
            return;
          }
          answered = true;
          framed.write(encodeFrame(FRAME_SYNC, answer));
        });
      },
      writable: () => {
        if (answered) framed.finish(2 * DEADLINE_MS);
      },
      broken: (what, error) => offence(peerId, what, error),
      // A peer half-closes after its request. Without a request there is nothing to wait for.
      closed: () => {
        if (!asked) framed.abort('no request');
      },
    });
    stream.addEventListener('close', () => {
      cancel();
      // A reset does not cancel the database read, so the slot stays taken until the read ends.
      const leave = (): void => this.#leave(peerId, isValidator);
      if (reading === undefined || answered) leave();
      else void reading.then(leave);
    });
  }

  /** Returns undefined for a malformed request. */
  async #answer(frame: Frame, peerId: string): Promise<Uint8Array | undefined> {
    const { clock, metrics, log } = this.#options;
    const request = this.#decode(frame, peerId);
    if (request === undefined) return undefined;
    if (!this.#rates.take(peerId, 1, clock.now())) {
      this.#options.offence(peerId, 'sync_rate');
      metrics.sync.inc({ side: 'served', outcome: 'busy' });
      return encodeSyncReply(undefined);
    }
    metrics.moved('sync', 'in', frame.payload.length, 1);
    let response: Uint8Array | undefined;
    try {
      response = await this.#read(request);
    } catch (error) {
      log.warn({ ...toErrorRecord(error), peerId }, 'could not serve a sync request');
    }
    metrics.sync.inc({ side: 'served', outcome: response === undefined ? 'failed' : 'ok' });
    metrics.moved('sync', 'out', response?.length ?? 0, 1);
    return encodeSyncReply(response);
  }

  #decode({ kind, payload }: Frame, peerId: string): SyncRequest | undefined {
    try {
      if (kind === FRAME_SYNC) return decodeSyncRequest(payload);
      this.#options.offence(peerId, 'sync_malformed');
    } catch (error) {
      this.#options.offence(peerId, 'sync_malformed', error);
    }
    return undefined;
  }

  async #read(request: SyncRequest): Promise<Uint8Array> {
    const { persistence } = this.#options;
    switch (request.kind) {
      case 'block': {
        const { block } = await persistence.ask('block', { blockHash: request.blockHash });
        return encodeSyncResponse({ kind: 'block', block });
      }
      case 'blocks': {
        const count = Math.min(request.count, MAX_SERVED_BLOCKS);
        const { blocks } = await persistence.ask('blocks', { from: request.from, count, maxBytes: MAX_SERVED_BYTES });
        return encodeSyncResponse({ kind: 'blocks', blocks });
      }
      case 'metadata':
        return encodeSyncResponse({ kind: 'metadata', metadata: await this.#metadata() });
      case 'headers': {
        const count = Math.min(request.count, MAX_SERVED_BLOCKS);
        const { headers } = await persistence.ask('headers', { from: request.from, count });
        return encodeSyncResponse({ kind: 'headers', headers });
      }
      case 'manifest': {
        const { manifest } = await persistence.ask('manifest', { height: request.height });
        return encodeSyncResponse({ kind: 'manifest', manifest });
      }
      case 'chunk': {
        const { height, index } = request;
        const { chunk } = await persistence.ask('chunk', { height, index });
        return encodeSyncResponse({ kind: 'chunk', chunk });
      }
      case 'checkpoint': {
        // The request fails while the feature `ibc` is off, and then there are no votes.
        const reply = await this.#options.checkpointer.ask('votes', { height: request.height }).catch(() => null);
        return encodeSyncResponse({ kind: 'checkpoint', votes: reply?.votes ?? [] });
      }
    }
  }

  async #metadata(): Promise<SyncMetadata> {
    const { persistence } = this.#options;
    const { heights, earliest } = await persistence.ask('snapshots', {});
    // Read the tip after the snapshots, so that it is not older than they are.
    const { height, blockHash } = await persistence.ask('tip', {});
    const snapshots = heights.slice(-MAX_SYNC_SNAPSHOTS);
    return { minHeight: earliest, maxHeight: height, tipHash: blockHash, snapshots };
  }

  /** Takes a slot, or returns why none is free. */
  #enter(peerId: string, isValidator: boolean): string | undefined {
    const ofPeer = this.#inWork.get(peerId) ?? 0;
    if (ofPeer >= MAX_PER_PEER) {
      this.#options.offence(peerId, 'too_many_streams');
      return 'too many requests from this peer';
    }
    if (this.#total >= MAX_IN_WORK || (!isValidator && this.#ofOthers >= MAX_OF_OTHERS)) {
      this.#options.metrics.sync.inc({ side: 'served', outcome: 'busy' });
      return 'too many requests in flight';
    }
    this.#inWork.set(peerId, ofPeer + 1);
    this.#total++;
    if (!isValidator) this.#ofOthers++;
    return undefined;
  }

  #leave(peerId: string, isValidator: boolean): void {
    const left = (this.#inWork.get(peerId) ?? 1) - 1;
    if (left === 0) this.#inWork.delete(peerId);
    else this.#inWork.set(peerId, left);
    this.#total--;
    if (!isValidator) this.#ofOthers--;
  }
}
