/** Draws the calls among which a disturbance occurs. */
import type { Command } from './commands.ts';
import type { Dice } from './plan.ts';

/** Few enough that methods often call each other in a cycle. */
const KEYS = 12;
/** More than the calls of one key that are sent ahead. */
const FLOOD = 80;

const ACTIONS: readonly Command['action'][] = [
  ...Array(12).fill('append'),
  ...['read', 'read', 'throw', 'throw', 'keep a function', 'return a function'],
];

export class Traffic {
  readonly #dice: Dice;
  readonly #prefix: string;
  #count = 0;

  constructor(dice: Dice, prefix: string) {
    this.#dice = dice;
    this.#prefix = prefix;
  }

  plain(given: Partial<Command> = {}): Command {
    return { id: `${this.#prefix}.${this.#count++}`, key: `k${this.#dice.below(KEYS)}`, action: 'append', ...given };
  }

  burst(): Command[] {
    const dice = this.#dice;
    const { key } = this.plain();
    const flood = Array.from({ length: dice.oneIn(5) ? FLOOD : 0 }, () => ({ ...this.#any(0), key }));
    return [...flood, ...Array.from({ length: 10 + dice.below(20) }, () => this.#any(2))];
  }

  #any(depth: number): Command {
    const dice = this.#dice;
    const length = depth > 0 && dice.oneIn(4) ? 1 + dice.below(3) : 0;
    return this.plain({
      action: ACTIONS[dice.below(ACTIONS.length)]!,
      waitMs: dice.oneIn(4) ? dice.below(8) : undefined,
      calls: Array.from({ length }, () => this.#any(depth - 1)),
      isRelayed: dice.oneIn(8),
      isLarge: dice.oneIn(20),
      abortMs: dice.oneIn(6) ? dice.below(4) : undefined,
    });
  }
}
