import { createHash } from 'node:crypto';
import { ed25519 } from '@noble/curves/ed25519.js';
import { addressOf } from '#chain/encoding/address.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Message, MessageSend } from '#chain/transactions/messages.ts';
import {
  decodeTransaction,
  encodeTransaction,
  signedBytes,
  signTransaction,
  type UnsignedTransaction,
} from '#chain/transactions/transaction.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

/** A key for tests, made from a small number. */
export interface TestKey {
  readonly seed: Uint8Array;
  readonly publicKey: Uint8Array;
  readonly address: Uint8Array;
  readonly hex: string;
}

export function testKey(n: number): TestKey {
  const seed = new Uint8Array(32).fill(n);
  const publicKey = publicKeyOf(seed);
  const address = addressOf(publicKey);
  return { seed, publicKey, address, hex: toHex(address) };
}

export const NETWORK = 'test-1';

export const testKeys = <N extends number[]>(...numbers: N) => numbers.map(testKey) as { [K in keyof N]: TestKey };

/** The bytes of a transaction that is valid on NETWORK up to height 10, unless `rest` says otherwise. */
export function signMessage(message: Message, { seed }: TestKey, rest: Partial<UnsignedTransaction> = {}): Uint8Array {
  return signTransaction({ message, nonce: 'n', networkId: NETWORK, validUntilHeight: 10n, ...rest }, seed).bytes;
}

/** Signed bytes of a send. */
export function send(
  from: TestKey,
  to: Uint8Array,
  amount: bigint,
  nonce: string,
  rest: Partial<UnsignedTransaction> = {},
): Uint8Array {
  return signMessage(sendOf(from, to, amount), from, { nonce, ...rest });
}

export function sendOf({ address: from }: Pick<TestKey, 'address'>, to: Uint8Array, amount = 1n): MessageSend {
  return { type: 'utility.MessageSend', from, to, amount };
}

export function changeOf(name: string, value: string | number | bigint, by: Pick<TestKey, 'address'>) {
  return { type: 'utility.MessageChangeParameter', name, value: String(value), signer: by.address } as const;
}

export function upgradeOf(version: number, height: bigint, by: Pick<TestKey, 'address'>) {
  return { type: 'utility.MessageUpgrade', version, height, signer: by.address } as const;
}

export function featureOf(name: string, enabled: boolean, height: bigint, by: Pick<TestKey, 'address'>) {
  return { type: 'utility.MessageFeature', name, enabled, height, signer: by.address } as const;
}

/** The same transaction with another valid signature, made with a different Ed25519 nonce. */
export function signedAgain(bytes: Uint8Array, { seed, publicKey }: TestKey): Uint8Array {
  const transaction = decodeTransaction(bytes);
  const chosen = 7n;
  const commitment = ed25519.Point.BASE.multiply(chosen).toBytes();
  const digest = createHash('sha512').update(commitment).update(publicKey).update(signedBytes(transaction)).digest();
  const { Fn } = ed25519.Point;
  const challenge = Fn.create(BigInt(`0x${digest.reverse().toString('hex')}`));
  const answer = Fn.add(chosen, Fn.mul(challenge, Fn.create(ed25519.utils.getExtendedPublicKey(seed).scalar)));
  return encodeTransaction({ ...transaction, signature: Buffer.concat([commitment, Fn.toBytes(answer)]) });
}

/** Text of a genesis file with these validators and balances. */
export function genesisText(validators: readonly TestKey[], balances: readonly [TestKey, bigint][], rest = {}): string {
  return JSON.stringify({
    genesis_time: '2026-01-01T00:00:00.000Z',
    chain_id: NETWORK,
    max_block_bytes: 100_000,
    block_interval_ms: 500,
    empty_block_interval_ms: 1_000,
    tx_window_blocks: 20,
    allow_v1_transactions: false,
    pools: [],
    accounts: balances.map(([{ hex }, amount]) => ({ address: hex, amount: String(amount) })),
    applications: [],
    validators: validators.map(({ hex, publicKey }) => ({
      actor_type: 4,
      address: hex,
      public_key: toHex(publicKey),
      chains: [],
      service_url: 'localhost:1',
      staked_amount: '15000000000',
      paused_height: -1,
      unstaking_height: -1,
      output: hex,
    })),
    servicers: [],
    fishermen: [],
    params: {},
    ...rest,
  });
}

/** The genesis entry of an application or servicer for service 0001. */
export function stakedEntry({ hex, publicKey }: TestKey, stake: bigint): object {
  const keys = { address: hex, public_key: toHex(publicKey), output: hex };
  return { ...keys, chains: ['0001'], service_url: 'localhost:1', staked_amount: String(stake) };
}

/** Sessions of ten blocks. Claims for the first one go into blocks 11 to 15, and its proofs into blocks 17 to 21. */
export const SHORT_SESSIONS = {
  blocks_per_session: '10',
  session_grace: '1',
  claim_window_open_offset: '1',
  claim_window_close_offset: '4',
  proof_window_close_offset: '4',
} as const;
