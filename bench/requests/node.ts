import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { loadAccounts } from '#local-network/load/accounts.ts';
import { LoadDriver } from '#local-network/load/driver.ts';
import type { Client } from '#sdk/client/client.ts';
import type { Signer } from '#sdk/client/signer.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { withNetwork } from '../cluster/network.ts';
import type { Build } from '../cluster/validator.ts';
import type { Workload } from '../cluster/workload.ts';
import { comparedSystem, SETTLE_SECONDS } from '../support/comparison.ts';

const WALLETS = 100;
export const READERS = 8;
/** Transfers per second. They keep the block rate the same with and without the measured requests. */
const BACKGROUND_RATE = 20;

interface Wallet {
  /** From the build of its node. */
  readonly client: Client;
  readonly signer: Signer;
  readonly address: Uint8Array;
}

/** The only validator of a chain, and its users. */
export interface MeasuredNode {
  readonly build: Build;
  readonly pid: number;
  readonly url: string;
  /** The value of `performance.now()` from which it can be measured. */
  readonly settledMs: number;
  readonly workload: Workload;
  readonly reader: NodeClient;
  readonly wallets: readonly Wallet[];
}

/** Starts a chain for one build. On a shared chain, each node would also pay for the transfers of the other. */
export async function withNode<T>(
  build: Build,
  workload: Workload,
  use: (node: MeasuredNode) => Promise<T>,
): Promise<T> {
  const entry = pathToFileURL(join(build.checkout, 'dist', 'client', 'index.js'));
  const library = (await import(entry.href)) as typeof import('#sdk/client.ts');
  return withNetwork(
    { system: comparedSystem([build]), workload, validators: 1 },
    async ({ validators, processes, signer }) => {
      const { url } = validators[0]!;
      const wallets = loadAccounts(signer.seed)
        .slice(0, WALLETS)
        .map(({ seed, address }) => ({
          client: new library.Client(url),
          signer: library.signerFromKey(seed),
          address,
        }));
      const reader = new NodeClient(url, { connections: READERS });
      const options = { ...signer, urls: [url], rate: BACKGROUND_RATE, remember: false };
      const driver = new LoadDriver(options, { source: workload.supply() });
      try {
        await driver.start();
        const settledMs = performance.now() + 1_000 * SETTLE_SECONDS;
        return await use({ build, pid: processes[0]!.pid, url, settledMs, workload, reader, wallets });
      } finally {
        driver.close();
        reader.close();
      }
    },
  );
}
