import { sign } from '#wasm/ed25519/ed25519.ts';
import { decodeBlock, hashOfHeader, headerOf } from '../block.ts';
import { CborReader } from '../cbor-reader.ts';
import { blob, embedded, head, join, record, uint } from '../cbor-writer.ts';
import { digest } from '../hashes.ts';
import type { ForgedBlock, SignedTransaction } from '../make-block.ts';
import { blockMessage, witnessMessage } from '../signing.ts';
import { MAGIC, RICH, type Signer } from './fixtures.ts';

/** CBOR values by their path through nested arrays: `'1.0'` is the first element of the second. */
export type Replacements = Readonly<Record<string, Uint8Array>>;

const INDEFINITE_ARRAY = 0x9f;
const BLOCK_SIGNATURE = '1.0.3.3.1.1';

export function alter(original: Uint8Array, replacements: Replacements): Uint8Array {
  return Object.entries(replacements).reduce((bytes, [path, value]) => {
    const reader = new CborReader(bytes);
    for (const index of path.split('.').map(Number)) {
      if (bytes[reader.at] === INDEFINITE_ARRAY) reader.at++;
      else reader.array();
      for (let i = 0; i < index; i++) reader.skip();
    }
    const before = reader.since(0);
    reader.skip();
    return join(before, value, bytes.subarray(reader.at));
  }, original);
}

/** Alters a stored block, and signs it again if it is a main block. */
export function alterBlock(original: ForgedBlock, replacements: Replacements, { seed }: Signer): ForgedBlock {
  let bytes = alter(original.bytes, replacements);
  const block = decodeBlock(bytes);
  if (block.kind === 'main')
    bytes = alter(bytes, {
      [BLOCK_SIGNATURE]: blob(sign(seed, blockMessage(block.genesisKey, block.signedParts, MAGIC))),
    });
  return { bytes, hash: hashOfHeader(headerOf(bytes)) };
}

/** Alters a transaction with one input of RICH, and signs it again. */
export function alterTransaction(original: SignedTransaction, replacements: Replacements): SignedTransaction {
  const bytes = alter(original.bytes, replacements);
  const hash = digest(bytes);
  const signature = sign(RICH.seed, witnessMessage(0, hash, MAGIC));
  return { bytes, hash, witnesses: record(record(uint(0), embedded(record(blob(RICH.key), blob(signature))))) };
}

/** A CBOR header with an argument of eight bytes. */
export function longHead(major: number, argument: bigint): Uint8Array {
  return head(major, 2n ** 56n + argument).with(1, 0);
}

/** An attribute map with its keys in the given order. */
export function attributes(...entries: readonly (readonly [number, Uint8Array])[]): Uint8Array {
  return join(head(5, entries.length), ...entries.map(([key, value]) => join(uint(key), blob(value))));
}

/** The `changes` of a proposal for a fee that does not depend on the size. */
export function flatFee(summand: bigint): Record<number, Uint8Array> {
  return { 12: record(uint(0), embedded(record(uint(summand), uint(0)))) };
}
