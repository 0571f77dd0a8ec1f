import { MESSAGE_PROPOSE, STEP_COMMIT, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { SimulatedMessage, SimulatedNode } from '../node/node.ts';
import type { World } from '../world/world.ts';
import type { Coalition } from './coalition.ts';

/** The longest time that a height is kept open for a Byzantine leader, in virtual time. */
const LONGEST_MS = 12_000;
/** The longest delay of a message without faults. */
const FLIGHT_MS = 30;

/**
 * A network that helps the Byzantine validators, by keeping a block locked but undecided. The leader's COMMIT reaches
 * only some validators, and later honest leaders are cut off until a Byzantine one proposes. A wrong lock rule shows at
 * that point.
 */
export class LockAttack {
  /** The number of attacks so far. */
  count = 0;
  readonly #world: World;
  readonly #random: RandomSource;
  readonly #coalition: Coalition;
  /** The height kept open, and since when. */
  #open: { readonly height: bigint; readonly sinceMs: number } | null = null;
  /** The last height considered. Each is attacked at most once. */
  #seen = 0n;

  constructor(world: World, random: RandomSource, coalition: Coalition) {
    this.#world = world;
    this.#random = random;
    this.#coalition = coalition;
  }

  /** Returns the messages that get through. */
  filterSent(from: SimulatedNode, outbound: readonly SimulatedMessage[]): readonly SimulatedMessage[] {
    const message = outbound[0]?.message;
    if (!message || message.type !== MESSAGE_PROPOSE || message.step < STEP_PREPARE) return outbound;
    const isMember = this.#coalition.has(from.options.address);
    if (this.#open) {
      const over = message.height > this.#open.height || this.#world.nowMs > this.#open.sinceMs + LONGEST_MS;
      if (!over && !isMember) return [];
      this.#open = null;
      this.#world.network.heal();
      return outbound;
    }
    if (isMember || message.step !== STEP_COMMIT || message.height <= this.#seen) return outbound;
    if (!this.#coalition.isReady(message.height, message.round)) return outbound;
    this.#seen = message.height;
    this.count++;
    this.#open = { height: message.height, sinceMs: this.#world.nowMs };
    this.#world.after(FLIGHT_MS, () => this.#open && this.#world.isolate(from));
    return this.#random.sample(outbound, this.#random.between(1, outbound.length + 1));
  }

  end() {
    this.#open = null;
    this.#seen = 2n ** 64n;
  }
}
