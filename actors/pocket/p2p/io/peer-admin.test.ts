import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { DEFAULT_BAN_MS } from '../core/peer-control.ts';
import { addressOfValidator, hexOf, startNode, type TestNode, until, untilValidators } from '../testing/network.ts';

const directory = temporaryDirectory();

const list = ({ network }: TestNode) => network.admin.list();
const states = (node: TestNode): string[] => list(node).peers.map(({ origin, state }) => `${origin} ${state}`);
const ban = ({ network }: TestNode, peer: string) =>
  network.admin.change({ kind: 'ban', peer, durationMs: DEFAULT_BAN_MS });
const change = ({ network }: TestNode, kind: 'add' | 'remove' | 'unban', peer: string) =>
  network.admin.change({ kind, peer });
const dials = (node: TestNode): Promise<number> => node.metric('potoroo_p2p_dials_total');

describe('the operator', { concurrency: true }, () => {
  it('adds and removes peers, and both changes outlast a restart', async (t) => {
    const configured = await startNode(t, { index: 1, discover: false });
    const added = await startNode(t, { index: 2, discover: false });
    const options = { index: 0, peers: [configured.address], rulesFile: join(directory, 'added.json') };
    const first = await startNode(t, options);
    const address = `/ip4/127.0.0.1/tcp/${added.port}`;
    assert.equal((await change(first, 'add', address)).changed, true);
    assert.equal((await change(first, 'add', address)).changed, false);
    await untilValidators(2, first);
    const { direction, version, ...row } = list(first).peers.find(({ origin }) => origin === 'added')!;
    assert.deepEqual(row, {
      peer_id: added.network.peerId,
      address: hexOf(2),
      multiaddr: address,
      state: 'validator',
      origin: 'added',
      queue: 0,
      carries: [],
      private: false,
      score: 0,
    });
    assert.match(`${direction} ${version}`, /^outbound 1\.\d\.0$/);
    await change(first, 'remove', hexOf(1));
    await untilValidators(0, configured);
    await first.stop();

    const second = await startNode(t, options);
    await untilValidators(1, second);
    assert.deepEqual(states(second), ['added validator', 'config removed']);
    await change(second, 'remove', added.network.peerId);
    await change(second, 'add', `/ip4/127.0.0.1/tcp/${configured.port}`);
    await until(() => states(second).join() === 'config validator', 'the configured peer');
    assert.deepEqual(JSON.parse(readFileSync(options.rulesFile, 'utf8')).added, []);
  });

  it('bans a peer in both directions and across a restart, until the ban expires', async (t) => {
    let aheadMs = 0;
    const clock = { ...systemClock, now: () => Date.now() + aheadMs };
    const peer = await startNode(t, { index: 1 });
    const options = { index: 0, peers: [peer.address], rulesFile: join(directory, 'banned.json'), clock };
    const first = await startNode(t, options);
    await untilValidators(1, first);
    const { until: end, validator } = await first.network.admin.change({
      kind: 'ban',
      peer: `/ip4/127.0.0.1/tcp/${peer.port}`,
      durationMs: 600_000,
    });
    assert.ok(validator);
    await untilValidators(0, peer);
    await assert.rejects(change(first, 'add', peer.address), { code: 'PEER_BANNED' });
    await first.stop();

    const second = await startNode(t, options);
    assert.deepEqual(list(second).bans, [{ peer: peer.network.peerId, until: end, by: 'operator' }]);
    assert.deepEqual(states(second), ['config banned']);
    await change(peer, 'add', second.address);
    const refusals = () => second.violations('upgrade_failed');
    await until(async () => (await refusals()) >= 2, 'the refusals');
    assert.deepEqual([second.connected, await dials(second)], [[0], 0]);
    aheadMs = 600_000;
    await untilValidators(1, second);
    assert.deepEqual(list(second).bans, []);
  });

  it('bans a validator whatever its node key, also for discovery, and lifts the ban', async (t) => {
    const address = hexOf(2);
    const hub = await startNode(t, { index: 1 });
    const node = await startNode(t, { index: 0 });
    await ban(node, address);
    const banned = await startNode(t, { index: 2, peers: [hub.address], discover: false });
    await until(() => hub.network.peers().peers[0]?.addresses.length === 1, 'the identified peer');
    await change(node, 'add', hub.address);
    await untilValidators(1, node);

    const replacement = await startNode(t, { index: 2, peers: [node.address], discover: false });
    await until(async () => (await dials(replacement)) >= 3, 'the repeated attempts');
    assert.deepEqual([node.known(), await dials(node)], [[hexOf(1)], 1]);
    await replacement.stop();

    assert.equal((await change(node, 'unban', address)).changed, true);
    await untilValidators(2, banned);
    assert.equal((await change(node, 'unban', address)).changed, false);
  });

  it('cannot ban the last validator that its own could reach', async (t) => {
    const peer = await startNode(t, { index: 1 });
    const node = await startNode(t, { index: 0, peers: [peer.address] });
    await untilValidators(1, node);
    for (const index of [2, 3]) await ban(node, hexOf(index));
    for (const name of [hexOf(1), peer.network.peerId, peer.address])
      await assert.rejects(ban(node, name), { code: 'PEER_NEEDED' });
    await change(node, 'unban', hexOf(2));
    assert.equal((await ban(node, hexOf(1))).changed, true);
  });

  it('sees and lifts a ban for protocol violations', async (t) => {
    const peer = await startNode(t, { index: 1 });
    const node = await startNode(t, { index: 0, peers: [peer.address] });
    await untilValidators(1, node);
    node.network.accuse(addressOfValidator(1), 'a false block');
    assert.equal(list(node).peers[0]!.score, 67);
    node.network.accuse(addressOfValidator(1), 'a false block');
    assert.equal(list(node).bans[0]?.by, 'score');
    await untilValidators(0, node);
    await change(node, 'unban', peer.network.peerId);
    await untilValidators(1, node);
  });

  it('gets a coded error for a bad argument, a damaged file or one that cannot be written', async (t) => {
    const rulesFile = join(directory, 'damaged.json');
    const damaged = '{"version": 1, "bans": [{"peer": "nobody"}]}';
    writeFileSync(rulesFile, damaged);
    const node = await startNode(t, { index: 0, rulesFile });
    const other = hexOf(1);
    const own = [node.address, node.network.peerId, `/ip4/127.0.0.1/tcp/${node.port}`];
    for (const text of ['nobody', '/ip4/127.0.0.1/udp/1', '/ip4/127.0.0.1/tcp/0', own[1]!.slice(0, -1), ...own]) {
      await assert.rejects(ban(node, text), { code: 'PEER_INVALID' }, text);
    }
    await assert.rejects(change(node, 'add', other), { code: 'PEER_INVALID' });
    await assert.rejects(change(node, 'remove', other), { code: 'PEER_UNKNOWN' });
    await assert.rejects(ban(node, '/ip4/127.0.0.1/tcp/1'), { code: 'PEER_UNKNOWN' });
    await assert.rejects(ban(node, other), { code: 'PEER_RULES_INVALID', message: /bans\.0\.peer is invalid/ });
    assert.equal(readFileSync(rulesFile, 'utf8'), damaged);
    writeFileSync(rulesFile, Buffer.from('\ufeff{"version": 1}\r\n', 'utf16le'));
    assert.equal((await ban(node, other)).changed, true);

    const unwritable = await startNode(t, { index: 0, rulesFile: join(directory, 'absent', 'rules.json') });
    await assert.rejects(ban(unwritable, other), { code: 'PEER_RULES_UNWRITABLE' });
    assert.deepEqual(list(unwritable).bans, []);
  });
});
