import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { homeLayout } from '#config/home-layout.ts';
import { type LocalnetLayout, localnetLayout } from '#local-network/files.ts';
import type { Localnet } from '#local-network/localnet.ts';
import { withLocalnet } from '#local-network/open.ts';
import type { NetworkOptions } from '#local-network/setup/network.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { BIN, until } from '#test/support/command.ts';
import { editConfig } from '#test/support/edit-config.ts';
import type { Settings } from './sample.ts';
import type { Tally } from './tally.ts';

export const ETHEREUM_SERVICE = '0021';
export const NODE_EXITED = 'A node exited';
/** A new node syncs from a snapshot once the chain is longer. */
export const SNAPSHOT_THRESHOLD_BLOCKS = 200;

/** The load begins at this height, when every role has a session. */
const FIRST_HEIGHT = 5;
/** Enough for the default replay window and two snapshots. */
const PLAIN_RETENTION_BLOCKS = 2_000;
const PRELOAD = new URL('./collect-garbage.ts', import.meta.url);
/** A sixth of the samples then follows a collection, which is enough for their floor. */
const COLLECT_MS = 60_000;
/** At their highest rate of blocks, nodes leave tens of MB of dead buffers in a minute. */
const PLAIN_COLLECT_MS = 5_000;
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

type Use = (network: Localnet, layout: LocalnetLayout) => Promise<void>;

/**
 * Runs `use` on validators with all relay roles, whose threads collect their garbage every minute.
 * @param backendUrl serves ETHEREUM_SERVICE
 */
export function withRelayNetwork(settings: Settings, backendUrl: string, tally: Tally, use: Use): Promise<void> {
  collectGarbageEvery(COLLECT_MS);
  const genesis = { tx_window_blocks: TX_WINDOW_BLOCKS, params: PARAMS };
  return withNetwork(
    settings,
    { options: { services: { [ETHEREUM_SERVICE]: backendUrl } }, genesis, configure },
    tally,
    use,
  );
}

/** Runs `use` on nodes with their defaults, except that they prune and collect their garbage often. */
export function withPlainNetwork(settings: Settings, tally: Tally, use: Use): Promise<void> {
  collectGarbageEvery(PLAIN_COLLECT_MS);
  const prune = (home: string): void =>
    editConfig(homeLayout(home), (config) => ({
      ...config,
      database: { ...config.database, retention: PLAIN_RETENTION_BLOCKS },
    }));
  return withNetwork(settings, { options: { relays: false }, genesis: {}, configure: prune }, tally, use);
}

/** The nodes inherit this process's environment. */
function collectGarbageEvery(intervalMs: number): void {
  process.env.NODE_OPTIONS = `${process.env.NODE_OPTIONS ?? ''} --import ${PRELOAD}?interval_ms=${intervalMs}`;
}

/** Runs `use` on a new network with one full node, which is the last. */
function withNetwork(
  { validators, interval }: Settings,
  setup: { options: NetworkOptions; genesis: object; configure: (home: string) => void },
  tally: Tally,
  use: Use,
): Promise<void> {
  const directory = temporaryDirectory();
  const layout = localnetLayout(join(directory, 'network'));
  const genesis = join(directory, 'genesis.json');
  writeFileSync(
    genesis,
    JSON.stringify({ block_interval_ms: interval, empty_block_interval_ms: interval, ...setup.genesis }),
  );
  const options = { validators, fullNodes: 1, genesis, ...setup.options };
  const note = (detail: string): void =>
    detail.includes(' exited ') ? tally.report({ what: NODE_EXITED, detail }) : undefined;
  return withLocalnet(layout, options, { script: BIN, note }, async (network) => {
    for (const { home } of network.status.nodes) setup.configure(home);
    await network.start();
    for (const { number } of network.status.nodes) {
      const { observer } = network.member(number);
      await until('the first blocks', async () => ((await observer.height()) ?? 0) >= FIRST_HEIGHT);
    }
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
