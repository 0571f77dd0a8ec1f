import { decodeHeader, encodeHeader, type Header, type LocatedBlock } from '#chain/blocks/block.ts';
import { type Body, joinBlock, splitBlock, splitBody } from '#chain/blocks/body.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';

/** About 1,000 transfers. For a smaller body, the extra messages would cost a good part of the time that they save. */
export const MIN_PREVIEWED_BYTES = 256_000;

const NONE = new Uint8Array();

/** A block as its leader knows it before the execution. */
export function encodeDraft(header: Header, body: Body): Uint8Array {
  return joinBlock(encodeInputs(header), body);
}

/** The header without the hashes that follow from the parent and the body. The ledger reads none of them. */
function encodeInputs(header: Header): Uint8Array {
  const hashes = { stateHash: NONE, prevStateHash: NONE, valSetHash: NONE, nextValSetHash: NONE, bodyRoot: NONE };
  return encodeHeader({ ...header, ...hashes, stateTreeHashes: [] });
}

/** @throws BLOCK_*, HEADER_* */
function locateDraft(draft: Uint8Array): LocatedBlock {
  const { header, body } = splitBlock(draft);
  return { header: decodeHeader(header), headerBytes: header, transactions: splitBody(body) };
}

/**
 * Starts the work on a leader's draft, and hands it to the block that has exactly the same inputs. At most one draft
 * is started for each height, and only during that height, so a false one delays no earlier leader.
 */
export class Previews<Work> {
  readonly #start: (draft: LocatedBlock) => Work;
  #started: { readonly draft: LocatedBlock; readonly work: Work } | null = null;
  /** A draft that came before its parent was committed here. */
  #early: LocatedBlock | null = null;
  /** The last height that has had a draft or a block. */
  #usedHeight = 0n;

  constructor(start: (draft: LocatedBlock) => Work) {
    this.#start = start;
  }

  /** @param height the one that the sender leads @param nextHeight the one after the tip */
  receive(height: bigint, bytes: Uint8Array, nextHeight: bigint): void {
    const draft = nullIfInvalid(() => locateDraft(bytes));
    if (draft?.header.height !== height) return;
    if (height === nextHeight + 1n) this.#early = draft;
    else this.#startIfDue(draft, nextHeight);
  }

  onCommitted(nextHeight: bigint): void {
    const early = this.#early;
    this.#early = null;
    this.#started = null;
    if (early !== null) this.#startIfDue(early, nextHeight);
  }

  /** The work that was started for this block, if any. A later draft of its height is ignored. */
  take({ header, transactions }: LocatedBlock): Work | null {
    const started = this.#started;
    this.#started = null;
    this.#usedHeight = header.height;
    if (started === null || !equalBytes(started.draft.headerBytes, encodeInputs(header))) return null;
    return equalBytes(started.draft.transactions.bytes, transactions.bytes) ? started.work : null;
  }

  #startIfDue(draft: LocatedBlock, nextHeight: bigint): void {
    if (draft.header.height !== nextHeight || nextHeight <= this.#usedHeight) return;
    this.#usedHeight = nextHeight;
    this.#started = { draft, work: this.#start(draft) };
  }
}
