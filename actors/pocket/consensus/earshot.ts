import type { Clock } from '../../../runtime/clock.ts';
import { isQuorumOf, type ValidatorSet } from '../chain/consensus/validators.ts';
import { fromHex, toHex } from '../chain/encoding/hex.ts';

/** Of a validator that is there, something is heard at each height, and twice a second while nothing is decided. */
const SILENT_HEIGHTS = 3n;
const SILENT_ns = 10_000_000_000n;

/** Who hears whom: the peers that are connected, and those whose words others bring. */
export class Earshot {
  /** Addresses of the peers with which messages go both ways. */
  connected: readonly Uint8Array[] = [];
  readonly #clock: Clock;
  readonly #silent_ns: bigint;
  /** When a message of another was brought last, by its author. */
  readonly #heard_ns = new Map<string, bigint>();
  /** When this node was last seen to be no validator. */
  #followed_ns: bigint | null = null;

  constructor(clock: Clock, blockInterval_ms: number) {
    this.#clock = clock;
    const heights_ns = SILENT_HEIGHTS * BigInt(blockInterval_ms) * 1_000_000n;
    this.#silent_ns = heights_ns > SILENT_ns ? heights_ns : SILENT_ns;
  }

  /** A verified message of a validator was brought by another peer. */
  heard(author: Uint8Array): void {
    this.#heard_ns.set(toHex(author), this.#clock.monotonic_ns());
  }

  /** This node only follows, so no validator seeks it. Once it is one of them, they have their time to be heard. */
  follows(): void {
    this.#followed_ns = this.#clock.monotonic_ns();
  }

  /** Are there enough to decide anything? Strangers have no power, so it does not matter who else is connected. */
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
