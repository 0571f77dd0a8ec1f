import { LoadDriver } from '../../cli/load/driver.ts';
import { until } from '../../test/support/command.ts';
import { type Network, reachHeight } from './network.ts';
import type { LoadMetrics } from './under-load.ts';

/** Transfers per second while the chain is built. */
const RATE = 50;
const CHAIN_MS = 600_000;

/**
 * Builds a chain, then wipes and restarts the last validator while the others continue. Measures blocks per second
 * from its first block until it has all that it missed.
 */
export async function catchUp(
  { validators, processes, signer }: Network,
  blocks: number,
): Promise<Pick<LoadMetrics, 'blocks_per_s'>> {
  const [late, others] = [validators.at(-1)!, validators.slice(0, -1)];
  const driver = new LoadDriver({ ...signer, urls: others.map(({ url }) => url), rate: RATE, remember: false });
  try {
    await driver.start();
    await until(`${blocks} blocks`, () => driver.height >= blocks, CHAIN_MS);
    await processes.at(-1)!.stop();
    late.wipe();
    const missed = Number(driver.height);
    processes[others.length] = late.start();
    const first = await reachHeight(late.url, 1, processes, CHAIN_MS);
    const startMs = performance.now();
    const last = await reachHeight(late.url, missed, processes, CHAIN_MS);
    return { blocks_per_s: (1_000 * (last - first)) / (performance.now() - startMs) };
  } finally {
    driver.close();
  }
}
