import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { homeLayout } from '../../actors/home-layout.ts';
import { fromHex } from '../../actors/pocket/chain/encoding/hex.ts';
import { parseGenesis } from '../../actors/pocket/chain/genesis/parse-genesis.ts';
import { loadKey } from '../../actors/pocket/keys/keystore.ts';
import { sumMetric } from '../../local-network/node-observer.ts';
import { assertOneChain } from '../support/checks/load.ts';
import { eventually } from '../support/eventually.ts';
import { LyingPeer } from '../support/faults/lying-peer.ts';
import { fetchText } from '../support/http.ts';
import { InProcessNetwork } from '../support/networks/in-process-network.ts';

/** A node that has lost all its blocks catches up beside a dishonest peer. `generations` syncs under load. */

const LIMIT_MS = 600_000;
const LOAD_TPS = 20;
/** Almost no block interval, which gives hundreds of blocks in seconds. */
const GENESIS = { block_interval_ms: 20, empty_block_interval_ms: 20 };
/** How far the node is behind. Set the variable for a longer run. */
const BLOCKS = Number(process.env.POTOROO_SYNC_BLOCKS ?? 25);
/** The blocks to wait for at once. On a busy machine, all of them would exceed the time limit. */
const STRIDE = 20;
const LATE = 4;
const LIAR = 3;
const HONEST = [1, 2, LATE];

/** Values of a counter that are above zero, by one of its labels. */
function counts(text: string, name: string, label: string): Map<string, number> {
  const found = new Map<string, number>();
  for (const line of text.split('\n')) {
    const value = Number(line.split(' ').at(-1));
    const is = new RegExp(`[{,]${label}="([^"]*)"`).exec(line)?.[1];
    if (line.startsWith(`${name}{`) && is !== undefined && value > 0) found.set(is, value);
  }
  return found;
}

test('a validator that serves forged blocks is detected, and the other peers suffice', {
  timeout: LIMIT_MS,
}, async (t) => {
  const network = await InProcessNetwork.start(LOAD_TPS, undefined, { genesis: GENESIS, loaded: 2 });
  t.after(() => network.stop());
  const entry = (number: number) => network.entries[number - 1]!;
  const metrics = (number: number) => fetchText(`${entry(number).metrics_url}/metrics`);
  const honest = HONEST.map((number) => network.clients[number - 1]!);
  for (let height = STRIDE; height < BLOCKS; height += STRIDE) await network.reaches(height);
  await network.reaches(BLOCKS);
  await Promise.all([network.stopNode(LATE), network.stopNode(LIAR)]);
  network.wipe(LATE);

  const { genesis, validatorKey } = homeLayout(entry(LIAR).home);
  const liar = await LyingPeer.start({
    genesis: parseGenesis(readFileSync(genesis, 'utf8')),
    seed: (await loadKey(validatorKey)).seed,
    listen: entry(LIAR).p2p_address,
    peers: network.entries.map(({ p2p_address }) => p2p_address),
    source: fromHex(entry(1).address),
  });
  t.after(() => liar.stop());
  await network.until('the liar is in the network', () => liar.isReady);
  await network.startNode(LATE);
  await network.until('the late node has found a lie, and has accused the liar', async () => {
    const text = await metrics(LATE);
    const reasons = counts(text, 'potoroo_consensus_bad_peers_total', 'reason');
    const isFound = reasons.has('qc_invalid') || reasons.has('wrong_block');
    return isFound && counts(text, 'potoroo_p2p_violations_total', 'reason').has('sync_lie');
  });
  await network.until('the liar is shut out', async () => {
    const texts = await Promise.all(HONEST.map(metrics));
    return texts.some((text) => sumMetric(text, 'potoroo_p2p_bans_total') > 0);
  });
  // Three of four are a quorum: the late one votes again.
  const goal = (await network.top()) + 3;
  await network.reaches(goal, honest);
  await assertOneChain(honest, goal, []);

  // Metrics are cached, and blocks this quick may leave the node behind once more.
  await eventually(network, 'its metrics show that it is in sync', async () => {
    const states = counts(await metrics(LATE), 'potoroo_consensus_sync_state', 'state');
    assert.deepEqual([...states.keys()], ['pacemaker']);
  });
  const text = await metrics(LATE);
  assert.ok(sumMetric(text, 'potoroo_consensus_sync_blocks_fetched_total') >= BLOCKS);
  for (const line of text.match(/^.*outcome="lie".*$/gm) ?? []) assert.ok(line.includes(entry(LIAR).address), line);
  const log = readFileSync(entry(LATE).log, 'utf8');
  assert.match(log, /writing the genesis state/);
  assert.match(log, /"to":"sync_mode".*behind the network: syncing/);
  assert.match(log, /"to":"pacemaker".*synced with the network/);
});
