import { encodeAddress, magicAttributes, REDEEM_KEY, VERIFICATION_KEY } from './address.ts';
import { blob, embedded, head, record, uint } from './cbor-writer.ts';
import { addressHashes, addressRootInput, digest, ED25519_BYTES } from './hashes.ts';
import type { SignedTransaction } from './make-block.ts';
import { witnessMessage } from './signing.ts';
import { encodeTransaction } from './transaction.ts';

/** A key that can spend an output. */
interface Spender {
  /** 64 bytes including the chain code, or a 32-byte redeem key. */
  readonly key: Uint8Array;
  readonly sign: (message: Uint8Array) => Uint8Array;
}

/** The inputs for building a transaction. */
export interface TransactionPlan {
  readonly inputs: readonly { readonly transaction: Uint8Array; readonly index: number }[];
  readonly outputs: readonly { readonly address: Uint8Array; readonly lovelace: bigint }[];
  /** One for each input. */
  readonly spenders: readonly Spender[];
}

/** The address of a key. @param magic the network magic; mainnet addresses have none */
export function addressOfKey(key: Uint8Array, magic: number | undefined): Uint8Array {
  const type = typeOf(key);
  const attributes = magicAttributes(magic);
  const [root] = addressHashes([addressRootInput(type, key, attributes)]) as [Uint8Array];
  return encodeAddress(root, attributes, type);
}

export function makeTransaction({ inputs, outputs, spenders }: TransactionPlan, magic: number): SignedTransaction {
  const bytes = encodeTransaction(inputs, outputs, head(5, 0));
  const hash = digest(bytes);
  const witnesses = spenders.map(({ key, sign }) => {
    const type = typeOf(key);
    return record(uint(type), embedded(record(blob(key), blob(sign(witnessMessage(type, hash, magic))))));
  });
  return { bytes, hash, witnesses: record(...witnesses) };
}

function typeOf(key: Uint8Array): number {
  return key.length === ED25519_BYTES ? REDEEM_KEY : VERIFICATION_KEY;
}
