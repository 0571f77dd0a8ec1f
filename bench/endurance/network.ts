import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeLayout } from '../../actors/home-layout.ts';
import { type LocalnetLayout, localnetLayout } from '../../local-network/files.ts';
import type { Localnet } from '../../local-network/localnet.ts';
import { withLocalnet } from '../../local-network/open.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { BIN } from '../../test/support/command.ts';
import { editConfig } from '../../test/support/edit-config.ts';
import type { Settings } from './sample.ts';

export const ETHEREUM_SERVICE = '0021';
/** A new node syncs from a snapshot once the chain is longer. */
export const SNAPSHOT_THRESHOLD_BLOCKS = 200;

const PRELOAD = new URL('./collect-garbage.js', import.meta.url);
/** History and replay window are full after 500 blocks, and so have turned over many times by the second half. */
const DATABASE = { retention: 500, snapshot_interval_blocks: 150 };
const TX_WINDOW_BLOCKS = 500;
/** The load fills it within minutes. */
const GATEWAY_CACHE_BYTES = 131_072;
/**
 * Relay roles poll the height four times a second, so their windows need more of these short blocks than a local network
 * has. Sessions are still short enough to fill the lists of earnings and reports in the first half.
 */
const PARAMS = {
  blocks_per_session: '30',
  session_grace: '6',
  claim_window_open_offset: '6',
  claim_window_close_offset: '23',
  proof_window_close_offset: '23',
  app_unstaking_blocks: '300',
  servicer_unstaking_blocks: '300',
  fisherman_unstaking_blocks: '300',
  gateway_unstaking_blocks: '300',
};

/**
 * Runs `use` on a new network of validators with all relay roles, and one full node, which is the last.
 * @param backendUrl serves ETHEREUM_SERVICE
 * @param onExit is told when a node exits by itself
 */
export function withNetwork(
  { validators, interval }: Settings,
  backendUrl: string,
  onExit: (text: string) => void,
  use: (network: Localnet, layout: LocalnetLayout) => Promise<void>,
): Promise<void> {
  const directory = temporaryDirectory();
  const layout = localnetLayout(join(directory, 'network'));
  const genesis = join(directory, 'genesis.json');
  const intervals = { block_interval_ms: interval, empty_block_interval_ms: interval };
  writeFileSync(genesis, JSON.stringify({ ...intervals, tx_window_blocks: TX_WINDOW_BLOCKS, params: PARAMS }));
  const options = { validators, fullNodes: 1, genesis, services: { [ETHEREUM_SERVICE]: backendUrl } };
  const note = (text: string): void => (text.includes(' exited ') ? onExit(text) : undefined);
  // The nodes inherit this process's environment.
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import ${PRELOAD}`;
  return withLocalnet(layout, options, { script: BIN, note }, async (network) => {
    for (const { home } of network.status.nodes) configure(home);
    await network.start();
    await use(network, layout);
  });
}

function configure(home: string): void {
  editConfig(homeLayout(home), (config) => ({
    ...config,
    database: { ...config.database, ...DATABASE },
    consensus: { ...config.consensus, snapshot_threshold_blocks: SNAPSHOT_THRESHOLD_BLOCKS },
    gateway: {
      ...config.gateway,
      cache_bytes: GATEWAY_CACHE_BYTES,
      services: { [ETHEREUM_SERVICE]: { cache: true, sync_check: true } },
    },
  }));
}
