import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinByteList, LENGTH_BYTES } from '#chain/encoding/byte-list.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import {
  addressOfValidator,
  hexOf,
  seedOf,
  startNode,
  type TestNode,
  testGenesis,
  testMesh,
  testNode,
  testSigner,
  until,
  untilValidators,
} from '../testing/network.ts';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const listened = (address: string): string => address.replace(/\/p2p\/.*$/, '');
const texts = (node: TestNode): string[] => node.received.map(({ message }) => new TextDecoder().decode(message));

describe('four validators that dial each other simultaneously', () => {
  let nodes: TestNode[];
  beforeEach(async () => {
    nodes = await testMesh(4);
    await until(() => nodes.every(({ network }) => network.connections === 3), 'one connection per pair');
  });
  afterEach(() => Promise.all(nodes.map((node) => node.stop())));

  it('end up with one connection per peer', () => {
    for (const { network } of nodes) {
      const { self, peers } = network.peers();
      assert.equal(self.peerId, network.peerId);
      assert.equal(peers.filter(({ connected }) => connected).length, 3);
      assert.ok(peers.every(({ address }) => address === '' || address.length === 40));
    }
    assert.ok(nodes.every(({ connected }) => connected.at(-1) === 3));
  });

  it('receive every broadcast once and in order, from an authenticated sender', async () => {
    for (let n = 0; n < 200; n++) nodes[0]!.network.sender.broadcast(bytes(`message ${n}`));
    await until(() => nodes.slice(1).every(({ received }) => received.length >= 200), 'the broadcast');
    const expected = Array.from({ length: 200 }, (_, n) => `message ${n}`);
    for (const node of nodes.slice(1)) {
      assert.deepEqual(texts(node), expected);
      assert.ok(node.received.every(({ from }) => from === hexOf(0)));
    }
    assert.equal(nodes[0]!.received.length, 0);
  });

  it('receive direct messages and a 4 MB proposal', async () => {
    const proposal = new Uint8Array(4_000_000).fill(7);
    nodes[1]!.network.sender.send([addressOfValidator(2)], proposal);
    nodes[1]!.network.sender.send([addressOfValidator(2)], bytes('after it'));
    await until(() => nodes[2]!.received.length === 2, 'the proposal');
    assert.deepEqual(
      // Small messages overtake large ones.
      nodes[2]!.received.map(({ message }) => message.length).sort((a, b) => a - b),
      [8, 4_000_000],
    );
    assert.equal(nodes[0]!.received.length + nodes[3]!.received.length, 0);
  });

  it('report the dialable address of each peer, whichever side opened the connection', async () => {
    const listedBy = (node: TestNode): string[] => node.network.peers().peers.flatMap(({ addresses }) => addresses);
    await until(() => nodes.every((node) => listedBy(node).length >= 3), 'the addresses');
    for (const node of nodes) {
      const others = nodes.filter((one) => one !== node).flatMap(({ network }) => network.addresses);
      assert.deepEqual(listedBy(node).map(listened).sort(), others.map(listened).sort());
    }
  });

  it('gossip each transaction to everyone once', async () => {
    // Gossip starts once the peers have exchanged their subscriptions.
    await until(() => nodes.every(({ network }) => network.gossipPeers === 3), 'the subscriptions');
    const transactions = Array.from({ length: 500 }, (_, n) => bytes(`transaction number ${n}`));
    nodes[3]!.network.gossip(joinByteList(transactions));
    const counts = (): number[] =>
      nodes.slice(0, 3).map(({ batches }) => batches.reduce((sum, batch) => sum + batch.transactions.length, 0));
    await until(() => counts().every((count) => count >= 500), 'the gossip');
    assert.deepEqual(counts(), [500, 500, 500]);
    assert.equal(nodes[0]!.batches.length, 1, 'in one batch');
    // A forwarded copy would have arrived before this message.
    nodes[1]!.network.gossip(joinByteList([bytes('1')]));
    nodes[2]!.network.gossip(joinByteList([bytes('2')]));
    await until(() => counts()[0] === 502, 'the two later transactions');
    const first = nodes[0]!.batches[0]!;
    const batch = first.transactions.reduce((sum, { length }) => sum + LENGTH_BYTES + length, 0);
    const received = await nodes[0]!.metric('potoroo_p2p_bytes_total', { protocol: 'gossip', direction: 'in' });
    assert.equal(received, batch + 2 * (LENGTH_BYTES + 1), 'no node forwards what all have from its author');
  });

  it('are rejoined by a node that was killed', async () => {
    const old = nodes[3]!;
    await old.stop();
    await untilValidators(2, ...nodes.slice(0, 3));
    assert.ok(nodes.slice(0, 3).every(({ connected }) => connected.at(-1) === 2));
    nodes[0]!.network.sender.send([addressOfValidator(3)], bytes('to nobody'));
    // It dials nobody, so the others must redial it.
    nodes[3] = await testNode({ index: 3, port: old.port, key: old.key });
    await untilValidators(3, ...nodes);
    nodes[0]!.network.sender.send([addressOfValidator(3)], bytes('welcome'));
    await until(() => nodes[3]!.received.length === 1, 'the message');
    assert.deepEqual(texts(nodes[3]!), ['welcome']);
    await until(() => nodes[3]!.network.gossipPeers === 3, 'the subscriptions');
    nodes[3]!.network.gossip(joinByteList([bytes('back')]));
    await until(() => nodes[0]!.batches.at(-1)?.transactions.length === 1, 'the gossip');
  });
});

describe('checkpoint votes', () => {
  it('are forwarded only after a verdict, and neither sent to nor requested from a peer that does not follow them', async (t) => {
    const seen: { id: number; text: string }[][] = [[], [], [], []];
    const nodes: TestNode[] = [];
    // A star around the first node.
    for (const [index, votes] of seen.entries()) {
      const onCheckpointVote = (id: number, vote: Uint8Array) =>
        votes.push({ id, text: new TextDecoder().decode(vote) });
      const peers = nodes.slice(0, 1).map(({ address }) => address);
      nodes.push(
        await startNode(t, {
          index,
          peers,
          discover: false,
          onCheckpointVote,
          checkpointVotes: [bytes(`of ${index}`)],
        }),
      );
    }
    const [hub, author, reader, outsider] = nodes.map(({ network }) => network);
    hub!.checkpoints.follow(true);
    await until(() => hub!.gossipPeers === 3 && outsider!.checkpoints.peers.length === 1, 'the star');
    await assert.rejects(hub!.requestCheckpointVotes(1n), { code: 'PEER_UNREACHABLE' });
    for (const network of [author!, reader!]) network.checkpoints.follow(true);
    await until(() => author!.checkpoints.peers.length === 1 && author!.gossipPeers === 1, "the hub's subscription");
    assert.deepEqual(await author!.requestCheckpointVotes(1n), { peerId: hub!.peerId, votes: [bytes('of 0')] });

    // The mesh forms at a heartbeat. Until then, the hub forwards nothing.
    for (let n = 0; seen[2]!.length === 0; n++) {
      const verdicts = ['reject', 'ignore', 'accept'] as const;
      for (const verdict of verdicts) author!.checkpoints.publish(bytes(`${verdict} ${n}`));
      await sleep(100);
      for (const { id, text } of seen[0]!.splice(0))
        hub!.checkpoints.settle(id, verdicts.find((one) => text.startsWith(one))!);
      assert.ok(n < 600, 'no vote was forwarded');
    }
    assert.ok(seen[2]!.every(({ text }) => text.startsWith('accept')));
    assert.deepEqual(seen[3], []);
    assert.equal(await nodes[3]!.violations(), 0);

    for (let n = 0; n < 5; n++) author!.checkpoints.publish(new Uint8Array(1_000).fill(n));
    await until(async () => (await nodes[0]!.bans()) > 0, 'the ban for oversized votes');
  });
});

describe('a starting node', () => {
  it('publishes an empty peer list, since subscribers may hold peers from before a restart', async (t) => {
    const node = await startNode(t, { discover: false });
    assert.deepEqual(node.connected, [0]);
  });
});

describe('a node with no peers yet', () => {
  it('holds transactions for the first peer that accepts them', async (t) => {
    const first = await startNode(t, { index: 0 });
    first.network.gossip(joinByteList([bytes('early')]));
    const second = await startNode(t, { index: 1, peers: [first.address] });
    await until(() => second.batches.length === 1, 'the transaction');
  });
});

describe('a node whose signer restarts', () => {
  it('is authenticated once the signer responds, using the one correct address out of three', async (t) => {
    const first = await startNode(t, { index: 0 });
    // The first two addresses are bad: one has no listener, and the other belongs to a different peer.
    const other = '12D3KooWGC6TvWhfapngX6wvJHMYvKpDMXPb3ZnCZ6dMoaMtimQ5';
    const peers = [`/ip4/127.0.0.1/tcp/${await refusingPort()}`, `/ip4/127.0.0.1/tcp/${first.port}/p2p/${other}`];
    peers.push(first.address.replace('/ip4/127.0.0.1', '/dns4/localhost'));
    const second = await startNode(t, { peers, signer: testSigner(seedOf(1), 'test', {}, 2) });
    await untilValidators(1, first, second);
    assert.equal(second.network.peers().self.address, hexOf(1));
  });
});

describe('validators in a line topology, each connected to its neighbours', () => {
  let nodes: TestNode[];
  /** The texts that each node has received, with their authors. */
  let logs: string[][];
  /** Forwards a message as the consensus actor does. Here the first byte is the author. */
  const forward = (node: TestNode, index: number): void => {
    for (const { from, message } of node.received.splice(0)) {
      logs[index]!.push(`${message[0]}: ${new TextDecoder().decode(message.subarray(1))}`);
      const author = addressOfValidator(message[0]!);
      if (node.wantedOf().includes(toHex(author))) node.network.sender.forward(author, fromHex(from), message);
      assert.notEqual(message[0], index, 'no node gets its own message');
    }
  };
  const messageOf = (author: number, text: string): Uint8Array => Uint8Array.from([author, ...bytes(text)]);
  const receivedBy = async (index: number, text: string): Promise<void> => {
    await until(() => {
      nodes.forEach(forward);
      return logs[index]!.includes(text);
    }, `"${text}" at ${index}`);
  };

  beforeEach(async () => {
    logs = [[], [], [], []];
    nodes = [await testNode({ index: 0, discover: false })];
    for (const index of [1, 2, 3]) {
      nodes.push(await testNode({ index, peers: [nodes[index - 1]!.address], discover: false }));
    }
    // For each node, the authors that its neighbours cannot reach.
    const missed = [[3], [0, 2, 3], [0, 1, 3], [0]].map((indices) => indices.map(hexOf).sort());
    await until(
      () => nodes.every((node, at) => [...node.wantedOf()].sort().join() === missed[at]!.join()),
      'the forwarding requests',
    );
  });
  afterEach(() => Promise.all(nodes.map((node) => node.stop())));

  it('receive a broadcast from the farthest validator once', async () => {
    nodes[0]!.network.sender.broadcast(messageOf(0, 'to all'));
    await receivedBy(3, '0: to all');
    assert.deepEqual(
      logs.map(({ length }) => length),
      [0, 1, 1, 1],
    );
  });

  it('gossip through each other', async () => {
    await until(() => nodes.map(({ network }) => network.gossipPeers).join() === '1,2,2,1', 'every subscription');
    nodes[0]!.network.gossip(joinByteList([bytes('from one end to the other')]));
    await until(() => nodes[3]!.batches.length === 1, 'the transaction');
  });

  it('receive direct messages forwarded by the others', async () => {
    nodes[3]!.network.sender.send([addressOfValidator(0)], messageOf(3, 'for the first'));
    await receivedBy(0, '3: for the first');
  });

  it('stop forwarding when a direct connection is restored', async () => {
    nodes[0]!.network.stop();
    await untilValidators(1, nodes[1]!);
    const { key, port } = nodes[0]!;
    nodes[0] = await testNode({ index: 0, key, port, peers: nodes.slice(1).map(({ address }) => address) });
    const first = hexOf(0);
    await until(() => nodes.every((node) => !node.wantedOf().includes(first)), 'the end of the forwarding requests');
  });
});

describe('a peer that becomes a validator', () => {
  it('forwards what its peers currently request, not what they requested when it connected', async (t) => {
    const late = await startNode(t, { index: 4, discover: false });
    const first = await startNode(t, { index: 0, peers: [late.address], discover: false });
    await until(() => first.known().length === 1 && late.known().length === 1, 'the observer');
    const second = await startNode(t, { index: 1, peers: [first.address], discover: false });
    await until(() => second.wantedOf().length === 2, 'what the first misses');
    const five = [...genesisValidators(testGenesis(5)).list];
    for (const { network } of [late, first, second]) network.committed(1n, five);
    const missed = [2, 3].map(hexOf).sort();
    await until(() => late.network.provenValidators === 1 && late.wantedOf().length > 0, 'the new validator');
    await until(() => [...late.wantedOf()].sort().join() === missed.join(), 'the forwarding requests');
  });
});

describe('a link to a standby', () => {
  it('counts for a full node, but a validator still looks for the active node', async (t) => {
    const standby = await startNode(t, { index: 0, discover: false });
    standby.network.followBlocks(true, null);
    const hub = await startNode(t, { index: 2, peers: [standby.address] });
    const fullNode = await startNode(t, { index: 4, peers: [standby.address], discover: false });
    const validator = await startNode(t, { index: 1, peers: [hub.address, standby.address] });
    await until(() => standby.network.provenValidators === 2 && fullNode.known().length === 1, 'the links');
    await until(() => hub.wantedOf().includes(hexOf(0)), 'the request to forward that validator');
    await until(() => validator.known().join() === hexOf(2), 'only the hub counts');

    const active = await startNode(t, { index: 0, peers: [hub.address], discover: false });
    await untilValidators(2, active, validator);
    const message = bytes('to both nodes');
    validator.network.sender.send([addressOfValidator(0)], message);
    await until(() => [active, standby].every((node) => node.copiesOf(message).length === 1), 'the message');

    await active.stop();
    await untilValidators(1, validator);
    standby.network.followBlocks(false, null);
    await untilValidators(2, validator);
  });

  it('forwards nothing to the active node of its key, whose own messages it could not forward', async (t) => {
    const standby = await startNode(t, { index: 0, discover: false });
    standby.network.followBlocks(true, null);
    const active = await startNode(t, { index: 0, peers: [standby.address], discover: false });
    await until(() => standby.known().length === 1, 'the link between the two');
    assert.equal(standby.network.provenValidators, 0, 'its own key is no other validator');
    await startNode(t, { index: 1, peers: [standby.address], discover: false });
    await until(() => standby.wantedOf().includes(hexOf(2)), 'the forwarding request of the other validator');
    const [forwarded, marker] = [bytes('forwarded'), bytes('marker')];
    standby.network.sender.forward(addressOfValidator(2), addressOfValidator(3), forwarded);
    standby.network.sender.broadcast(marker);
    await until(() => active.copiesOf(marker).length === 1, 'what follows on the link');
    assert.equal(active.copiesOf(forwarded).length, 0);
  });
});
