import type { Body } from './frames.ts';
import type { TreeHost } from './host.ts';

/** An announcement takes one hop, so a frame that overtook it does not wait long. */
const WAIT_MS = 2_000;
const MAX_BODIES = 4;
/** As many as a leader's messages in one view. */
const MAX_HAVES_PER_PEER = 4;

/** Holds bodies and HAVEs that arrive before their announcement: one body per peer and four in all. */
export class EarlyFrames {
  readonly #host: TreeHost;
  readonly #bodies = new Map<string, { body: Body; cancelExpiry: () => void }>();
  readonly #haves = new Map<string, { id: string; atMs: number }[]>();

  constructor(host: TreeHost) {
    this.#host = host;
  }

  addBody(from: string, body: Body): void {
    this.#dropBody(from);
    if (this.#bodies.size >= MAX_BODIES) this.#dropBody(this.#bodies.keys().next().value!);
    this.#bodies.set(from, { body, cancelExpiry: this.#host.clock.after(WAIT_MS, () => this.#dropBody(from)) });
  }

  addHave(from: string, id: string): void {
    const haves = [...(this.#haves.get(from) ?? []), { id, atMs: this.#host.clock.monotonicMs() }];
    this.#haves.set(from, haves.slice(-MAX_HAVES_PER_PEER));
  }

  /** Removes and returns the bodies with this id, each with its sender. */
  takeBodies(id: string): [string, Body][] {
    const taken: [string, Body][] = [];
    for (const [from, { body, cancelExpiry }] of this.#bodies) {
      if (body.id !== id) continue;
      cancelExpiry();
      this.#bodies.delete(from);
      taken.push([from, body]);
    }
    return taken;
  }

  hasSentHave(peer: string, id: string): boolean {
    const sinceMs = this.#host.clock.monotonicMs() - WAIT_MS;
    return this.#haves.get(peer)?.some((have) => have.id === id && have.atMs >= sinceMs) ?? false;
  }

  /** Forgets the peers whose last HAVE has expired. */
  prune(): void {
    const sinceMs = this.#host.clock.monotonicMs() - WAIT_MS;
    for (const [peer, haves] of this.#haves) if (haves.at(-1)!.atMs < sinceMs) this.#haves.delete(peer);
  }

  stop(): void {
    for (const from of this.#bodies.keys()) this.#dropBody(from);
  }

  #dropBody(from: string): void {
    this.#bodies.get(from)?.cancelExpiry();
    if (this.#bodies.delete(from)) this.#host.count('unannounced');
  }
}
