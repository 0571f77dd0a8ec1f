import type { HashList } from '#chain/encoding/hash-list.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import type { NextLeader } from '../../protocol.ts';

/** The block that is expected on top of the tip. */
export interface ExpectedBlock extends NextLeader {
  readonly parent: Uint8Array;
  readonly height: bigint;
}

/** All that decides what a block reads. The parent's hash also fixes the height, the rules and the state. */
export interface ReadTerms {
  readonly parent: Uint8Array;
  readonly proposer: Uint8Array;
  /** Of the block's transactions. */
  readonly hashes: HashList;
}

/**
 * On a quiet chain, a lone transfer is the whole next block, so its reads can begin when it arrives. This class decides
 * when to try, and hands the result to the block that has exactly the same terms. A wrong guess wastes one read, and
 * there is at most one guess for each height.
 *
 * Nothing is read ahead under sortition, where the leader is not known in advance.
 */
export class ReadAhead<Read> {
  /** The last block that was staged here, with the leader after it. */
  #staged: { readonly blockHash: Uint8Array; readonly next: NextLeader } | null = null;
  #expected: ExpectedBlock | null = null;
  #started: { readonly terms: ReadTerms; readonly read: Read } | null = null;

  onStaged(blockHash: Uint8Array, next: NextLeader | undefined): void {
    this.#staged = next ? { blockHash, next } : null;
  }

  /** @param transactions their number in the block. After several, the next one will hardly stay alone */
  onCommitted(blockHash: Uint8Array, height: bigint, transactions: number): void {
    const staged = this.#staged;
    const isQuiet = staged !== null && transactions <= 1 && equalBytes(staged.blockHash, blockHash);
    this.#expected = isQuiet ? { ...staged.next, parent: staged.blockHash, height: height + 1n } : null;
    this.#started = null;
  }

  /** The block to read for. Null if there is none, or if this height has had its guess or its block. */
  claim(): ExpectedBlock | null {
    const expected = this.#expected;
    this.#expected = null;
    return expected;
  }

  hold(terms: ReadTerms, read: Read): void {
    this.#started = { terms, read };
  }

  /** The read that was started for these terms, if any. The ledger changes it, so it is handed out once. */
  take({ parent, proposer, hashes }: ReadTerms): Read | null {
    const started = this.#started;
    this.#started = null;
    this.#expected = null;
    if (started === null) return null;
    const { terms, read } = started;
    const isSame = equalBytes(terms.parent, parent) && equalBytes(terms.proposer, proposer);
    return isSame && equalBytes(terms.hashes, hashes) ? read : null;
  }
}
