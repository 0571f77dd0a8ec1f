import { ed25519 } from '@noble/curves/ed25519.js';
import { toHex } from '#chain/encoding/hex.ts';
import { SIGNATURE_BYTES } from '#chain/encoding/sizes.ts';
import { CodedError } from '#runtime/errors.ts';
import { markOwn } from './known-addresses.ts';
import { addressOfKey, type Signer } from './signer.ts';

const CHALLENGE_BYTES = 8;
const MAX_REASON_LENGTH = 200;

/** The part of a Wallet Standard account that a signer needs. */
export interface WalletAccount {
  readonly publicKey: ArrayLike<number>;
  readonly features: readonly string[];
}

/** The part of a Wallet Standard wallet that a signer needs. */
export interface Wallet {
  readonly name: string;
  readonly accounts: readonly WalletAccount[];
  readonly features: Readonly<Record<`${string}:${string}`, unknown>>;
}

/** A signer whose key is in a wallet. */
export interface WalletSigner extends Signer {
  /** 40 hex digits. It is not the Solana address that the wallet shows. */
  readonly address: string;
}

interface Features {
  readonly 'standard:connect': {
    connect(input?: { silent: boolean }): Promise<{ accounts: readonly WalletAccount[] }>;
  };
  readonly 'solana:signMessage': {
    signMessage(input: { account: WalletAccount; message: Uint8Array }): Promise<readonly { signature: Uint8Array }[]>;
  };
}

export function canSignMessages({ features }: Wallet): boolean {
  return Boolean(features?.['standard:connect'] && features['solana:signMessage']);
}

/** A wallet can list the accounts of other chains too. */
export function firstSigningAccount(accounts: readonly WalletAccount[]): WalletAccount | undefined {
  return accounts.find(({ features }) => features.includes('solana:signMessage'));
}

/**
 * Connects a Wallet Standard wallet, which then signs transactions as text. It first verifies a test signature, because
 * some accounts connect but cannot sign, and tokens at their address would be lost.
 * @param account default: the first that the wallet offers
 * @throws WALLET_UNSUPPORTED, WALLET_REFUSED, WALLET_SIGNATURE_INVALID
 */
export async function signerFromWallet(wallet: Wallet, account?: WalletAccount): Promise<WalletSigner> {
  const chosen = account ?? (await connectAccount(wallet));
  const signer = untestedSigner(wallet, chosen);
  await signText(wallet, chosen, testText(), signer.publicKey);
  return signer;
}

/**
 * The first account that a wallet offers.
 * @param input with `silent`, the wallet should offer only an account that the site may already use
 * @throws WALLET_UNSUPPORTED, WALLET_REFUSED
 */
export async function connectAccount(wallet: Wallet, input?: { silent: boolean }): Promise<WalletAccount> {
  const feature = featuresOf(wallet)['standard:connect'];
  const account = firstSigningAccount((await ask(() => feature.connect(input))).accounts);
  if (account === undefined) throw unsupported('The wallet offers no Solana account that signs messages. Select one.');
  return account;
}

/** For an account that has passed the test of `signerFromWallet` before. */
export function untestedSigner(wallet: Wallet, account: WalletAccount): WalletSigner {
  const publicKey = Uint8Array.from(account.publicKey);
  return {
    publicKey,
    address: markOwn(addressOfKey(publicKey)),
    signsText: true,
    async sign(bytes, request) {
      if (request.kind === 'transaction' && request.transaction.signsText)
        return signText(wallet, account, bytes, publicKey);
      throw unsupported('A wallet signs only transactions that were prepared with the option signsText.');
    },
  };
}

async function signText(
  wallet: Wallet,
  account: WalletAccount,
  text: Uint8Array,
  publicKey: Uint8Array,
): Promise<Uint8Array> {
  const feature = featuresOf(wallet)['solana:signMessage'];
  // The wallet gets a copy, and its `signedMessage` is ignored: MetaMask can return one message and sign another.
  const outputs = await ask(() => feature.signMessage({ account, message: Uint8Array.from(text) }));
  const signature = Uint8Array.from(outputs?.[0]?.signature ?? []);
  if (signature.length === SIGNATURE_BYTES && ed25519.verify(signature, text, publicKey, { zip215: false }))
    return signature;
  throw new CodedError(
    'WALLET_SIGNATURE_INVALID',
    'The wallet signed other bytes, or with another key. Nothing was sent. Accounts on a Ledger cannot be used.',
  );
}

function featuresOf(wallet: Wallet): Features {
  if (!canSignMessages(wallet)) throw unsupported('The wallet cannot sign Solana messages. Use another one.');
  return wallet.features as unknown as Features;
}

/** It has several lines, like a transaction's text, but another heading. */
function testText(): Uint8Array {
  const challenge = toHex(crypto.getRandomValues(new Uint8Array(CHALLENGE_BYTES)));
  return new TextEncoder().encode(`Potoroo wallet test.\nThis signature moves no tokens.\nCode: ${challenge}`);
}

/** Wallets share no error format, and some throw plain objects. */
async function ask<T>(request: () => Promise<T>): Promise<T> {
  try {
    return await request();
  } catch (cause) {
    const reason = String((cause as Error | null)?.message ?? cause).slice(0, MAX_REASON_LENGTH);
    throw new CodedError('WALLET_REFUSED', `The wallet refused, and nothing was sent: ${reason}`, {}, { cause });
  }
}

function unsupported(message: string): CodedError {
  return new CodedError('WALLET_UNSUPPORTED', message);
}
