import { type Address, REDEEM_KEY, readAddress } from '#actors/byron/chain/address.ts';
import { CborReader } from '#actors/byron/chain/cbor-reader.ts';
import { addressHashes, addressRootInput } from '#actors/byron/chain/hashes.ts';
import { FEE_PARTS, type Parameters } from '#actors/byron/chain/parameters.ts';
import { LOVELACE_MAX, type Transaction } from '#actors/byron/chain/transaction.ts';
import { equalBytes, toHex } from '#wasm/bytes.ts';
import { ledgerError } from './ledger-error.ts';
import { type Alias, type UtxoDiff, type UtxoEntry, utxoKey } from './utxo.ts';

const UNKNOWN_BYTES_MAX = 128;

/** Tells whether the signature of a witness, certificate, proposal or vote is invalid. */
export type Unsigned = Pick<ReadonlySet<object>, 'has'>;

interface Rules {
  readonly parameters: Parameters;
  readonly addressMagic: number | undefined;
  readonly unsigned: Unsigned;
  /** Apply the narrower rules of the mempool. */
  readonly isStrict?: boolean;
  readonly aliases?: readonly Alias[];
}

/**
 * Spends a transaction's inputs and adds its outputs. The order of the checks determines the reported error, and
 * matches Byron-era nodes.
 */
export function applyTransaction(outputs: UtxoDiff, transaction: Transaction, id: Uint8Array, rules: Rules): void {
  const name = toHex(id);
  const spent = transaction.inputs.map(({ transaction: from, index }): [string, UtxoEntry] => {
    const alias = rules.aliases?.find(({ originalId }) => equalBytes(originalId, from));
    const key = utxoKey(alias?.id ?? from, index);
    const entry = outputs.get(key);
    if (entry !== undefined) return [key, alias ? { ...entry, address: alias.addresses[index] as Uint8Array } : entry];
    const message = `Transaction ${name} spends output ${index} of ${toHex(from)}, which does not exist or is spent.`;
    throw ledgerError('BYRON_TX_INPUT', message, { transaction: name, input: toHex(from), index });
  });
  const addresses = spent.map(([, { address }]) => readAddress(new CborReader(address)));
  checkWitnesses(transaction, addresses, name, rules);
  const entries = new Map(spent);
  checkFee(transaction, entries, addresses, name, rules);
  checkAttributes(transaction, name, rules.addressMagic);
  for (const index of transaction.outputs.keys())
    if (outputs.get(utxoKey(transaction.reencoded?.id ?? id, index)) !== undefined)
      throw ledgerError('BYRON_TX_OUTPUT', `Output ${index} of ${name} already exists.`, { transaction: name, index });
  move(outputs, transaction, id, entries.keys());
}

/**
 * Reapplies a transaction that was valid under the same parameters, so only its inputs need checking. Returns false,
 * and changes nothing, if one is spent.
 */
export function reapplyTransaction(outputs: UtxoDiff, transaction: Transaction, id: Uint8Array): boolean {
  const keys = transaction.inputs.map(({ transaction: from, index }) => utxoKey(from, index));
  if (keys.some((key) => outputs.get(key) === undefined)) return false;
  move(outputs, transaction, id, keys);
  return true;
}

function move(outputs: UtxoDiff, transaction: Transaction, id: Uint8Array, spent: Iterable<string>): void {
  const { reencoded } = transaction;
  for (const key of spent) outputs.spend(key);
  // A copy: a view would keep the whole block in memory.
  for (const [index, { addressBytes, lovelace }] of transaction.outputs.entries())
    outputs.add(utxoKey(reencoded?.id ?? id, index), {
      address: (reencoded?.addresses[index] ?? addressBytes).slice(),
      lovelace,
    });
}

function checkWitnesses(
  { witnesses: all }: Transaction,
  addresses: readonly Address[],
  transaction: string,
  { unsigned, isStrict }: Rules,
): void {
  // In a block, surplus witnesses are ignored. Unlike in cardano-ledger, missing ones are not.
  const witnesses = isStrict ? all : all.slice(0, addresses.length);
  if (witnesses.length !== addresses.length) {
    const message = `Transaction ${transaction} has ${witnesses.length} witnesses for ${addresses.length} inputs.`;
    throw ledgerError('BYRON_TX_WITNESS', message, { transaction });
  }
  const names = addressHashes(
    witnesses.map(({ type, key }, i) => addressRootInput(type, key, (addresses[i] as Address).attributes)),
  );
  for (const [i, witness] of witnesses.entries()) {
    const data = { transaction, witness: i };
    if (unsigned.has(witness))
      throw ledgerError('BYRON_TX_SIGNATURE', `Witness ${i} of ${transaction} has an invalid signature.`, data);
    const { root, type } = addresses[i] as Address;
    if (witness.type !== type || !equalBytes(names[i] as Uint8Array, root))
      throw ledgerError(
        'BYRON_TX_KEY',
        `The key of witness ${i} of ${transaction} does not match the address it spends from.`,
        data,
      );
  }
}

/** @param spent a duplicated input counts once */
function checkFee(
  { size, outputs }: Transaction,
  spent: ReadonlyMap<string, UtxoEntry>,
  addresses: readonly Address[],
  transaction: string,
  { parameters: { maxTxSize, baseFee, summand, multiplier }, isStrict }: Rules,
): void {
  if (BigInt(size) > maxTxSize)
    throw ledgerError('BYRON_SIZE', `Transaction ${transaction} has ${size} bytes; the limit is ${maxTxSize}.`, {
      transaction,
      size,
    });
  let into = 0n;
  for (const { lovelace } of spent.values()) into += lovelace;
  let out = 0n;
  for (const { lovelace } of outputs) out += lovelace;
  const data = { transaction, inputs: into, outputs: out };
  if (out > into || into > LOVELACE_MAX) {
    const message = `Transaction ${transaction} has inputs of ${into} lovelace and outputs of ${out}.`;
    throw ledgerError('BYRON_TX_BALANCE', message, data);
  }
  const isFree = addresses.every(({ type }) => type === REDEEM_KEY);
  const least = isFree ? 0n : (isStrict ? roundUp(summand) : baseFee) + roundUp(multiplier * BigInt(size));
  if (into - out < least) {
    const message = `Transaction ${transaction} pays a fee of ${into - out} lovelace; the minimum is ${least}.`;
    throw ledgerError('BYRON_TX_FEE', message, { ...data, least });
  }
}

function roundUp(parts: bigint): bigint {
  return (parts + FEE_PARTS - 1n) / FEE_PARTS;
}

function checkAttributes({ unknownBytes, outputs }: Transaction, transaction: string, magic: number | undefined): void {
  checkUnknown(unknownBytes, { transaction });
  for (const [index, { address }] of outputs.entries()) {
    checkUnknown(address.unknownBytes, { transaction, index });
    if (address.magic === magic) continue;
    const message = `Output ${index} of ${transaction} pays to network ${address.magic ?? 'main'}; expected ${magic ?? 'main'}.`;
    throw ledgerError('BYRON_TX_MAGIC', message, { transaction, index });
  }
}

/** @param location has no index for the transaction's own attributes */
function checkUnknown(bytes: number, location: { transaction: string; index?: number }): void {
  if (bytes < UNKNOWN_BYTES_MAX) return;
  const message = `Transaction ${location.transaction} has an attribute map with ${bytes} bytes of unknown attributes.`;
  throw ledgerError('BYRON_TX_ATTRIBUTES', message, location);
}
