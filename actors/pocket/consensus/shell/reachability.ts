import { isQuorumOf, type ValidatorSet } from '#chain/consensus/validators.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Clock } from '#runtime/clock.ts';

/** A live validator votes at every height, and broadcasts at least every 5 s while the block is overdue. */
const SILENT_HEIGHTS = 3n;
const SILENT_NS = 10_000_000_000n;

/** Tracks which validators are reachable, either directly or through forwarded messages. */
export class Reachability {
  /** The addresses of the peers with a two-way connection. */
  connected: readonly Uint8Array[] = [];
  readonly #clock: Pick<Clock, 'monotonicNs'>;
  readonly #silentNs: bigint;
  /** When the last forwarded message arrived, by author. */
  readonly #receivedNs = new Map<string, bigint>();
  /** When this node was last seen outside the validator set. */
  #followedNs: bigint | null = null;

  constructor(clock: Pick<Clock, 'monotonicNs'>, blockIntervalMs: number) {
    this.#clock = clock;
    const heightsNs = SILENT_HEIGHTS * BigInt(blockIntervalMs) * 1_000_000n;
    this.#silentNs = heightsNs > SILENT_NS ? heightsNs : SILENT_NS;
  }

  /** Records a verified message that another peer forwarded. */
  onForwardedMessage(author: Uint8Array): void {
    this.#receivedNs.set(toHex(author), this.#clock.monotonicNs());
  }

  /**
   * Records the signers of a block that was just decided. Their messages go to the leader, so this is the only sign of
   * life of those that are not connected to this node.
   */
  onDecided(signers: readonly { readonly address: Uint8Array }[]): void {
    const connected = new Set(this.connected.map(toHex));
    for (const { address } of signers) if (!connected.has(toHex(address))) this.onForwardedMessage(address);
  }

  /**
   * Records that this node is a full node. Validators do not dial it, so they get a grace period when it joins them.
   */
  markFullNode(): void {
    this.#followedNs = this.#clock.monotonicNs();
  }

  /** True if a quorum is reachable. Peers outside the validator set do not count. */
  hasQuorum(validators: ValidatorSet, self: Uint8Array): boolean {
    const sinceNs = this.#clock.monotonicNs() - this.#silentNs;
    if (this.#followedNs !== null && this.#followedNs >= sinceNs) return true;
    for (const [author, atNs] of this.#receivedNs) if (atNs < sinceNs) this.#receivedNs.delete(author);
    const here = [self, ...this.connected, ...[...this.#receivedNs.keys()].map(fromHex)];
    return isQuorumOf(
      validators,
      here.map((address) => ({ address })),
    );
  }
}
