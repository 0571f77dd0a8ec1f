import { Previews } from '#actors/pocket/utility/core/ledger/preview.ts';
import { type LocatedBlock, locateBlock } from '#chain/blocks/block.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { Violation } from '../invariants.ts';

/** Utility's real handling of drafts. The work on one is a record of everything that the ledger would have read. */
export class PreviewLedger {
  /** The drafts that were executed, and those whose result a block has used. */
  readonly counts = { started: 0, used: 0 };
  readonly #node: { readonly name: string; readonly height: number };
  readonly #previews = new Previews((draft) => this.#start(draft));
  #startedHeight = 0n;

  constructor(node: { readonly name: string; readonly height: number }) {
    this.#node = node;
  }

  receive(height: bigint, draft: Uint8Array) {
    this.#previews.receive(height, draft, this.#nextHeight);
  }

  onCommitted() {
    this.#previews.onCommitted(this.#nextHeight);
  }

  onExecute(bytes: Uint8Array) {
    const block = locateBlock(bytes);
    const inputs = this.#previews.take(block);
    if (inputs === null) return;
    if (inputs !== inputsOf(block))
      throw new Violation('preview', `${this.#node.name} uses the draft of another block`);
    this.counts.used++;
  }

  get #nextHeight(): bigint {
    return BigInt(this.#node.height + 1);
  }

  #start(draft: LocatedBlock): string {
    const { height } = draft.header;
    if (height !== this.#nextHeight || height === this.#startedHeight) {
      throw new Violation('preview', `${this.#node.name} executes a draft of height ${height} out of turn, or again`);
    }
    this.#startedHeight = height;
    this.counts.started++;
    return inputsOf(draft);
  }
}

function inputsOf({ header, transactions }: LocatedBlock): string {
  const { height, timestamp_ms, parentHash, proposerAddress, quorumCertificate, lateVotes = new Uint8Array() } = header;
  const parts = [parentHash, proposerAddress, quorumCertificate, lateVotes, transactions.bytes];
  return [height, timestamp_ms, ...parts.map(toHex)].join();
}
