import { mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { open, rename } from 'node:fs/promises';
import { join } from 'node:path';
import type { Genesis } from '#actors/byron/chain/genesis.ts';
import type { LedgerState } from '#actors/byron/ledger/core/ledger.ts';
import { hasCode } from '#runtime/errors.ts';
import { crc32 } from '#wasm/hash/hash.ts';
import type { PastLedgerView } from '../core/past-ledger-view.ts';
import { CHECKSUM_BYTES, decodeSnapshot, encodeHead, encodeOutputs } from '../core/snapshot-format.ts';
import { diskError, withDiskErrors } from './disk.ts';

const NAME = /^(\d+)\.state$/;
/** Suffix of a snapshot that is being written. */
const UNFINISHED = '.new';
const KEPT = 2;

/** Ledger snapshots at immutable blocks. On start, only the blocks after the snapshot are replayed. */
export class Snapshots {
  readonly #directory: string;
  readonly #genesis: Genesis;

  /** @throws CodedError BYRON_DATABASE_… */
  constructor(directory: string, genesis: Genesis) {
    this.#directory = directory;
    this.#genesis = genesis;
    withDiskErrors(directory, () => {
      mkdirSync(directory, { recursive: true });
      // Remove partial files left by a killed process.
      for (const name of readdirSync(directory))
        if (name.endsWith(UNFINISHED)) rmSync(join(directory, name), { force: true });
    });
  }

  /**
   * Returns the newest intact snapshot that fits, and removes those that do not.
   * @param fits whether its tip is on the chain
   */
  newest(fits: (state: LedgerState) => boolean, onDamaged: (path: string) => void): LedgerState | undefined {
    for (const slot of this.#slots()) {
      const path = this.#path(slot);
      const state = this.#read(path);
      if (state !== undefined && fits(state)) return state;
      onDamaged(path);
      rmSync(path, { force: true });
    }
    return undefined;
  }

  /** Writes a snapshot incrementally and removes old ones. @throws CodedError BYRON_DATABASE_… */
  async write(former: PastLedgerView): Promise<void> {
    const path = this.#path(former.state.tip?.slot ?? 0n);
    const fresh = `${path}${UNFINISHED}`;
    try {
      const file = await open(fresh, 'w');
      try {
        let checksum = 0;
        const put = async (piece: Uint8Array): Promise<void> => {
          checksum = crc32(piece, checksum);
          await file.writeFile(piece);
        };
        await put(encodeHead(this.#genesis, former.state));
        for (const piece of encodeOutputs(former.outputs())) await put(piece);
        const end = Buffer.alloc(CHECKSUM_BYTES);
        end.writeUInt32BE(checksum);
        await file.writeFile(end);
        await file.datasync();
      } finally {
        await file.close();
      }
      await rename(fresh, path);
    } catch (error) {
      rmSync(fresh, { force: true });
      throw diskError(path, error);
    }
    for (const slot of this.#slots().slice(KEPT)) rmSync(this.#path(slot), { force: true });
  }

  #read(path: string): LedgerState | undefined {
    const bytes = withDiskErrors(path, () => readFileSync(path));
    try {
      return decodeSnapshot(bytes, this.#genesis);
    } catch (error) {
      if (hasCode(error, 'BYRON_STATE')) return undefined;
      throw error;
    }
  }

  /** The newest first. */
  #slots(): bigint[] {
    const slots = readdirSync(this.#directory).flatMap((name) => NAME.exec(name)?.[1] ?? []);
    return slots.map(BigInt).sort((a, b) => (a < b ? 1 : -1));
  }

  #path(slot: bigint): string {
    return join(this.#directory, `${slot}.state`);
  }
}
