import type { Block } from '../oracle/block-tree.ts';
import type { Call, Outcome } from '../oracle/history.ts';
import { type Chain, FIRST_HEIGHT } from '../world/chain.ts';
import { type Data, NULL, type Reaction, type Software } from './software.ts';

/** The model's chain is short, so a longer history is cut to this many blocks. */
const MAX_KEPT_BLOCKS = 256;

/** A node that answers as its software does. It has pruned once, before the run. */
export abstract class Node {
  readonly software: Software;
  protected readonly chain: Chain;
  readonly #isArchive: boolean;

  constructor(chain: Chain, software: Software, isArchive: boolean) {
    this.chain = chain;
    this.software = software;
    this.#isArchive = isArchive;
  }

  /** Returns undefined for an unknown method. */
  abstract answer(head: Block, call: Call): Outcome | undefined;

  protected lowest(data: Data): number {
    const [kept] = this.software.keeps[data] ?? [];
    return kept === undefined || this.#isArchive ? 0 : FIRST_HEIGHT - Math.min(kept, MAX_KEPT_BLOCKS);
  }

  /** Its answer if it lacks this data of a height. Undefined if it has the data, or cuts a range short. */
  protected findLack(head: Block, data: Data, number: number, method: string = data): Outcome | undefined {
    const reaction = this.#react(head, data, number, method);
    if (reaction === undefined || reaction === 'short') return undefined;
    return JSON.parse(JSON.stringify(reaction).replace('{n}', String(number)).replace('{head}', String(head.number)));
  }

  /** Infinity for a transaction that is in no block. */
  protected heightOf(transaction: unknown): number {
    return this.chain.inclusions.get(String(transaction))?.[0]?.number ?? Number.POSITIVE_INFINITY;
  }

  #react(head: Block, data: Data, number: number, method: string): Reaction | undefined {
    const { ahead, keeps, skipped } = this.software;
    if (number > head.number) return ahead[method] ?? ahead[data] ?? NULL;
    if (number < this.lowest(data)) return keeps[data]?.[1];
    return data === 'blocks' && head.branch[number]?.isSkipped ? skipped : undefined;
  }
}
