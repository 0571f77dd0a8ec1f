import '../data/zod-setup.ts';
import type { Signal } from '@preact/signals';
import { render } from 'preact';
import { walletAddress } from '../data/connected.ts';
import { labelLoader } from '../data/labels.ts';
import { blocks, connection, health, networkId, nowMs, refreshCount, summaryCount } from '../data/live.ts';
import { resumeDelivery, watchDelivery } from './delivery.ts';
import { request, WalletDialog } from './dialog.tsx';
import type { Intent } from './intent.ts';
import { discoverWallets, followDisconnections } from './session.ts';

interface PageState {
  readonly blocks: typeof blocks;
  readonly connection: typeof connection;
  readonly health: typeof health;
  readonly nowMs: typeof nowMs;
  readonly refreshCount: typeof refreshCount;
  readonly summaryCount: typeof summaryCount;
  readonly walletAddress: typeof walletAddress;
}

/** This bundle has its own copy of every module. It mirrors the page's state, so that only the page follows the node. */
export function mountWallet(page: PageState): { open(intent: Intent | null): void } {
  mirror(page.blocks, blocks);
  mirror(page.health, health);
  mirror(page.refreshCount, refreshCount);
  mirror(page.summaryCount, summaryCount);
  mirror(page.connection, connection);
  mirror(page.nowMs, nowMs);
  mirror(walletAddress, page.walletAddress);
  // The client signs for the first network that it has seen, and a second launch or a reset has another ID.
  const first = networkId.value;
  networkId.subscribe((id) => {
    if (id && first && id !== first) location.reload();
  });
  discoverWallets();
  followDisconnections();
  watchDelivery();
  summaryCount.subscribe(() => {
    if (request.peek() !== null) void labelLoader.refresh();
  });
  render(<WalletDialog />, document.body.appendChild(document.createElement('div')));
  return {
    open(intent) {
      void labelLoader.refresh();
      resumeDelivery();
      request.value = { intent };
    },
  };
}

function mirror<T>(source: Signal<T>, copy: Signal<T>): void {
  source.subscribe((value) => {
    copy.value = value;
  });
}
