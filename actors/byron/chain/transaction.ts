import { type Address, encodeAttributes, readAddress, readAttributes, reencodeAddress, totalBytes } from './address.ts';
import type { CborReader } from './cbor-reader.ts';
import { blob, embedded, list, record, uint } from './cbor-writer.ts';
import { digest, ED25519_BYTES, HASH_BYTES, KEY_BYTES, SIGNATURE_BYTES } from './hashes.ts';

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
  /** Set if `bytes` is not in its shortest form. cardano-ledger creates the outputs of the re-encoded transaction. */
  readonly reencoded: { readonly id: Uint8Array; readonly addresses: readonly Uint8Array[] } | undefined;
}

/** A transaction with its witnesses. */
export function readTransaction(reader: CborReader): Transaction {
  const start = reader.at;
  reader.record(2);
  const from = reader.at;
  const { longForms, deviations } = reader.findings;
  reader.record(3);
  const inputs = reader.list(() => readInput(reader));
  const outputs = reader.list(() => readOutput(reader));
  if (inputs.length === 0 || outputs.length === 0) throw reader.fault('a transaction with inputs and outputs', from);
  const attributes = readAttributes(reader);
  const unknownBytes = totalBytes(attributes);
  // What cardano-ledger cannot decode has no re-encoded form.
  const isLong = reader.findings.longForms > longForms && reader.findings.deviations === deviations;
  const reencoded = isLong ? reencode(inputs, outputs, encodeAttributes(attributes)) : undefined;
  const bytes = reader.since(from);
  const witnessStart = reader.at;
  const witnesses = Array.from({ length: reader.array() }, () => readWitness(reader));
  const witnessBytes = reader.since(witnessStart);
  return { size: reader.at - start, bytes, witnessBytes, inputs, outputs, unknownBytes, witnesses, reencoded };
}

/** Encodes a transaction without its witnesses. */
export function encodeTransaction(
  inputs: readonly Input[],
  outputs: readonly { readonly address: Uint8Array; readonly lovelace: bigint }[],
  attributes: Uint8Array,
): Uint8Array {
  const paid = outputs.map(({ address, lovelace }) => record(address, uint(lovelace)));
  // Concatenated first: a block has room for more elements than a call can take as arguments.
  return record(list(Buffer.concat(inputs.map(encodeInput))), list(Buffer.concat(paid)), attributes);
}

export function encodeInput({ transaction, index }: Input): Uint8Array {
  return record(uint(0), embedded(record(blob(transaction), uint(index))));
}

function reencode(
  inputs: readonly Input[],
  outputs: readonly Output[],
  attributes: Uint8Array,
): Transaction['reencoded'] {
  const paid = outputs.map(({ address, lovelace }) => ({ address: reencodeAddress(address), lovelace }));
  return { id: digest(encodeTransaction(inputs, paid, attributes)), addresses: paid.map(({ address }) => address) };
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
