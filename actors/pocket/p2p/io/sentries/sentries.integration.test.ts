import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { encodeFrame } from '#runtime/formats/frame.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { FRAME_SENTRY_HELLO } from '../../core/frame-kinds.ts';
import { encodeHello, P2P_VERSION } from '../../core/handshake.ts';
import {
  addressOfValidator,
  hexOf,
  seedOf,
  startNode,
  type TestNode,
  type TestNodeOptions,
  testSigner,
  until,
  untilValidators,
  untilViolations,
} from '../../testing/network.ts';
import { certificateOf, openConsensus, startPeer } from '../../testing/scripted-peer.ts';

/** The first index of a key that is not in the genesis file. */
let nextFullNode = 10;

async function start(t: TestContext, options: TestNodeOptions): Promise<TestNode> {
  return startNode(t, { index: nextFullNode++, ...options });
}

function startSentry(t: TestContext, validators: number[], options: TestNodeOptions = {}): Promise<TestNode> {
  return start(t, { privatePeers: validators.map(hexOf), ...options });
}

function startHidden(t: TestContext, index: number, sentries: TestNode[], options: TestNodeOptions = {}) {
  return start(t, { index, sentries: sentries.map(({ address }) => address), ...options });
}

const problemsOf = (node: TestNode): string[] =>
  node.network.peers().problems.map(({ code, detail }) => `${code} ${detail}`);
const arrives = (node: TestNode, message: Uint8Array, copies = 1): Promise<void> =>
  until(() => node.copiesOf(message).length >= copies, `${copies} copies of the message`);

/** A public validator 0, and validator 1 behind two sentries that know only validator 0. */
async function startTwoSentries(t: TestContext, options: TestNodeOptions = {}) {
  const open = await start(t, { index: 0, ...options });
  const sentries = await Promise.all([0, 1].map(() => startSentry(t, [1], { peers: [open.address], ...options })));
  const hidden = await startHidden(t, 1, sentries, options);
  await until(
    () => open.network.admin.list().peers.filter(({ carries }) => carries.includes(hexOf(1))).length === 2,
    'both sentries',
  );
  await until(() => problemsOf(hidden).length === 0, 'both links');
  return { open, sentries, hidden };
}

// All hosts share one thread, on which too many handshakes at once would time out together.
describe('sentries', { concurrency: 3 }, () => {
  it('carry messages in both directions, and either one may fail', async (t) => {
    const { open, sentries, hidden } = await startTwoSentries(t);
    const [block, vote] = [randomBytes(300_000), randomBytes(200)];
    hidden.network.sender.broadcast(block);
    open.network.sender.send([addressOfValidator(1)], vote);
    await Promise.all([arrives(open, block, 2), arrives(hidden, vote, 2)]);
    // Consensus must not take a sentry for the author: it would blame the validator for what the sentry alters.
    const names = [...open.copiesOf(block), ...hidden.copiesOf(vote)].map(({ from }) => from);
    assert.equal(new Set([...names, hexOf(0), hexOf(1)]).size, 6);
    assert.deepEqual(sentries[0]!.received, [], 'a sentry only follows the chain');

    await sentries[0]!.stop();
    await until(() => problemsOf(hidden).join() === `SENTRY_UNREACHABLE ${sentries[0]!.address}`, 'the report');
    const [proposal, answer] = [randomBytes(200), randomBytes(200)];
    open.network.sender.broadcast(proposal);
    hidden.network.sender.send([addressOfValidator(0)], answer);
    await Promise.all([arrives(hidden, proposal), arrives(open, answer)]);

    await hidden.stop();
    await untilValidators(0, open);
  });

  it('find each other through discovery, so that two hidden validators connect', async (t) => {
    const seed = await start(t, {});
    const [one, other] = await Promise.all([0, 1].map((index) => startSentry(t, [index], { peers: [seed.address] })));
    const [first, second] = await Promise.all([startHidden(t, 0, [one!]), startHidden(t, 1, [other!])]);
    await untilValidators(1, first, second);
    const [block, vote] = [randomBytes(100_000), randomBytes(200)];
    first.network.sender.broadcast(block);
    second.network.sender.send([addressOfValidator(0)], vote);
    await Promise.all([arrives(second, block), arrives(first, vote)]);
  });

  it('carry several validators, also to each other, and need no observer slot', async (t) => {
    const open = await start(t, { index: 0, maxObservers: 0 });
    const sentry = await startSentry(t, [1, 2], { peers: [open.address], maxObservers: 0 });
    const [first, second] = await Promise.all([startHidden(t, 1, [sentry]), startHidden(t, 2, [sentry])]);
    await untilValidators(2, open, first, second);
    const [proposal, vote] = [randomBytes(200), randomBytes(200)];
    second.network.sender.broadcast(proposal);
    first.network.sender.send([addressOfValidator(2)], vote);
    await Promise.all([arrives(open, proposal), arrives(first, proposal), arrives(second, vote)]);
    assert.deepEqual(second.copiesOf(proposal), []);
    assert.deepEqual(open.copiesOf(vote), []);
  });

  it('are found under each of their validators', async (t) => {
    const peersFile = join(temporaryDirectory(), 'peers.json');
    const seed = await start(t, { peersFile });
    const shared = await startSentry(t, [1, 2], { peers: [seed.address], discover: false });
    await Promise.all([1, 2].map((index) => startHidden(t, index, [shared])));
    await untilValidators(2, seed);
    await until(
      () => existsSync(peersFile) && JSON.parse(readFileSync(peersFile, 'utf8')).peers.length === 2,
      'an entry for each validator',
    );
  });

  it('exchange transactions through their validator if nothing else links them', async (t) => {
    const ends = await Promise.all([0, 2].map((index) => start(t, { index, discover: false })));
    const sentries = await Promise.all(
      ends.map(({ address }) => startSentry(t, [1], { peers: [address], discover: false })),
    );
    const hidden = await startHidden(t, 1, sentries);
    await untilValidators(2, hidden);
    await until(() => {
      ends[0]!.network.gossip(joinByteList([randomBytes(8)]));
      return ends[1]!.batches.length > 0;
    }, 'a transaction');
  });

  it('take part in trees as members and as authors', async (t) => {
    const { open, sentries, hidden } = await startTwoSentries(t, { tree: 'always' });
    const other = await start(t, {
      index: 2,
      tree: 'always',
      peers: [open, ...sentries].map(({ address }) => address),
    });
    await until(() => other.network.tree.listMembers().length === 3, 'the mesh');
    await until(() => sentries.every(({ network }) => network.tree.listMembers().length === 2), 'the mesh');
    for (const node of [open, other, hidden]) node.network.sender.onView(1n, 0, [0, 1].map(addressOfValidator));
    const [first, second] = [randomBytes(200_000), randomBytes(200_000)];
    open.network.sender.broadcast(first);
    hidden.network.sender.broadcast(second);
    await Promise.all([
      arrives(hidden, first, 2),
      arrives(other, first),
      arrives(open, second),
      arrives(other, second),
    ]);
    for (const sentry of sentries) {
      await until(() => sentry.network.tree.report().broadcasts.length === 2, 'both trees');
      const sources = sentry.network.tree.report().broadcasts.map(({ source }) => source);
      assert.ok(sources.includes('self') && !sources.includes(null), sources.join());
    }
  });

  it('carry checkpoint votes and transactions in both directions', async (t) => {
    const votes: [string, string][] = [];
    const nodes: Record<string, TestNode> = {};
    const accepting = (name: string): TestNodeOptions => ({
      onCheckpointVote: (id, vote) => {
        votes.push([name, toHex(vote)]);
        nodes[name]!.network.checkpoints.settle(id, 'accept');
      },
    });
    const open = await start(t, { index: 0, ...accepting('open') });
    const sentry = await startSentry(t, [1], { peers: [open.address], ...accepting('sentry') });
    const hidden = await startHidden(t, 1, [sentry], accepting('hidden'));
    Object.assign(nodes, { open, sentry, hidden });
    for (const { network } of [open, sentry, hidden]) network.checkpoints.follow(true);
    await untilValidators(1, open, hidden);
    const counts = () => [open, sentry, hidden].map(({ network }) => network.checkpoints.peers.length);
    await until(() => counts().join() === '1,2,1', 'the subscriptions');
    for (const [from, to] of [
      [open, 'hidden'],
      [hidden, 'open'],
    ] as const) {
      const [vote, transaction] = [randomBytes(100), randomBytes(100)];
      from.network.checkpoints.publish(vote);
      from.network.gossip(joinByteList([transaction]));
      await until(() => votes.some(([name, hex]) => name === to && hex === toHex(vote)), 'the vote');
      const received = () => nodes[to]!.batches.flatMap(({ transactions }) => transactions);
      await until(() => received().some((one) => equalBytes(one, transaction)), 'the transaction');
    }
  });

  it('never reveal a private peer, which accepts nobody else', async (t) => {
    const directory = temporaryDirectory();
    const file = (name: string): string => join(directory, name);
    const open = await start(t, { index: 0, peersFile: file('open') });
    const sentry = await startSentry(t, [1], { peers: [open.address], peersFile: file('sentry') });
    const hidden = await startHidden(t, 1, [sentry], { peers: [open.address] });
    await untilValidators(1, open, hidden);
    await until(() => sentry.network.gossipPeers === 2, 'identify');
    // A validator that knows only the open one asks for the hidden one, and is given the sentry.
    const late = await start(t, { index: 2, peers: [open.address], peersFile: file('late') });
    await untilValidators(2, late, hidden);
    const outsider = await startPeer(t);
    await assert.rejects(openConsensus(outsider, hidden));
    await assert.rejects(hidden.network.admin.change({ kind: 'add', peer: open.address }), { code: 'PEER_INVALID' });

    const shown = [open, sentry, late].map(({ network }) => JSON.stringify(network.peers()));
    assert.equal(sentry.network.peers().peers.length, 3);
    await until(() => open.network.gossipPeers === 2, 'identify');
    for (const node of [open, sentry, late]) await node.stop();
    const books = ['open', 'sentry'].map((name) => readFileSync(file(name), 'utf8'));
    for (const text of [...shown, ...books]) {
      assert.ok(!text.includes(hidden.network.peerId) && !text.includes(`/tcp/${hidden.port}`), text);
    }
  });

  it('say why they refuse a validator, or are of no use to it', async (t) => {
    const [unaware, validator, alone] = await Promise.all([
      start(t, {}),
      startSentry(t, [1], { index: 0 }),
      startSentry(t, [1]),
    ]);
    const hidden = await startHidden(t, 1, [unaware, validator, alone]);
    const expected = [
      `SENTRY_ISOLATED ${alone.address}`,
      `SENTRY_REFUSED ${unaware.address} (its p2p.private_peers does not list ${hidden.network.peerId})`,
      `SENTRY_REFUSED ${validator.address} (it is a validator itself, and a sentry must be a full node)`,
    ];
    await until(() => problemsOf(hidden).sort().join() === expected.sort().join(), 'the reasons');
    // The misconfigured sentry has nothing to publish.
    assert.deepEqual(hidden.network.addresses, []);
    assert.ok(!JSON.stringify(unaware.network.peers()).includes(hidden.network.peerId));
  });

  it('carry the messages of a public validator that is also their private peer', async (t) => {
    const open = await start(t, { index: 0 });
    const sentry = await startSentry(t, [0, 1], { peers: [open.address] });
    const hidden = await startHidden(t, 1, [sentry]);
    await untilValidators(1, open, hidden);
    const [proposal, vote] = [randomBytes(200), randomBytes(200)];
    open.network.sender.broadcast(proposal);
    hidden.network.sender.send([addressOfValidator(0)], vote);
    await Promise.all([arrives(hidden, proposal), arrives(open, vote)]);
  });

  it('cannot pose as their validator while another sentry carries it', async (t) => {
    const { open } = await startTwoSentries(t);
    const impostor = await start(t, { index: 1, peers: [open.address], discover: false });
    await untilValidators(1, impostor);
    const message = randomBytes(200);
    impostor.network.sender.broadcast(message);
    await arrives(open, message);
    assert.notEqual(open.copiesOf(message)[0]!.from, hexOf(1));
    assert.ok(!open.known().includes(hexOf(1)), 'consensus would drop what the honest sentries deliver');
  });

  it('penalize the source of a forgery, and are not penalized for it', async (t) => {
    const { open, sentries, hidden } = await startTwoSentries(t);
    const forgery = randomBytes(200);
    open.network.sender.broadcast(forgery);
    await arrives(hidden, forgery, 2);
    hidden.network.accuse(fromHex(hidden.copiesOf(forgery)[0]!.from), 'forged');
    const scores = (node: TestNode) => node.network.admin.list().peers.filter(({ score }) => score > 0);
    await until(() => sentries.flatMap(scores).length > 0, 'the penalty');
    assert.deepEqual(
      sentries.flatMap(scores).map(({ address }) => address),
      [hexOf(0)],
    );
    assert.deepEqual(scores(hidden), []);
  });

  it('are refused with a certificate that is expired or belongs to another sentry', async (t) => {
    const open = await start(t, { index: 0 });
    for (const [forgery, reason] of [
      [{ lifetimeMs: -1 }, 'certificate_expired'],
      [{ peerId: open.network.peerId }, 'certificate_invalid'],
    ] as const) {
      const peer = await startPeer(t);
      const request = { peerId: peer.peerId.toString(), expires_ms: Date.now() + 60_000 };
      const { certificate } = await testSigner(seedOf(1), 'test', forgery).ask('certify', request);
      const hello = encodeHello({ version: P2P_VERSION, networkId: 'test', certificate: await certificateOf(9, peer) });
      const { stream } = await openConsensus(peer, open);
      stream.send(encodeFrame(FRAME_SENTRY_HELLO, joinByteList([hello, certificate])));
      await untilViolations(open, reason);
    }
    assert.deepEqual(open.known(), []);
  });

  it('stop carrying a validator whose certificate expires', async (t) => {
    const open = await start(t, { index: 0 });
    const sentry = await startSentry(t, [1], { peers: [open.address] });
    const [lasting, brief] = [testSigner(seedOf(1), 'test'), testSigner(seedOf(1), 'test', { lifetimeMs: 2_000 })];
    const ask = (type: 'certify', body: never) => (type.endsWith('Sentry') ? brief : lasting).ask(type, body);
    const hidden = await startHidden(t, 1, [sentry], { signer: { ...lasting, ask } as typeof lasting });
    await until(() => problemsOf(hidden).join().includes('expired'), 'the expiry');
    await untilValidators(0, open);
  });
});
