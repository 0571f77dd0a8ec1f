import type { Clock } from '../../../runtime/clock.ts';
import { isQuorumOf, type ValidatorSet } from '../chain/consensus/validators.ts';
import { fromHex, toHex } from '../chain/encoding/hex.ts';

/** A live validator sends at least one message per height, and two per second while the height is undecided. */
const SILENT_HEIGHTS = 3n;
const SILENT_ns = 10_000_000_000n;

/** Tracks which validators are reachable, either directly or through forwarded messages. */
export class Reachability {
  /** The addresses of the peers with a two-way connection. */
  connected: readonly Uint8Array[] = [];
  readonly #clock: Clock;
  readonly #silent_ns: bigint;
  /** When the last forwarded message arrived, by author. */
  readonly #heard_ns = new Map<string, bigint>();
  /** When this node was last seen outside the validator set. */
  #followed_ns: bigint | null = null;

  constructor(clock: Clock, blockInterval_ms: number) {
    this.#clock = clock;
    const heights_ns = SILENT_HEIGHTS * BigInt(blockInterval_ms) * 1_000_000n;
    this.#silent_ns = heights_ns > SILENT_ns ? heights_ns : SILENT_ns;
  }

  /** Records a verified message that another peer forwarded. */
  onForwardedMessage(author: Uint8Array): void {
    this.#heard_ns.set(toHex(author), this.#clock.monotonic_ns());
  }

  /**
   * Records that this node is a full node. Validators do not dial it, so they get a grace period when it joins them.
   */
  markFullNode(): void {
    this.#followed_ns = this.#clock.monotonic_ns();
  }

  /** True if a quorum is reachable. Peers outside the validator set do not count. */
  hasQuorum(validators: ValidatorSet, self: Uint8Array): boolean {
    const since_ns = this.#clock.monotonic_ns() - this.#silent_ns;
    if (this.#followed_ns !== null && this.#followed_ns >= since_ns) return true;
    for (const [author, at_ns] of this.#heard_ns) if (at_ns < since_ns) this.#heard_ns.delete(author);
    const here = [self, ...this.connected, ...[...this.#heard_ns.keys()].map(fromHex)];
    return isQuorumOf(
      validators,
      here.map((address) => ({ address })),
    );
  }
}
