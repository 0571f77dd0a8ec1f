import { signal } from '@preact/signals';
import { equalBytes } from '#chain/encoding/hex.ts';
import {
  canSignMessages,
  connectAccount,
  firstSigningAccount,
  signerFromWallet,
  untestedSigner,
  type Wallet,
  type WalletSigner,
} from '#sdk/client/wallet.ts';
import { readRemembered, rememberConnection, walletAddress } from '../data/connected.ts';
import { onOtherTabs } from '../data/other-tabs.ts';
import { type Account, toAccount } from './signing.ts';

/** The browser's wallets, and the connected account. */

const MAX_WALLETS = 20;

interface Events {
  on(event: 'change', listener: () => void): () => void;
}

export const wallets = signal<readonly Wallet[]>([]);
/** Invariant: it has passed the test signature, and is the wallet's selected account. */
export const signer = signal<Account | null>(null);
export const hasAccountChanged = signal(false);
/** True while the remembered wallet is asked for its account. */
export const isReconnecting = signal(false);

let stopListening: (() => void) | undefined;
/** Changes with each connection and disconnection, so that a late answer of a wallet undoes neither. */
let generation = 0;

/** Wallet Standard's handshake, which works whether the page or the wallet loads first. */
export function discoverWallets(): void {
  const registry = {
    register(...added: Wallet[]) {
      const usable = added.filter(canSignMessages);
      wallets.value = [...new Set([...wallets.value, ...usable])].slice(0, MAX_WALLETS);
      return () => {
        wallets.value = wallets.value.filter((wallet) => !added.includes(wallet));
      };
    },
  };
  addEventListener('wallet-standard:register-wallet', (event) => (event as CustomEvent).detail(registry));
  dispatchEvent(new CustomEvent('wallet-standard:app-ready', { detail: registry }));
}

/** It asks for the test signature only if the account is new. @throws WALLET_* */
export async function connect(wallet: Wallet): Promise<void> {
  const account = await connectAccount(wallet);
  const found = untestedSigner(wallet, account);
  adopt(wallet, readRemembered().tested.includes(found.address) ? found : await signerFromWallet(wallet, account));
}

/** Drops this tab's signer when another tab disconnects, or connects another account. */
export function followDisconnections(): void {
  onOtherTabs(() => {
    const { address } = readRemembered();
    if (address === (walletAddress.value ?? '')) return;
    replaceSigner(null);
    walletAddress.value = address || null;
  });
}

/**
 * Asks the remembered wallet for its account, but for no signature. A wallet that is locked, or has selected another
 * account, must be connected again. MetaMask ignores `silent`, so call it only while the dialog explains a prompt.
 */
export async function reconnect(): Promise<void> {
  const wallet = wallets.value.find(({ name }) => name === readRemembered().wallet);
  if (wallet === undefined || isReconnecting.value) return;
  const started = generation;
  isReconnecting.value = true;
  const found = await connectAccount(wallet, { silent: true })
    .then((account) => untestedSigner(wallet, account))
    .catch(() => null);
  if (generation !== started) return;
  if (found?.address === readRemembered().address) return adopt(wallet, found);
  disconnect();
  hasAccountChanged.value = found !== null;
}

function adopt(wallet: Wallet, tested: WalletSigner): void {
  const checkAccount = (): void => {
    const selected = Uint8Array.from(firstSigningAccount(wallet.accounts)?.publicKey ?? []);
    hasAccountChanged.value = !equalBytes(selected, tested.publicKey);
    if (hasAccountChanged.value) disconnect();
  };
  replaceSigner(tested);
  rememberConnection({ wallet: wallet.name, address: tested.address });
  stopListening = (wallet.features['standard:events'] as Events | undefined)?.on('change', checkAccount);
  // It may have changed during the prompt.
  checkAccount();
}

export function disconnect(): void {
  replaceSigner(null);
  rememberConnection(null);
}

function replaceSigner(next: WalletSigner | null): void {
  generation++;
  stopListening?.();
  stopListening = undefined;
  signer.value = next && toAccount(next);
  isReconnecting.value = false;
}
