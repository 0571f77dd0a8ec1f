import { toHex } from '#chain/encoding/hex.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { LruMap } from '#wasm/lru.ts';
import { type LedgerRules, rulesAt } from './rules.ts';

/** A block builds on one of the last few that were executed. For any other, the parameters are requested again. */
const KEPT_BLOCKS = 8;

/**
 * Spares a block the request for all parameters, and their parsing. Nothing here needs invalidation: a block's hash
 * determines the parameters after it, on any branch, and what depends on the height or on the state's size is derived
 * for every block.
 */
export class RulesCache {
  readonly genesis: LedgerRules;
  /** By hex block hash. Blocks that change no parameter share one map. */
  readonly #params = new LruMap<string, Params>(KEPT_BLOCKS);
  #latest: LedgerRules | undefined;

  constructor(genesis: LedgerRules) {
    this.genesis = genesis;
  }

  paramsAfter(blockHash: Uint8Array): Params | undefined {
    return this.#params.get(toHex(blockHash));
  }

  remember(blockHash: Uint8Array, params: Params): void {
    this.#params.set(toHex(blockHash), params);
  }

  /** The same as the function `rulesAt`. */
  rulesAt(parent: Params, height: bigint, stateBytes: number): LedgerRules {
    this.#latest = rulesAt(this.genesis, parent, height, stateBytes, this.#latest);
    return this.#latest;
  }
}
