import { closeSync, openSync, readSync } from 'node:fs';
import { decodeRecord, SLOT_BYTES } from '#actors/pocket/signer/core/record.ts';
import { MESSAGE_VOTE } from '#chain/consensus/consensus.ts';
import { toHex } from '#chain/encoding/hex.ts';

/**
 * Polls a running signer's safety record for double signs. Every signature is recorded before it leaves the signer, and
 * stays in the record until the view ends.
 */
export class SafetyWatch {
  /** The positions at which two different messages were signed. */
  readonly contradictions: string[] = [];
  /** It stays valid if the record is moved. */
  readonly #fd: number;
  readonly #slot = Buffer.alloc(SLOT_BYTES);
  readonly #signed = new Map<string, string>();
  readonly #timer: NodeJS.Timeout;

  constructor(file: string, intervalMs: number) {
    this.#fd = openSync(file, 'r');
    this.#timer = setInterval(() => this.#poll(), intervalMs);
  }

  /** Signatures seen so far. */
  get signatures(): number {
    return this.#signed.size;
  }

  stop(): void {
    clearInterval(this.#timer);
    closeSync(this.#fd);
  }

  #poll(): void {
    for (const position of [0, SLOT_BYTES]) {
      readSync(this.#fd, this.#slot, 0, SLOT_BYTES, position);
      // A slot that is being written does not decode.
      const { height, round, signed } = decodeRecord(this.#slot)?.state ?? { height: 0n, round: 0, signed: [] };
      for (const { type, step, digest } of signed) {
        const kind = type === MESSAGE_VOTE ? 'vote' : 'proposal';
        this.#note(`height ${height}, round ${round}, step ${step}, ${kind}`, toHex(digest));
      }
    }
  }

  #note(position: string, digest: string): void {
    const earlier = this.#signed.get(position);
    if (earlier !== undefined && earlier !== digest) this.contradictions.push(position);
    this.#signed.set(position, digest);
  }
}
