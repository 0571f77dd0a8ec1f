import { createPrivateKey, createPublicKey, type KeyObject, randomBytes, randomInt, sign } from 'node:crypto';
import { genesisText, NETWORK, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { ADDRESS_BYTES, addressOf } from '#chain/encoding/address.ts';
import { compareBytes } from '#chain/encoding/hex.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { encodeTransaction, signedBytes } from '#chain/transactions/transaction.ts';

const BALANCE = 1_000_000_000_000n;
const WINDOW_BLOCKS = 1_000;

/** The genesis file without its accounts, as actors get it. */
export const BARE_GENESIS = genesisText([testKey(1)], [], {
  protocol_version: LATEST_VERSION,
  max_block_bytes: 4_000_000,
  tx_window_blocks: WINDOW_BLOCKS,
});

interface Sender {
  readonly key: KeyObject;
  readonly publicKey: Uint8Array;
  readonly address: Uint8Array;
}

/** Accounts, and transfers between them. Senders take turns, and recipients are random. */
export class Workload {
  readonly #senders: Sender[];
  readonly #addresses: Uint8Array[];
  #count = 0;

  /** Only as many accounts get a key as will send. */
  constructor(accounts: number, transfers: number) {
    this.#senders = Array.from({ length: Math.min(accounts, transfers) }, newSender);
    const random = randomBytes(accounts * ADDRESS_BYTES);
    this.#addresses = Array.from(
      { length: accounts },
      (_, index) =>
        this.#senders[index]?.address ?? random.subarray(index * ADDRESS_BYTES, (index + 1) * ADDRESS_BYTES),
    );
  }

  /** The canonical genesis file. */
  genesis(): string {
    const accounts = [...this.#addresses].sort(compareBytes).map((address) => ({ address, amount: BALANCE }));
    return genesisJson({ ...parseGenesis(BARE_GENESIS), accounts });
  }

  next(): Uint8Array {
    const { key, publicKey, address: from } = this.#senders[this.#count % this.#senders.length]!;
    const to = this.#addresses[randomInt(this.#addresses.length)]!;
    const transaction = {
      message: { type: 'utility.MessageSend' as const, from, to, amount: 1n },
      nonce: String(this.#count++),
      networkId: NETWORK,
      validUntilHeight: BigInt(WINDOW_BLOCKS),
    };
    return encodeTransaction({ ...transaction, publicKey, signature: sign(null, signedBytes(transaction), key) });
  }
}

function newSender(): Sender {
  const seed = randomBytes(32).toString('base64url');
  // Node.js imports a JWK ten times faster than DER, and derives the public key itself.
  const key = createPrivateKey({ format: 'jwk', key: { kty: 'OKP', crv: 'Ed25519', d: seed, x: seed } });
  const publicKey = Buffer.from(createPublicKey(key).export({ format: 'jwk' }).x!, 'base64url');
  return { key, publicKey, address: addressOf(publicKey) };
}
