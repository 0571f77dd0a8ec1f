import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { connect, type Socket } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { create } from '@bufbuild/protobuf';
import type { Connection, Libp2p, Stream } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { MsgConnectionOpenConfirmSchema } from '#chain/gen/ibc/connection_pb.ts';
import { encodeSyncRequest } from '#chain/sync/sync.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { signTransaction } from '#chain/transactions/transaction.ts';
import { encodeFrame, type Frame, FrameReader } from '#runtime/formats/frame.ts';
import { seededRandom } from '#runtime/random.ts';
import { findFreePort } from '#runtime/testing/free-port.ts';
import { FRAME_HELLO, FRAME_MESSAGES, FRAME_VERDICT } from '../core/frame-kinds.ts';
import { decodeVerdict, type Hello, type Verdict } from '../core/handshake.ts';
import type { Violation } from '../core/score.ts';
import {
  addressOfValidator,
  clockWithDelays,
  frozenClock,
  hexOf,
  seedOf,
  startNode,
  type TestNode,
  type TestNodeOptions,
  testGenesis,
  testSigner,
  until,
  untilValidators,
  untilViolations,
} from '../testing/network.ts';
import { authenticate, certificateOf, helloFrame, openConsensus, startPeer } from '../testing/scripted-peer.ts';
import { CONSENSUS_PROTOCOL } from './connections/outbound-stream.ts';
import { gossipTopic } from './gossip/topics.ts';
import { SYNC_PROTOCOL } from './sync/client.ts';

const topic = gossipTopic('test');
const msgIdFn = ({ data }: { data: Uint8Array }): Uint8Array => createHash('sha256').update(data).digest();

function verdictOn(stream: Stream): Promise<Verdict> {
  return new Promise((resolve) => {
    const reader = new FrameReader(10_000);
    stream.addEventListener('message', ({ data }) => {
      reader.push(data.subarray(), ({ kind, payload }: Frame) => {
        if (kind === FRAME_VERDICT) resolve(decodeVerdict(payload));
      });
    });
  });
}

/** Connects a new peer without a key, and waits for the verdict on its hello. */
async function greet(t: TestContext, victim: TestNode, change: Partial<Hello> = {}) {
  const { stream, connection } = await openConsensus(await startPeer(t), victim);
  stream.send(helloFrame(change));
  return { stream, connection, verdict: await verdictOn(stream) };
}

/** Opens TCP connections that send nothing, and closes them when the test ends. */
function openSockets(t: TestContext, { port }: TestNode, count: number): Socket[] {
  const sockets = Array.from({ length: count }, () => connect(port, '127.0.0.1').on('error', () => undefined));
  t.after(() => sockets.forEach((socket) => void socket.destroy()));
  return sockets;
}

/** Authenticates the peer as a validator. The callback gets the stream that the victim opened. */
async function proveAs(index: number, peer: Libp2p, victim: TestNode, then: (stream: Stream) => void): Promise<void> {
  await peer.handle(CONSENSUS_PROTOCOL, (stream) => {
    const reader = new FrameReader(1_000_000);
    let accepted = false;
    stream.addEventListener('message', ({ data }) => {
      if (accepted) return;
      reader.push(data.subarray(), () => {
        accepted = true;
        stream.send(encodeFrame(FRAME_VERDICT, Uint8Array.of(1, 0)));
        then(stream);
      });
    });
  });
  await authenticate(peer, victim, index);
  await until(() => victim.known().includes(hexOf(index)), 'the proof');
}

/** Opens a stream, writes these bytes, and waits until the other end has closed it. */
async function provoke(t: TestContext, victim: TestNode, bytes: Uint8Array, reason: Violation): Promise<void> {
  const before = await victim.violations(reason);
  const { stream } = await openConsensus(await startPeer(t), victim);
  stream.send(bytes);
  await until(() => stream.status !== 'open', `the end of the stream (${reason})`);
  await untilViolations(victim, reason, before + 1);
}

/** A gossip peer of `victim` that accepts no message much larger than a batch. */
async function gossiper(t: TestContext, victim: TestNode) {
  const peer = await startPeer(t, { maxInboundDataLength: 80 * 1024 });
  peer.services.pubsub.subscribe(topic);
  await peer.dial(multiaddr(victim.address));
  await until(() => peer.services.pubsub.getSubscribers(topic).length === 1, 'the subscription');
  return peer;
}

describe('incompatible peers', () => {
  const cases: [string, TestNodeOptions, string, Violation][] = [
    ['another network', { genesis: testGenesis(4, 'other') }, 'HELLO_WRONG_NETWORK', 'wrong_network'],
    [
      'a certificate of another network',
      { signer: testSigner(seedOf(1), 'test', { networkId: 'other' }) },
      'CERTIFICATE_WRONG_NETWORK',
      'wrong_network',
    ],
    [
      'an expired certificate',
      { signer: testSigner(seedOf(1), 'test', { lifetimeMs: -1 }) },
      'CERTIFICATE_EXPIRED',
      'certificate_expired',
    ],
    [
      'the certificate of another peer',
      { signer: testSigner(seedOf(1), 'test', { peerId: '12D3KooWother' }) },
      'CERTIFICATE_WRONG_PEER',
      'certificate_invalid',
    ],
  ];
  for (const [what, options, code, reason] of cases) {
    it(`are rejected: ${what}`, async (t) => {
      const victim = await startNode(t, { index: 0 });
      const peer = await startNode(t, { ...options, peers: [victim.address] });
      await until(async () => (await victim.violations(reason)) > 0, code);
      const refused = { outcome: 'refused' };
      await until(
        async () => (await peer.metric('potoroo_p2p_handshakes_total', { ...refused, direction: 'out' })) > 0,
        'the reason',
      );
      await until(() => victim.network.connections === 0, 'the end of the connection');
      assert.equal(victim.network.provenValidators, 0);
      assert.deepEqual(victim.connected, [0]);
      peer.network.sender.broadcast(Uint8Array.of(1));
      assert.equal(victim.received.length, 0);
    });
  }

  it('are named with their network by the node that has them as configured peers', async (t) => {
    const other = await startNode(t, { genesis: testGenesis(4, 'other') });
    const node = await startNode(t, { index: 0, peers: [other.address] });
    await until(() => node.network.peers().otherNetworks.join() === 'other', 'the network of the peer');
    assert.deepEqual(
      node.network.admin.list().peers.map(({ other_network }) => other_network),
      ['other'],
    );
    await until(async () => (await other.violations('wrong_network')) > 0, 'the refusal');
    assert.deepEqual(other.network.peers().otherNetworks, [], 'an unknown peer causes no warning');
  });

  it('are told the reason', async (t) => {
    const { verdict } = await greet(t, await startNode(t), { version: 7 });
    assert.deepEqual(verdict, {
      accepted: false,
      code: 'HELLO_WRONG_VERSION',
      reason: 'p2p version mismatch: this node has 1, the peer has 7',
    });
  });

  it('do not use up slots: observers are admitted up to a limit, and cannot send consensus messages', async (t) => {
    const victim = await startNode(t, { maxObservers: 1 });
    const first = await greet(t, victim);
    assert.equal(first.verdict.accepted, true);
    assert.equal((await greet(t, victim)).verdict.code, 'HELLO_OBSERVERS_FULL');
    first.stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(1)])));
    await untilViolations(victim, 'message_unproven');
    assert.equal(victim.received.length, 0);
    // The first peer has lost its consensus stream, but still has its connection and therefore its slot.
    assert.equal((await greet(t, victim)).verdict.code, 'HELLO_OBSERVERS_FULL');
  });
});

describe('a stream certificate', () => {
  it('expires unless it is renewed on the stream', async (t) => {
    const victim = await startNode(t);
    const peer = await startPeer(t);
    const { stream } = await openConsensus(peer, victim);
    stream.send(helloFrame({ certificate: await certificateOf(1, peer, 400) }));
    stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(1)])));
    await until(() => victim.received.length === 1, 'the first message');
    stream.send(helloFrame({ certificate: await certificateOf(1, peer, 900) }));
    await sleep(500);
    stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(2)])));
    await until(() => victim.received.length === 2, 'the second message');
    assert.equal(victim.received[0]!.from, hexOf(1));
    await until(() => stream.status !== 'open', 'the end');
    assert.equal(await victim.violations('certificate_expired'), 1);
  });
});

describe('invalid input', () => {
  it('on the port closes the connection, is counted, and affects no other peer', async (t) => {
    const random = seededRandom(1n);
    const victim = await startNode(t, { index: 0 });
    const peer = await startNode(t, { index: 1, peers: [victim.address] });
    const sockets = openSockets(t, victim, 10);
    // A socket reports its end only if it is read.
    for (const socket of sockets) socket.resume().write(random.bytes(2_000));
    await until(() => sockets.every((socket) => socket.closed), 'the end of the connections');
    await untilViolations(victim, 'upgrade_failed', 10);
    await untilValidators(1, victim, peer);
  });

  it('in the form of idle connections times out, and such connections are limited per host', async (t) => {
    const victim = await startNode(t);
    openSockets(t, victim, 30);
    await untilViolations(victim, 'too_many_pending', 14);
    await untilViolations(victim, 'upgrade_failed', 16);
  });

  it('in the form of oversized or unexpected frames resets the stream and is counted', async (t) => {
    const victim = await startNode(t);
    const large = Buffer.alloc(5);
    large.writeUInt32BE(4_000_000_000);
    await provoke(t, victim, large, 'frame_too_large');
    await provoke(t, victim, Buffer.alloc(5), 'frame_malformed');
    await provoke(t, victim, encodeFrame(FRAME_HELLO, Uint8Array.of(0)), 'hello_malformed');
    await provoke(t, victim, encodeFrame(FRAME_MESSAGES, Uint8Array.of(0)), 'hello_malformed');
    await provoke(t, victim, encodeFrame(FRAME_HELLO, new Uint8Array(5_000)), 'frame_too_large');
    const { stream } = await authenticate(await startPeer(t), victim, 1);
    await until(() => victim.network.peers().peers.some(({ address }) => address !== ''), 'the proof');
    stream.send(encodeFrame(FRAME_MESSAGES, seededRandom(2n).bytes(500)));
    await until(() => stream.status !== 'open', 'the end');
    assert.equal(victim.received.length, 0);
  });

  it('of random bytes on all streams crashes no node, and a persistent sender is banned', async (t) => {
    const random = seededRandom(3n);
    const victim = await startNode(t);
    const peer = await startPeer(t);
    for (let n = 0; n < 40; n++) {
      try {
        const connection = await peer.dial(multiaddr(victim.address));
        const stream = await connection.newStream([CONSENSUS_PROTOCOL, SYNC_PROTOCOL][n % 2]!);
        const start = n % 3 === 0 ? helloFrame({ certificate: random.bytes(n) }) : new Uint8Array(0);
        stream.send(Buffer.concat([start, random.bytes(1 + n * 50)]));
        if (n % 5 === 0) stream.abort(new Error('gone'));
        await sleep(5);
      } catch {
        // The connection was refused.
      }
    }
    await until(async () => (await victim.bans()) >= 1, 'the ban');
    await assert.rejects(
      peer.dial(multiaddr(victim.address)).then((connection) => connection.newStream(CONSENSUS_PROTOCOL)),
    );
    const honest = await startNode(t, { index: 1, peers: [victim.address] });
    await untilValidators(1, victim, honest);
  });

  it('in gossip is counted and not forwarded', async (t) => {
    const victim = await startNode(t, { index: 0 });
    const honest = await startNode(t, { index: 1, peers: [victim.address] });
    const peer = await gossiper(t, victim);
    await peer.services.pubsub.publish(topic, seededRandom(4n).bytes(1_000));
    await untilViolations(victim, 'gossip_malformed');
    await peer.services.pubsub.publish(topic, joinByteList([new Uint8Array(20_000)]));
    await untilViolations(victim, 'gossip_malformed', 2);
    assert.equal(honest.batches.length + victim.batches.length, 0);
    assert.equal(await honest.violations('gossip_malformed'), 0);
  });
});

describe('gossip', () => {
  it('keeps large IBC transactions from a peer without IBC', async (t) => {
    const victim = await startNode(t, { index: 0 });
    const current = await startNode(t, { index: 1, peers: [victim.address] });
    const earlier = await gossiper(t, victim);
    const received: Uint8Array[] = [];
    earlier.services.pubsub.addEventListener('message', ({ detail }) => received.push(Uint8Array.from(detail.data)));
    await until(() => victim.network.gossipPeers === 2, 'the subscriptions');
    const [from, proofAck] = [addressOfValidator(0), new Uint8Array(260_000)];
    const send = { type: 'utility.MessageSend', from, to: from, amount: 2n ** 127n } as const;
    const messages: Message[] = [
      {
        type: 'utility.MessageIbc',
        messages: [create(MsgConnectionOpenConfirmSchema, { connectionId: 'c', proofAck })],
        signer: from,
      },
      send,
    ];
    const transactions = messages.map(
      (message) => signTransaction({ message, nonce: 'n', networkId: 'test', validUntilHeight: 1n }, seedOf(0)).bytes,
    );
    victim.network.gossip(joinByteList(transactions));
    await until(() => current.batches.length === 2 && received.length > 0, 'the transactions');
    assert.deepEqual(received, [Uint8Array.from(joinByteList(transactions.slice(1)))]);
  });

  it('continues with a peer that requests several batches at once', async (t) => {
    const victim = await startNode(t, { index: 0 });
    const peer = await gossiper(t, victim);
    const received: Uint8Array[] = [];
    peer.services.pubsub.addEventListener('message', ({ detail }) => received.push(detail.data));
    const transactions = Array.from({ length: 12 }, () => randomBytes(16_000));
    victim.network.gossip(joinByteList(transactions));
    await until(() => received.length >= 3, 'the batches');
    const messageIDs = received.map((data) => msgIdFn({ data }));
    // Gossipsub itself sends IWANT only for lost messages.
    const internals = peer.services.pubsub as unknown as { sendRpc(id: string, rpc: object): boolean };
    const control = { iwant: [{ messageIDs }], ihave: [], graft: [], prune: [], idontwant: [] };
    internals.sendRpc(victim.network.peerId, { subscriptions: [], messages: [], control });
    await until(() => victim.network.gossipPeers === 1, 'the peer');
    await sleep(100);
    victim.network.gossip(joinByteList([Uint8Array.of(1)]));
    await until(() => received.at(-1)?.length === 5, 'the next batch');
  });

  it('that is rate-limited from one peer is accepted from another', async (t) => {
    const victim = await startNode(t, { index: 0, clock: frozenClock() });
    const honest = await startNode(t, { index: 1, peers: [victim.address] });
    await until(() => honest.network.gossipPeers === 1, 'gossip');
    const peer = await gossiper(t, victim);
    const batch = (): Uint8Array => joinByteList([randomBytes(16_000), randomBytes(16_000), randomBytes(16_000)]);
    const rate = () => victim.violations('gossip_rate');
    for (let sent = 0; sent < 1_000 && (await rate()) === 0; sent++) await peer.services.pubsub.publish(topic, batch());
    const transaction = randomBytes(16_000);
    const isReceived = () =>
      victim.batches.some(({ transactions: [first] }) => first && equalBytes(first, transaction));
    const before = await rate();
    await peer.services.pubsub.publish(topic, joinByteList([transaction]));
    await until(async () => (await rate()) > before, 'the refusal');
    assert.ok(!isReceived());
    honest.network.gossip(joinByteList([transaction]));
    await until(isReceived, 'the transaction');
  });
});

describe('limits', () => {
  it('cap the number of connections', async (t) => {
    const victim = await startNode(t, { maxConnections: 8 });
    const attackers = await Promise.all(Array.from({ length: 12 }, () => startPeer(t)));
    // Dial in turn and retry: on a busy machine, twelve concurrent handshakes all time out.
    await until(async () => {
      for (const one of attackers) await one.dial(multiaddr(victim.address)).catch(() => undefined);
      return (await victim.violations('too_many_connections')) >= 1;
    }, 'one too many');
    await until(() => victim.network.connections <= 8, 'the limit');
  });

  it('reserve slots for validators, regardless of earlier or idle connections', async (t) => {
    const victim = await startNode(t, { index: 0, maxConnections: 8 });
    // Some of them are disconnected while they connect.
    const open = () =>
      Promise.allSettled(Array.from({ length: 8 }, async () => (await startPeer(t)).dial(multiaddr(victim.address))));
    await open();
    openSockets(t, victim, 40);
    await Promise.all([1, 2].map((index) => startNode(t, { index, peers: [victim.address] })));
    await untilValidators(2, victim);
    // Observers get only the remaining slots.
    for (let number = 0; number < 6; number++) await greet(t, victim);
    await open();
    await startNode(t, { index: 3, peers: [victim.address] });
    await untilValidators(3, victim);
  });

  it('allow only a few slots per key, whatever its role', async (t) => {
    const victim = await startNode(t);
    const verdicts = [];
    for (let number = 0; number < 6; number++) {
      const { stream } = await authenticate(await startPeer(t), victim, 1);
      verdicts.push((await verdictOn(stream)).code);
    }
    assert.deepEqual(verdicts, ['', '', '', '', 'HELLO_ADDRESS_FULL', 'HELLO_ADDRESS_FULL']);
  });

  it('reserve sync server slots for validators, and ban a peer that holds slots without sending requests', async (t) => {
    const victim = await startNode(t, { index: 0, clock: clockWithDelays((delayMs) => delayMs / 5) });
    const validator = await startNode(t, { index: 1, peers: [victim.address] });
    await untilValidators(1, victim, validator);
    const ask = () => validator.network.request(addressOfValidator(0), encodeSyncRequest({ kind: 'metadata' }), 2_000);
    await ask();
    // Holds idle streams open, and replaces each one that is closed.
    const hold = async (connection: Connection): Promise<void> => {
      while (connection.status === 'open') {
        // The stream is refused while all slots are taken, so retry.
        const stream = await connection.newStream(SYNC_PROTOCOL).catch(() => null);
        if (stream?.status === 'open')
          await new Promise<void>((resolve) => stream.addEventListener('close', () => resolve()));
        await sleep(20);
      }
    };
    for (let index = 0; index < 2; index++) {
      const { verdict, connection } = await greet(t, victim);
      assert.equal(verdict.code, '');
      for (let slot = 0; slot < 4; slot++) void hold(connection);
    }
    for (let request = 0; request < 5; request++) {
      await sleep(50);
      await ask();
    }
    await until(async () => (await victim.bans()) >= 1, 'the end of one');
    assert.ok((await victim.violations('sync_idle')) >= 10);
    await ask();
  });

  it('name the port and the configuration key when the port is busy', async (t) => {
    const port = await findFreePort();
    await startNode(t, { port });
    const message = new RegExp(`port ${port} .*p2p\\.listen`);
    await assert.rejects(startNode(t, { port }), { code: 'PORT_BUSY', message });
  });

  it('name an address that is not local to this machine, and the setting for the public address', async (t) => {
    await assert.rejects(startNode(t, { listen: '/ip4/192.0.2.55/tcp/42069' }), {
      code: 'LISTEN_FAILED',
      message: /no address 192\.0\.2\.55 .*listen on \/ip4\/0\.0\.0\.0\/tcp\/42069 .*p2p\.announce$/,
    });
  });

  for (const [role, index] of [
    ['validator', 1],
    ['full node', 10],
  ] as const) {
    it(`disconnect a ${role} that accepts no gossip, so that both sides reconnect`, async (t) => {
      const victim = await startNode(t, { index: 0, clock: clockWithDelays((delayMs) => delayMs / 20) });
      const peer = await startPeer(t);
      await proveAs(index, peer, victim, () => undefined);
      await until(() => victim.network.connections === 0, 'the end of the connection');
      assert.equal(await victim.metric('potoroo_p2p_gossip_repairs_total'), 1);
      assert.equal(await victim.violations(), 0);
    });
  }

  it('bound the queue to a peer that does not read, and drop the oldest messages', async (t) => {
    const victim = await startNode(t, { index: 0 });
    const peer = await startPeer(t);
    await proveAs(1, peer, victim, (stream) => stream.pause());
    for (let n = 0; n < 300; n++) {
      victim.network.sender.broadcast(new Uint8Array(100_000).fill(n));
      if (n % 50 === 0) await sleep(1);
    }
    await until(
      async () => (await victim.metric('potoroo_p2p_dropped_total', { what: 'consensus_out' })) > 100,
      'the drops',
    );
    const queued = await victim.metric('potoroo_p2p_queued_messages');
    assert.ok(queued > 10 && queued <= 90, `${queued} queued`);
  });
});
