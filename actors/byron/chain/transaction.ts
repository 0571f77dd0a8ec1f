import { type Address, readAddress, readAttributes, totalBytes } from './address.ts';
import type { CborReader } from './cbor-reader.ts';
import { ED25519_BYTES, HASH_BYTES, KEY_BYTES, SIGNATURE_BYTES } from './hashes.ts';

/** An upper bound on the lovelace supply. */
export const LOVELACE_MAX = 45_000_000_000_000_000n;
const INDEX_MAX = 0xffff;

interface Input {
  readonly transaction: Uint8Array;
  readonly index: number;
}

interface Output {
  readonly address: Address;
  readonly addressBytes: Uint8Array;
  readonly lovelace: bigint;
}

export interface Witness {
  /** The key type of the address that it unlocks. */
  readonly type: number;
  /** 64 bytes including the chain code, or a 32-byte redeem key. */
  readonly key: Uint8Array;
  readonly signature: Uint8Array;
}

export interface Transaction {
  /** Including witnesses, as used for the size limit and the fee. */
  readonly size: number;
  /** Excluding witnesses, as hashed and signed. */
  readonly bytes: Uint8Array;
  readonly witnessBytes: Uint8Array;
  readonly inputs: readonly Input[];
  readonly outputs: readonly Output[];
  readonly unknownBytes: number;
  readonly witnesses: readonly Witness[];
}

/** A transaction with its witnesses. */
export function readTransaction(reader: CborReader): Transaction {
  const start = reader.at;
  reader.record(2);
  const from = reader.at;
  reader.record(3);
  const inputs = reader.list(() => readInput(reader));
  const outputs = reader.list(() => readOutput(reader));
  if (inputs.length === 0 || outputs.length === 0) throw reader.fault('a transaction with inputs and outputs', from);
  const unknownBytes = totalBytes(readAttributes(reader));
  const bytes = reader.since(from);
  const witnessStart = reader.at;
  const witnesses = Array.from({ length: reader.array() }, () => readWitness(reader));
  const witnessBytes = reader.since(witnessStart);
  return { size: reader.at - start, bytes, witnessBytes, inputs, outputs, unknownBytes, witnesses };
}

function readInput(reader: CborReader): Input {
  reader.record(2);
  reader.small(0);
  return reader.embedded((inner) => {
    inner.record(2);
    return { transaction: inner.blob(HASH_BYTES), index: inner.small(INDEX_MAX) };
  });
}

function readOutput(reader: CborReader): Output {
  reader.record(2);
  const start = reader.at;
  const address = readAddress(reader);
  return { address, addressBytes: reader.since(start), lovelace: reader.uint(LOVELACE_MAX) };
}

function readWitness(reader: CborReader): Witness {
  reader.record(2);
  const start = reader.at;
  const type = reader.small();
  if (type !== 0 && type !== 2)
    throw reader.fault('a verification key witness (type 0) or a redeem witness (type 2)', start);
  return reader.embedded((inner) => {
    inner.record(2);
    return { type, key: inner.blob(type === 0 ? KEY_BYTES : ED25519_BYTES), signature: inner.blob(SIGNATURE_BYTES) };
  });
}
