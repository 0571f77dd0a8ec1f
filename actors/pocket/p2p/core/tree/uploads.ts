import type { BroadcastRecord } from '../../protocol.ts';
import type { Body } from './frames.ts';
import type { TreeHost } from './host.ts';

/**
 * Sends copies of one body, one at a time and at most one per peer. Sent side by side, every copy would arrive as late
 * as the last. The next copy starts when the stream has taken the previous one, or has made no progress for a step.
 */
export class Uploads {
  readonly #host: TreeHost;
  readonly #body: Body;
  readonly #stepMs: number;
  readonly #record: BroadcastRecord;
  readonly #onIdle: () => void;
  /** In sending order. */
  readonly #waiting = new Set<string>();
  readonly #served = new Set<string>();
  /** The copy that the others wait for. */
  #current: { cancelStall: () => void } | undefined;
  #isParallel = false;

  /** @param onIdle called whenever the last waiting copy has left */
  constructor(host: TreeHost, body: Body, stepMs: number, record: BroadcastRecord, onIdle = (): void => undefined) {
    this.#host = host;
    this.#body = body;
    this.#stepMs = stepMs;
    this.#record = record;
    this.#onIdle = onIdle;
  }

  add(peers: Iterable<string>): void {
    for (const peer of peers) if (!this.#served.has(peer)) this.#waiting.add(peer);
    if (this.#current === undefined) this.#startNext();
  }

  /** The peer has the body, so its copy is dropped if it is still waiting. */
  skip(peer: string): void {
    this.#waiting.delete(peer);
  }

  /** The peer may have lost its copy, and can get another. */
  allowAgain(peer: string): void {
    this.#served.delete(peer);
  }

  /** From now on no copy waits for another, so a peer that reads slowly delays only itself. */
  sendInParallel(): void {
    this.#isParallel = true;
    this.#startNext();
  }

  stop(): void {
    this.#waiting.clear();
    this.#release();
  }

  #startNext(): void {
    this.#release();
    for (const peer of this.#waiting) {
      this.#waiting.delete(peer);
      if (this.#send(peer) && !this.#isParallel) return;
    }
    this.#release();
    this.#onIdle();
  }

  #send(peer: string): boolean {
    const copy = { cancelStall: (): void => undefined };
    const onProgress = (isDone: boolean): void => {
      if (this.#current !== copy) return;
      if (isDone) {
        this.#startNext();
        return;
      }
      copy.cancelStall();
      copy.cancelStall = this.#host.clock.after(this.#stepMs, () => this.#startNext());
    };
    if (!this.#host.sendBody(peer, this.#body, onProgress)) return false;
    this.#served.add(peer);
    this.#record.copiesSent++;
    this.#host.count('copy_sent');
    this.#release();
    this.#current = copy;
    onProgress(false);
    return true;
  }

  #release(): void {
    this.#current?.cancelStall();
    this.#current = undefined;
  }
}
