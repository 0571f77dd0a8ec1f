import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { type Checkpoint, encodeSignedHeader, isCheckpointQuorum } from '#chain/ibc/checkpoint.ts';
import {
  type CheckpointVote,
  checkpointSignBytes,
  encodeCheckpointVote,
  verifyCheckpointVote,
} from '#chain/ibc/checkpoint-vote.ts';
import { verify } from '#wasm/ed25519/ed25519.ts';

/** `invalid`: forged, or not by a validator of the height. `false`: a real signature over another checkpoint. */
export type VoteResult = 'counted' | 'unneeded' | 'invalid' | 'false';

/** The verified votes for one checkpoint. */
export class Tally {
  readonly checkpoint: Checkpoint;
  /** By hex address. */
  readonly #signatures = new Map<string, Uint8Array>();
  /** The validators whose false vote was already seen. */
  readonly #offenders = new Set<string>();
  #isComplete: boolean;

  /** @param isComplete true if a quorum is already stored, so that only false votes matter */
  constructor(checkpoint: Checkpoint, isComplete: boolean) {
    this.checkpoint = checkpoint;
    this.#isComplete = isComplete;
  }

  get isComplete(): boolean {
    return this.#isComplete;
  }

  /** A true vote is verified only while it is needed. */
  add(vote: CheckpointVote): VoteResult {
    const { header, signBytes, validators } = this.checkpoint;
    const address = toHex(vote.address);
    const key = validators.byAddress.get(address)?.pubKey?.ed25519;
    if (key === undefined) return 'invalid';
    if (!equalBytes(checkpointSignBytes(header.chainId, vote), signBytes)) {
      if (this.#offenders.has(address) || !verifyCheckpointVote(vote, key, header.chainId)) return 'invalid';
      this.#offenders.add(address);
      return 'false';
    }
    if (this.#isComplete || this.#signatures.has(address)) return 'unneeded';
    if (!verify(key, signBytes, vote.signature)) return 'invalid';
    this.#signatures.set(address, vote.signature);
    this.#isComplete = isCheckpointQuorum(validators, this.#signatures.keys());
    return 'counted';
  }

  /** The canonical bytes of a validator's counted vote. @param address hex */
  voteOf(address: string): Uint8Array | undefined {
    const signature = this.#signatures.get(address);
    return signature && encodeCheckpointVote({ ...this.checkpoint.content, address: fromHex(address), signature });
  }

  /** The canonical bytes of all counted votes. */
  votes(): Uint8Array[] {
    return [...this.#signatures.keys()].map((address) => this.voteOf(address)!);
  }

  signedHeader(): Uint8Array {
    return encodeSignedHeader(this.checkpoint, this.#signatures);
  }
}
