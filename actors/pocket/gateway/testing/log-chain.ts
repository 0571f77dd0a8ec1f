import { hex, word } from './forking-chain.ts';

/** A JSON-RPC call as a test backend reads it. */
export interface TestCall {
  readonly id?: unknown;
  readonly method: string;
  readonly params?: readonly unknown[];
}

/** An Ethereum chain in which every block has one log, whose data is the block's hash. */
export class LogChain {
  readonly #hashes: string[] = [];
  #mined = 0;

  constructor(blocks: number) {
    this.mine(blocks);
  }

  /** Returns the hashes of the new blocks. */
  mine(blocks = 1): string[] {
    const hashes = Array.from({ length: blocks }, () => word(++this.#mined));
    this.#hashes.push(...hashes);
    return hashes;
  }

  /** Removes the latest blocks, and returns their hashes. */
  revert(blocks: number): string[] {
    return this.#hashes.splice(-blocks);
  }

  /** Returns undefined for other methods. @param behind how many of the latest blocks the backend lacks */
  answer({ method, params = [] }: TestCall, behind = 0): { result: unknown } | { error: object } | undefined {
    const head = this.#hashes.length - 1 - behind;
    if (method === 'eth_blockNumber') return { result: hex(head) };
    if (method === 'eth_getBlockByNumber') {
      const number = params[0] === 'latest' ? head : Number(params[0]);
      const block = { number: hex(number), hash: this.#hashes[number], parentHash: this.#hashes[number - 1] };
      return { result: number > head ? null : block };
    }
    if (method !== 'eth_getLogs') return undefined;
    const { fromBlock, toBlock } = params[0] as { fromBlock: string; toBlock: string };
    const [from, to] = [Number(fromBlock), Math.min(Number(toBlock), head)];
    if (to - from >= 100) return { error: { code: -32_005, message: 'the range is too wide' } };
    const logs = this.#hashes
      .slice(from, to + 1)
      .map((hash, i) => ({ blockNumber: hex(from + i), blockHash: hash, data: hash }));
    return { result: logs };
  }
}
