/** Draws what happens to one file: a series of processes, each with its disturbances and its end. */
import { seededRandom } from '#runtime/random.ts';
import { type Fault, listFaults } from './faults.ts';

export type Disturbance = Fault | 'exit in a method' | 'hang in a method' | 'eviction' | 'resize';
export type Ending = Fault | 'kill during calls' | 'disposal' | 'disposal during a resize' | 'crash limit';

/** The run of one process. */
export interface Life {
  readonly seed: number;
  /** Begins the IDs of its calls. */
  readonly name: string;
  readonly pool: number;
  readonly disturbances: readonly Disturbance[];
  readonly ending: Ending;
}

export class Dice {
  readonly #random;

  constructor(seed: number) {
    this.#random = seededRandom(BigInt(seed));
  }

  below(limit: number): number {
    return Math.floor(this.#random.fraction() * limit);
  }

  oneIn(count: number): boolean {
    return this.below(count) === 0;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const left = [...items];
    return items.map(() => left.splice(this.below(left.length), 1)[0]!);
  }
}

/** Each plan has every disturbance and every ending. The seed decides their order, and the calls around them. */
export function drawPlan(seed: number): Life[] {
  const dice = new Dice(seed);
  const faultsOf = (effect: Fault['effect']): Fault[] =>
    listFaults(effect).map((fault) => ({ ...fault, skips: dice.below(fault.statement === 'row' ? 4 : 2) }));
  const disturbances = dice.shuffled<Disturbance>([
    ...(['exit', 'hang', 'throw'] as const).flatMap(faultsOf),
    ...(['exit in a method', 'hang in a method', 'eviction', 'eviction'] as const),
    ...Array<Disturbance>(4).fill('resize'),
  ]);
  const endings: Ending[] = [...faultsOf('kill'), 'kill during calls', 'disposal', 'disposal during a resize'];
  const lives = endings.map((ending, at) => ({
    pool: 1 + dice.below(3),
    disturbances: disturbances.filter((_, index) => index % endings.length === at),
    ending,
  }));
  const limited = { pool: 3, disturbances: [], ending: 'crash limit' } as const;
  return dice
    .shuffled([...lives, limited, limited])
    .map((life, at) => ({ ...life, name: `${at}`, seed: dice.below(2 ** 32) }));
}
