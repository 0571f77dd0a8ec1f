import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { getRetention } from '#api/routes/node.ts';
import { loadConfig } from '#config/load.ts';
import type { Localnet } from '#local-network/localnet.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { LIMIT_MS, pauseBetweenPolls, retryUntil } from '#test/support/command.ts';
import { wipeHome } from '#test/support/edit-config.ts';
import type { LogWatcher } from './logs.ts';
import { SNAPSHOT_THRESHOLD_BLOCKS } from './network.ts';
import { pause } from './sample-file.ts';
import type { Tally } from './tally.ts';

/** The full node leaves this often. */
const CYCLE_MS = 45_000;
const AWAY_MS = 10_000;
const POLL_MS = 500;

/**
 * Stops the full node again and again, and waits until it has caught up. Every second time it is wiped and gets a new
 * peer ID, so that the validators see both a peer that returns and an endless series of new ones.
 */
export async function keepRejoining(network: Localnet, logs: LogWatcher, tally: Tally): Promise<void> {
  const { node, observer } = network.member(network.status.nodes.length);
  const { home, rpc_url } = node.status;
  await pause(AWAY_MS, tally.signal);
  await tally.repeat('A rejoin of the full node', CYCLE_MS, async (turn) => {
    const isWiped = turn % 2 === 1 && (await network.topHeight()) > SNAPSHOT_THRESHOLD_BLOCKS;
    const left = (await observer.height()) ?? 0;
    await node.stop();
    await pause(AWAY_MS, tally.signal);
    if (tally.signal.aborted) return;
    if (isWiped) {
      tally.report(...logs.read());
      rmSync(loadConfig(home).p2p.key_file);
      wipeHome(home);
      logs.rewind();
    }
    await node.start();
    const goal = await network.topHeight();
    const hasCaughtUp = async () => ((await observer.height()) ?? 0) >= goal;
    await retryUntil(`the full node reaches height ${goal}`, hasCaughtUp, LIMIT_MS, pauseBetweenPolls(POLL_MS));
    const { from_snapshot, blocks_from } = await withClient(rpc_url, (client) => client.call(getRetention));
    if (isWiped) assert.ok(from_snapshot, 'it did not restore a snapshot');
    else assert.ok(blocks_from <= left + 1, `it did not fetch the blocks after ${left}`);
    tally.count(isWiped ? 'restores' : 'rejoins');
  });
}
