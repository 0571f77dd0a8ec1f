import { MESSAGE_PROPOSE, STEP_COMMIT, STEP_PREPARE } from '../../../actors/pocket/chain/consensus/consensus.ts';
import type { SimulatedMessage, SimulatedNode } from '../node/node.ts';
import type { RandomSource } from '../world/random-source.ts';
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
  readonly #chance: RandomSource;
  readonly #coalition: Coalition;
  /** The height kept open, and since when. */
  #open: { readonly height: bigint; readonly sinceMs: number } | null = null;
  /** The last height considered. Each is attacked at most once. */
  #seen = 0n;

  constructor(world: World, chance: RandomSource, coalition: Coalition) {
    this.#world = world;
    this.#chance = chance;
    this.#coalition = coalition;
  }

  /** Returns the messages that get through. */
  overhear(from: SimulatedNode, letters: readonly SimulatedMessage[]): readonly SimulatedMessage[] {
    const message = letters[0]?.message;
    if (!message || message.type !== MESSAGE_PROPOSE || message.step < STEP_PREPARE) return letters;
    const isMember = this.#coalition.has(from.options.address);
    if (this.#open) {
      const over = message.height > this.#open.height || this.#world.nowMs > this.#open.sinceMs + LONGEST_MS;
      if (!over && !isMember) return [];
      this.#open = null;
      this.#world.network.heal();
      return letters;
    }
    if (isMember || message.step !== STEP_COMMIT || message.height <= this.#seen) return letters;
    if (!this.#coalition.isReady(message.height, message.round)) return letters;
    this.#seen = message.height;
    this.count++;
    this.#open = { height: message.height, sinceMs: this.#world.nowMs };
    this.#world.after(FLIGHT_MS, () => this.#open && this.#world.isolate(from));
    return this.#chance.sample(letters, this.#chance.between(1, letters.length + 1));
  }

  end() {
    this.#open = null;
    this.#seen = 2n ** 64n;
  }
}
