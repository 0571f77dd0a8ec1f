import { HEIGHT_HEADER, NETWORK_HEADER } from '../../api/routes/route.ts';
import type { SharedTip } from '../../chain/blocks/shared-tip.ts';

/** The response headers that name the node's network and height. They need no SQL. */
export class NodePosition {
  readonly #tip: SharedTip;
  readonly #networkId: string;
  /** Invariant: never above the stored chain. It stands in while persistence hides the tip. */
  #height: bigint | null = null;

  constructor(networkId: string, tip: SharedTip) {
    this.#networkId = networkId;
    this.#tip = tip;
  }

  /** Call it before the request is served, so that the response reflects at least this height. */
  headers(): Record<string, string> {
    this.#height = this.#tip.height ?? this.#height;
    if (this.#height === null) return { [NETWORK_HEADER]: this.#networkId };
    return { [NETWORK_HEADER]: this.#networkId, [HEIGHT_HEADER]: String(this.#height) };
  }

  onCommit(height: bigint): void {
    if (this.#height === null || height > this.#height) this.#height = height;
  }

  /** Forgets the height, because the database may now hold a shorter chain. */
  clear(): void {
    this.#height = null;
  }
}
