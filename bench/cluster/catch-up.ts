import { latestHeight } from '../../cli/client/block-hashes.ts';
import { NodeClient } from '../../cli/client/node-client.ts';
import { LoadDriver } from '../../cli/load/driver.ts';
import { until } from '../../test/support/command.ts';
import type { LoadSigner } from './network.ts';
import { type LoadMetrics, startCluster } from './under-load.ts';
import type { Validator } from './validator.ts';

/** Transfers per second while the chain is built. */
const RATE = 50;
const CHAIN_MS = 600_000;

/**
 * Builds a chain, then wipes and restarts the last validator while the others continue. Measures blocks per second
 * from its first block until it has all that it missed.
 */
export async function catchUp(
  validators: readonly Validator[],
  signer: LoadSigner,
  blocks: number,
): Promise<Pick<LoadMetrics, 'blocks_per_s'>> {
  await startCluster(validators);
  const [late, others] = [validators.at(-1)!, validators.slice(0, -1)];
  const driver = new LoadDriver({ ...signer, urls: others.map(({ url }) => url), rate: RATE, remember: false });
  const client = new NodeClient(late.url);
  try {
    await driver.start();
    await until(`${blocks} blocks`, () => driver.height >= blocks, CHAIN_MS);
    await late.stop();
    late.wipe();
    const missed = Number(driver.height);
    // Time from its first block, because it may sync many before it reports that it is up.
    const [first] = await Promise.all([heightFrom(client, 1), late.start()]);
    const last = await heightFrom(client, missed);
    return { blocks_per_s: (1_000 * (last.height - first.height)) / (last.atMs - first.atMs) };
  } finally {
    driver.close();
    client.close();
  }
}

/** The first observed height of a validator that is at least the given one. */
function heightFrom(client: NodeClient, least: number): Promise<{ height: number; atMs: number }> {
  const look = async (): Promise<{ height: number; atMs: number } | undefined> => {
    const height = await latestHeight(client).catch(() => 0);
    return height >= least ? { height, atMs: performance.now() } : undefined;
  };
  return until(`height ${least}`, look, CHAIN_MS);
}
