import { signal } from '@preact/signals';
import type { Intent } from '../wallet/intent.ts';
import type { mountWallet } from '../wallet/main.tsx';
import { walletAddress } from './connected.ts';
import { blocks, connection, health, nowMs, refreshCount, summaryCount } from './live.ts';

export { walletAddress };

/** File name of the wallet's bundle, next to this one. The build defines it. */
declare const WALLET: string;

export const hasWalletFailed = signal(false);

let mounted: ReturnType<typeof mountWallet> | undefined;

/** Loads the wallet's code, and opens its dialog. */
export async function openWallet(intent: Intent | null = null): Promise<void> {
  try {
    const bundle: { mountWallet: typeof mountWallet } = await import(new URL(WALLET, import.meta.url).href);
    mounted ??= bundle.mountWallet({ blocks, connection, health, nowMs, refreshCount, summaryCount, walletAddress });
    mounted.open(intent);
  } catch {
    hasWalletFailed.value = true;
  }
}
