import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { fromHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { loadKey } from '#keys/keystore.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { wipeHome } from '#test/support/edit-config.ts';
import { eventually } from '#test/support/eventually.ts';
import { LyingPeer } from '#test/support/faults/lying-peer.ts';
import { fetchText } from '#test/support/http.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';

/** A node that has lost all its blocks catches up beside a dishonest peer. `generations` syncs under load. */

const LIMIT_MS = 600_000;
/** How far the node is behind. Set the variable for a longer run. */
const BLOCKS = Number(process.env.POTOROO_SYNC_BLOCKS ?? 25);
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
  const network = await TestNetwork.start(temporaryDirectory(), { validators: 4, genesis: WITH_OUTAGES });
  t.after(() => network.stop());
  const metrics = (number: number) => fetchText(`${network.node(number).metrics_url}/metrics`);
  await network.reaches(await network.advanceTo(BLOCKS, { transfers: 5 }));
  await network.control('stop', LATE, LIAR);
  wipeHome(network.node(LATE).home);

  const { genesis, validatorKey } = network.home(LIAR);
  const liar = await LyingPeer.start({
    genesis: parseGenesis(readFileSync(genesis, 'utf8')),
    seed: (await loadKey(validatorKey)).seed,
    listen: network.node(LIAR).p2p_address,
    peers: network.nodes.map(({ p2p_address }) => p2p_address),
    source: fromHex(network.node(1).address),
  });
  t.after(() => liar.stop());
  await network.until('the liar is in the network', () => liar.isReady);
  await network.control('start', LATE);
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
  await network.advance(3);
  await network.assertAgreement(HONEST);

  // Metrics are cached.
  await eventually(network, 'its metrics show that it is in sync', async () => {
    const states = counts(await metrics(LATE), 'potoroo_consensus_sync_state', 'state');
    assert.deepEqual([...states.keys()], ['pacemaker']);
  });
  const text = await metrics(LATE);
  assert.ok(sumMetric(text, 'potoroo_consensus_sync_blocks_fetched_total') >= BLOCKS);
  for (const line of text.match(/^.*outcome="lie".*$/gm) ?? [])
    assert.ok(line.includes(network.node(LIAR).address), line);
  const log = readFileSync(network.node(LATE).log, 'utf8');
  assert.match(log, /writing the genesis state/);
  assert.match(log, /"to":"sync_mode".*behind the network: syncing/);
  assert.match(log, /"to":"pacemaker".*synced with the network/);
});
