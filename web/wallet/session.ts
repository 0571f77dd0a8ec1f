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
import { readRemembered, rememberConnection } from '../data/connected.ts';

/** The browser's wallets, and the connected account. */

const MAX_WALLETS = 20;

interface Events {
  on(event: 'change', listener: () => void): () => void;
}

export const wallets = signal<readonly Wallet[]>([]);
/** Invariant: it has passed the test signature, and is the wallet's selected account. */
export const signer = signal<WalletSigner | null>(null);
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
      const remembered = usable.find(({ name }) => name === readRemembered().wallet);
      if (remembered !== undefined && signer.value === null) void reconnect(remembered);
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

/** It asks for no signature. A wallet that is locked, or has selected another account, must be connected again. */
async function reconnect(wallet: Wallet): Promise<void> {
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
  replaceSigner(wallet, tested);
  stopListening = (wallet.features['standard:events'] as Events | undefined)?.on('change', checkAccount);
  // It may have changed during the prompt.
  checkAccount();
}

export function disconnect(): void {
  replaceSigner(null, null);
}

function replaceSigner(wallet: Wallet | null, next: WalletSigner | null): void {
  generation++;
  stopListening?.();
  stopListening = undefined;
  signer.value = next;
  isReconnecting.value = false;
  rememberConnection(wallet && next && { wallet: wallet.name, address: next.address });
}
