import { signal } from '@preact/signals';
import { equalBytes } from '../../actors/pocket/chain/encoding/hex.ts';
import {
  canSignMessages,
  firstSigningAccount,
  signerFromWallet,
  type Wallet,
  type WalletSigner,
} from '../../sdk/client/wallet.ts';

/** The browser's wallets, and the connected account. */

const MAX_WALLETS = 20;

interface Events {
  on(event: 'change', listener: () => void): () => void;
}

export const wallets = signal<readonly Wallet[]>([]);
/** Invariant: it has passed the test signature, and is the wallet's selected account. */
export const signer = signal<WalletSigner | null>(null);
export const hasAccountChanged = signal(false);

let stopListening: (() => void) | undefined;

/** Wallet Standard's handshake, which works whether the page or the wallet loads first. */
export function discoverWallets(): void {
  const registry = {
    register(...added: Wallet[]) {
      wallets.value = [...new Set([...wallets.value, ...added.filter(canSignMessages)])].slice(0, MAX_WALLETS);
      return () => {
        wallets.value = wallets.value.filter((wallet) => !added.includes(wallet));
      };
    },
  };
  addEventListener('wallet-standard:register-wallet', (event) => (event as CustomEvent).detail(registry));
  dispatchEvent(new CustomEvent('wallet-standard:app-ready', { detail: registry }));
}

/** @throws WALLET_* */
export async function connect(wallet: Wallet): Promise<void> {
  const tested = await signerFromWallet(wallet);
  const checkAccount = (): void => {
    const selected = Uint8Array.from(firstSigningAccount(wallet.accounts)?.publicKey ?? []);
    hasAccountChanged.value = !equalBytes(selected, tested.publicKey);
    if (hasAccountChanged.value) disconnect();
  };
  disconnect();
  stopListening = (wallet.features['standard:events'] as Events | undefined)?.on('change', checkAccount);
  signer.value = tested;
  // It may have changed during the prompt.
  checkAccount();
}

export function disconnect(): void {
  stopListening?.();
  stopListening = undefined;
  signer.value = null;
}
