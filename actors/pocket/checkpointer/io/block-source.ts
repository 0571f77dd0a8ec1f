import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import { decodeHeader } from '#chain/blocks/block.ts';
import { decodeValidatorSet, type ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { checkpointOf, checkpointSet, encodeCheckpointSet } from '#chain/ibc/checkpoint.ts';
import type { Peer } from '#runtime/actor/actor.ts';
import { LruMap } from '#wasm/lru.ts';
import type { Decided } from '../core/collector.ts';
import type { Tally } from '../core/tally.ts';

/** The current set, the next, and a few for older heights. */
const REMEMBERED_SETS = 8;

/** A header and its commit QC, in canonical bytes. */
export interface CommittedHeader {
  readonly header: Uint8Array;
  readonly commitQc: Uint8Array;
}

/** Reads decided blocks and stores their checkpoints. Each validator set crosses threads only once. */
export class BlockSource {
  readonly #persistence: Peer<PersistenceProtocol>;
  /** By the hex hash in headers. */
  readonly #sets = new LruMap<string, ValidatorSet>(REMEMBERED_SETS);
  /** The hex CometBFT hashes of sets that are in the database. */
  readonly #storedSets = new LruMap<string, true>(REMEMBERED_SETS);

  constructor(persistence: Peer<PersistenceProtocol>) {
    this.#persistence = persistence;
  }

  /** Null if the node does not have the header of this height. */
  async load(height: bigint): Promise<Decided | null> {
    const [{ headers }, { signedHeader }] = await Promise.all([
      this.#persistence.ask('headers', { from: height, count: 1 }),
      this.#persistence.ask('checkpoint', { height }),
    ]);
    return headers[0] === undefined ? null : this.complete(headers[0], signedHeader !== null);
  }

  /** Adds the validator sets to a header. */
  async complete({ header, commitQc }: CommittedHeader, isStored: boolean): Promise<Decided> {
    const block = decodeHeader(header);
    const set = await this.#set(block.valSetHash, block.height);
    const next = await this.#set(block.nextValSetHash, block.height + 1n);
    const changed = equalBytes(block.valSetHash, block.nextValSetHash) ? [] : next.list;
    const validators = changed.map(({ address, publicKey, power }) => ({ address, publicKey, power }));
    // The bytes are views into a whole frame, which must not stay in memory.
    const shown = { header: new Uint8Array(header), commitQc: new Uint8Array(commitQc), validators };
    return { checkpoint: checkpointOf(block, checkpointSet(set), checkpointSet(next)), shown, isStored };
  }

  async store(tally: Tally): Promise<void> {
    const { validators, nextValidators } = tally.checkpoint;
    const sets = [...new Set([validators, nextValidators])].filter(({ hash }) => !this.#storedSets.get(toHex(hash)));
    await this.#persistence.ask('saveCheckpoint', {
      signedHeader: tally.signedHeader(),
      sets: sets.map(encodeCheckpointSet),
    });
    for (const { hash } of sets) this.#storedSets.set(toHex(hash), true);
  }

  async #set(hash: Uint8Array, height: bigint): Promise<ValidatorSet> {
    const set =
      this.#sets.get(toHex(hash)) ?? decodeValidatorSet((await this.#persistence.ask('voters', { height })).voters);
    this.#sets.set(toHex(hash), set);
    return set;
  }
}
