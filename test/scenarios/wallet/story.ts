import type { Client } from '#sdk/client.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';
import type { Extension } from './extension.ts';
import type { Holder } from './holder.ts';

/** What the steps share. Each begins where the last one ended. */
export interface Story {
  readonly network: TestNetwork;
  readonly client: Client;
  readonly holder: Holder;
  readonly extension: Extension;
  /** The wallet's two accounts in hex, as `keys recover --solana` gives them. */
  readonly own: string;
  readonly second: string;
  /** The key file of the first account. */
  readonly ownKey: string;
}
