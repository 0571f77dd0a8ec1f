import { signal } from '@preact/signals';
import { isOutage } from '#api/client/errors.ts';
import { getHealth } from '#api/routes/node.ts';
import type { Intent } from '../wallet/intent.ts';
import type { mountWallet } from '../wallet/main.tsx';
import { api } from './api.ts';
import { readRemembered, walletAddress } from './connected.ts';
import { blocks, connection, health, nowMs, refreshCount, summaryCount } from './live.ts';
import { onOtherTabs } from './other-tabs.ts';
import { Query } from './query.ts';

export { walletAddress };

/** File name of the wallet's bundle, next to this one. The build defines it. */
declare const WALLET: string;

/** `outage`: it is loaded again when the node is back. `missing`: the node responds, but has other files now. */
export const walletFailure = signal<'outage' | 'missing' | null>(null);

let mounted: ReturnType<typeof mountWallet> | undefined;
let failedLoads = 0;

/** It repeats its request until the node responds. */
const recovery = new Query(
  () => api.call(getHealth),
  ({ error }) => {
    if (!isOutage(error)) void loadWallet().then(() => (walletFailure.value = mounted ? null : 'missing'));
  },
);

/** Loads the wallet's code, and opens its dialog. */
export async function openWallet(intent: Intent | null = null): Promise<void> {
  await loadWallet();
  walletFailure.value = mounted ? null : 'outage';
  if (mounted) mounted.open(intent);
  else void recovery.refresh();
}

/** Shows the account that another tab has connected or disconnected. A loaded wallet does that itself. */
export function followConnections(): void {
  onOtherTabs(() => {
    if (mounted === undefined) walletAddress.value = readRemembered().address || null;
  });
}

async function loadWallet(): Promise<void> {
  // A browser remembers that the import of a URL has failed.
  const url = new URL(failedLoads === 0 ? WALLET : `${WALLET}#${failedLoads}`, import.meta.url).href;
  try {
    const bundle: { mountWallet: typeof mountWallet } = await import(url);
    mounted ??= bundle.mountWallet({ blocks, connection, health, nowMs, refreshCount, summaryCount, walletAddress });
  } catch {
    failedLoads++;
  }
}
