import { ed25519 } from '@noble/curves/ed25519.js';
import { toHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { CodedError } from '../../runtime/errors.ts';
import { addressOfKey, type Signer } from './signer.ts';

const SIGNATURE_BYTES = 64;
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
  readonly 'standard:connect': { connect(): Promise<{ accounts: readonly WalletAccount[] }> };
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
  if (!canSignMessages(wallet)) throw unsupported('The wallet cannot sign Solana messages. Use another one.');
  const features = wallet.features as unknown as Features;
  const chosen = account ?? firstSigningAccount((await ask(() => features['standard:connect'].connect())).accounts);
  if (chosen === undefined) throw unsupported('The wallet offers no Solana account that signs messages. Select one.');
  const publicKey = Uint8Array.from(chosen.publicKey);
  const address = addressOfKey(publicKey);

  const signText = async (text: Uint8Array): Promise<Uint8Array> => {
    // The wallet gets a copy, and its `signedMessage` is ignored: MetaMask can return one message and sign another.
    const input = { account: chosen, message: Uint8Array.from(text) };
    const outputs = await ask(() => features['solana:signMessage'].signMessage(input));
    const signature = Uint8Array.from(outputs?.[0]?.signature ?? []);
    if (signature.length === SIGNATURE_BYTES && ed25519.verify(signature, text, publicKey, { zip215: false }))
      return signature;
    throw new CodedError(
      'WALLET_SIGNATURE_INVALID',
      'The wallet signed other bytes, or with another key. Nothing was sent. Accounts on a Ledger cannot be used.',
    );
  };

  await signText(testText());
  return {
    publicKey,
    address,
    signsText: true,
    async sign(bytes, request) {
      if (request.kind === 'transaction' && request.transaction.signsText) return signText(bytes);
      throw unsupported('A wallet signs only transactions that were prepared with the option signsText.');
    },
  };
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
