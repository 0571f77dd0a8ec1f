import { joinByteList } from '../../chain/encoding/byte-list.ts';
import '../../../../runtime/libp2p/promise-with-resolvers.ts';
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import { after, describe, it } from 'node:test';
import { create } from '@bufbuild/protobuf';
import type { Connection, Stream } from '@libp2p/interface';
import { multiaddr } from '@multiformats/multiaddr';
import { systemClock } from '../../../../runtime/clock.ts';
import { encodeFrame, type Frame, FrameReader } from '../../../../runtime/libp2p/frame.ts';
import { seededRandom } from '../../../../runtime/random.ts';
import { startUnknownPeer } from '../../../../test/support/faults/unknown-peer.ts';
import { encodeSyncRequest } from '../../chain/blocks/sync.ts';
import { equalBytes, toHex } from '../../chain/encoding/hex.ts';
import { MsgConnectionOpenConfirmSchema } from '../../chain/gen/ibc/connection_pb.ts';
import { parseGenesis } from '../../chain/genesis/parse-genesis.ts';
import type { Message } from '../../chain/transactions/messages.ts';
import { signTransaction } from '../../chain/transactions/transaction.ts';
import { FRAME_HELLO, FRAME_MESSAGES, FRAME_VERDICT } from '../core/frame-kinds.ts';
import { decodeVerdict, encodeHello, type Hello, P2P_VERSION, type Verdict } from '../core/handshake.ts';
import {
  addressOfValidator,
  freePort,
  pause,
  seedOf,
  type TestNode,
  testGenesis,
  testNode,
  testSigner,
  until,
} from '../testing/network.ts';
import { CONSENSUS_PROTOCOL } from './consensus/outbound-stream.ts';
import { gossipTopic } from './gossip/topics.ts';
import { SYNC_PROTOCOL } from './sync/client.ts';

const VIOLATIONS = 'potoroo_p2p_violations_total';
const cleanups: (() => unknown)[] = [];
after(async () => {
  for (const clean of cleanups.reverse()) await clean();
});

async function node(options: Parameters<typeof testNode>[0] = {}): Promise<TestNode> {
  const made = await testNode(options);
  cleanups.push(() => made.stop());
  return made;
}

type Attacker = Awaited<ReturnType<typeof startUnknownPeer>>;

const msgIdFn = ({ data }: { data: Uint8Array }): Uint8Array => createHash('sha256').update(data).digest();

/** A libp2p node whose messages the test writes. */
async function attacker(limits: { maxInboundDataLength?: number } = {}): Promise<Attacker> {
  const made = await startUnknownPeer(limits);
  cleanups.push(() => made.stop());
  return made;
}

async function openConsensus(from: Attacker, to: TestNode): Promise<{ stream: Stream; connection: Connection }> {
  const connection = await from.dial(multiaddr(to.address));
  return { stream: await connection.newStream(CONSENSUS_PROTOCOL), connection };
}

function hello(change: Partial<Hello> = {}): Uint8Array {
  const certificate = new Uint8Array(0);
  return encodeFrame(FRAME_HELLO, encodeHello({ version: P2P_VERSION, networkId: 'test', certificate, ...change }));
}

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

async function certificateOf(index: number, peerId: string, lifetimeMs = 60_000): Promise<Uint8Array> {
  const signer = testSigner(seedOf(index), 'test', { lifetimeMs });
  return (await signer.ask('certify', { peerId, expires_ms: 0 })).certificate;
}

/** Authenticates the attacker as a validator. The callback gets the stream that the victim opened. */
async function proveAs(index: number, peer: Attacker, victim: TestNode, then: (stream: Stream) => void): Promise<void> {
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
  const { stream } = await openConsensus(peer, victim);
  stream.send(hello({ certificate: await certificateOf(index, peer.peerId.toString()) }));
  await until(() => victim.known().includes(toHex(addressOfValidator(index))), 'the proof');
}

/** Opens a stream, writes these bytes, and waits until the other end has closed it. */
async function provoke(victim: TestNode, bytes: Uint8Array, reason: string): Promise<void> {
  const before = await victim.metric(VIOLATIONS, { reason });
  const { stream } = await openConsensus(await attacker(), victim);
  stream.send(bytes);
  await until(() => stream.status !== 'open', `the end of the stream (${reason})`);
  await until(async () => (await victim.metric(VIOLATIONS, { reason })) === before + 1, `the count of ${reason}`);
}

describe('incompatible peers', () => {
  const cases: [string, Parameters<typeof testNode>[0], string, string][] = [
    ['another network', { genesis: parseGenesis(testGenesis(4, 'other')) }, 'HELLO_WRONG_NETWORK', 'wrong_network'],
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
    it(`are rejected: ${what}`, async () => {
      const victim = await node({ index: 0 });
      const peer = await node({ ...options, peers: [victim.address] });
      await until(async () => (await victim.metric(VIOLATIONS, { reason })) > 0, code);
      const refused = { outcome: 'refused' };
      await until(
        async () => (await peer.metric('potoroo_p2p_handshakes_total', { ...refused, direction: 'out' })) > 0,
        'the reason',
      );
      await until(() => victim.network.connections === 0, 'the end of the connection');
      assert.equal(victim.network.provenValidators, 0);
      assert.deepEqual(victim.connected, [0]);
      peer.network.broadcast(Uint8Array.of(1));
      assert.equal(victim.received.length, 0);
    });
  }

  it('are told the reason', async () => {
    const victim = await node();
    const { stream } = await openConsensus(await attacker(), victim);
    const verdict = verdictOn(stream);
    stream.send(hello({ version: 7 }));
    assert.deepEqual(await verdict, {
      accepted: false,
      code: 'HELLO_WRONG_VERSION',
      reason: 'p2p version mismatch: this node has 1, the peer has 7',
    });
  });

  it('do not use up slots: observers are admitted up to a limit, and cannot send consensus messages', async () => {
    const victim = await node({ maxObservers: 1 });
    const first = await openConsensus(await attacker(), victim);
    first.stream.send(hello());
    assert.equal((await verdictOn(first.stream)).accepted, true);
    const second = await openConsensus(await attacker(), victim);
    second.stream.send(hello());
    assert.equal((await verdictOn(second.stream)).code, 'HELLO_OBSERVERS_FULL');
    first.stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(1)])));
    await until(async () => (await victim.metric(VIOLATIONS, { reason: 'message_unproven' })) === 1, 'the offence');
    assert.equal(victim.received.length, 0);
    // The first peer has lost its consensus stream, but still has its connection and therefore its slot.
    const third = await openConsensus(await attacker(), victim);
    third.stream.send(hello());
    assert.equal((await verdictOn(third.stream)).code, 'HELLO_OBSERVERS_FULL');
  });
});

describe('a stream certificate', () => {
  it('expires unless it is renewed on the stream', async () => {
    const victim = await node();
    const peer = await attacker();
    const { stream } = await openConsensus(peer, victim);
    const peerId = peer.peerId.toString();
    stream.send(hello({ certificate: await certificateOf(1, peerId, 400) }));
    stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(1)])));
    await until(() => victim.received.length === 1, 'the first message');
    stream.send(hello({ certificate: await certificateOf(1, peerId, 900) }));
    await pause(500);
    stream.send(encodeFrame(FRAME_MESSAGES, joinByteList([Uint8Array.of(2)])));
    await until(() => victim.received.length === 2, 'the second message');
    assert.equal(victim.received[0]!.from, toHex(addressOfValidator(1)));
    await until(() => stream.status !== 'open', 'the end');
    assert.equal(await victim.metric(VIOLATIONS, { reason: 'certificate_expired' }), 1);
  });
});

describe('invalid input', () => {
  it('on the port closes the connection, is counted, and affects no other peer', async () => {
    const random = seededRandom(1n);
    const victim = await node({ index: 0 });
    const peer = await node({ index: 1, peers: [victim.address] });
    const sockets = Array.from({ length: 10 }, () => connect(victim.port, '127.0.0.1'));
    for (const socket of sockets) {
      socket.on('error', () => {});
      // The socket reports its end only if it is read.
      socket.resume();
      socket.write(random.bytes(2_000));
    }
    await until(() => sockets.every((socket) => socket.closed), 'the end of the connections');
    await until(async () => (await victim.metric(VIOLATIONS, { reason: 'upgrade_failed' })) === 10, 'the count');
    await until(() => victim.network.provenValidators === 1 && peer.network.provenValidators === 1, 'the peer');
  });

  it('in the form of idle connections times out, and such connections are limited per host', async () => {
    const victim = await node();
    const sockets = Array.from({ length: 30 }, () => connect(victim.port, '127.0.0.1'));
    for (const socket of sockets) socket.on('error', () => {});
    await until(async () => (await victim.metric(VIOLATIONS, { reason: 'too_many_pending' })) === 14, 'the limit');
    await until(async () => (await victim.metric(VIOLATIONS, { reason: 'upgrade_failed' })) === 16, 'the timeout');
    for (const socket of sockets) socket.destroy();
  });

  it('in the form of oversized or unexpected frames resets the stream and is counted', async () => {
    const victim = await node();
    const large = Buffer.alloc(5);
    large.writeUInt32BE(4_000_000_000);
    await provoke(victim, large, 'frame_too_large');
    await provoke(victim, Buffer.alloc(5), 'frame_malformed');
    await provoke(victim, encodeFrame(FRAME_HELLO, Uint8Array.of(0)), 'hello_malformed');
    await provoke(victim, encodeFrame(FRAME_MESSAGES, Uint8Array.of(0)), 'hello_malformed');
    await provoke(victim, encodeFrame(FRAME_HELLO, new Uint8Array(5_000)), 'frame_too_large');
    const other = await attacker();
    const certificate = await certificateOf(1, other.peerId.toString());
    const { stream } = await openConsensus(other, victim);
    stream.send(hello({ certificate }));
    await until(() => victim.network.peers().peers.some(({ address }) => address !== ''), 'the proof');
    stream.send(encodeFrame(FRAME_MESSAGES, seededRandom(2n).bytes(500)));
    await until(() => stream.status !== 'open', 'the end');
    assert.equal(victim.received.length, 0);
  });

  it('of random bytes on all streams crashes no node, and a persistent sender is banned', async () => {
    const random = seededRandom(3n);
    const victim = await node();
    const peer = await attacker();
    for (let n = 0; n < 40; n++) {
      try {
        const connection = await peer.dial(multiaddr(victim.address));
        const stream = await connection.newStream([CONSENSUS_PROTOCOL, SYNC_PROTOCOL][n % 2]!);
        const start = n % 3 === 0 ? hello({ certificate: random.bytes(n) }) : new Uint8Array(0);
        stream.send(Buffer.concat([start, random.bytes(1 + n * 50)]));
        if (n % 5 === 0) stream.abort(new Error('gone'));
        await pause(5);
      } catch {
        // The connection was refused.
      }
    }
    await until(async () => (await victim.metric('potoroo_p2p_bans_total')) >= 1, 'the ban');
    await assert.rejects(
      peer.dial(multiaddr(victim.address)).then((connection) => connection.newStream(CONSENSUS_PROTOCOL)),
    );
    const honest = await node({ index: 1, peers: [victim.address] });
    await until(
      () => victim.network.provenValidators === 1 && honest.network.provenValidators === 1,
      'the honest peer',
    );
  });

  it('in gossip is counted and not forwarded', async () => {
    const victim = await node({ index: 0 });
    const honest = await node({ index: 1, peers: [victim.address] });
    const peer = await attacker();
    peer.services.pubsub.subscribe(gossipTopic('test'));
    await peer.dial(multiaddr(victim.address));
    await until(() => peer.services.pubsub.getSubscribers(gossipTopic('test')).length === 1, 'the subscription');
    await peer.services.pubsub.publish(gossipTopic('test'), seededRandom(4n).bytes(1_000));
    await until(async () => (await victim.metric(VIOLATIONS, { reason: 'gossip_malformed' })) === 1, 'the count');
    await peer.services.pubsub.publish(gossipTopic('test'), joinByteList([new Uint8Array(20_000)]));
    await until(async () => (await victim.metric(VIOLATIONS, { reason: 'gossip_malformed' })) === 2, 'the count');
    assert.equal(honest.batches.length + victim.batches.length, 0);
    assert.equal(await honest.metric(VIOLATIONS, { reason: 'gossip_malformed' }), 0);
  });
});

describe('gossip', () => {
  const topic = gossipTopic('test');

  /** A gossip peer of `victim` with the message size limit of earlier releases. */
  async function gossiper(victim: TestNode): Promise<Attacker> {
    const peer = await attacker({ maxInboundDataLength: 80 * 1024 });
    peer.services.pubsub.subscribe(topic);
    await peer.dial(multiaddr(victim.address));
    await until(() => peer.services.pubsub.getSubscribers(topic).length === 1, 'the subscription');
    return peer;
  }

  it('keeps large IBC transactions from a peer without IBC', async () => {
    const victim = await node({ index: 0 });
    const current = await node({ index: 1, peers: [victim.address] });
    const earlier = await gossiper(victim);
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

  it('continues with a peer that requests several batches at once', async () => {
    const victim = await node({ index: 0 });
    const peer = await gossiper(victim);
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
    await pause(100);
    victim.network.gossip(joinByteList([Uint8Array.of(1)]));
    await until(() => received.at(-1)?.length === 5, 'the next batch');
  });

  it('that is rate-limited from one peer is accepted from another', async () => {
    // The clock is frozen, so that rate limits do not refill.
    const nowMs = Date.now();
    const victim = await node({ index: 0, clock: { ...systemClock, now: () => nowMs } });
    const honest = await node({ index: 1, peers: [victim.address] });
    await until(() => honest.network.gossipPeers === 1, 'gossip');
    const peer = await gossiper(victim);
    const batch = (): Uint8Array => joinByteList([randomBytes(16_000), randomBytes(16_000), randomBytes(16_000)]);
    const rate = () => victim.metric(VIOLATIONS, { reason: 'gossip_rate' });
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
  it('cap the number of connections', async () => {
    const victim = await node({ maxConnections: 8 });
    const attackers = await Promise.all(Array.from({ length: 12 }, () => attacker()));
    // Dial in turn and retry: on a busy machine, twelve concurrent handshakes all time out.
    await until(async () => {
      for (const one of attackers) await one.dial(multiaddr(victim.address)).catch(() => undefined);
      return (await victim.metric(VIOLATIONS, { reason: 'too_many_connections' })) >= 1;
    }, 'one too many');
    await until(() => victim.network.connections <= 8, 'the limit');
  });

  it('reserve slots for validators, regardless of earlier or idle connections', async () => {
    const victim = await node({ index: 0, maxConnections: 8 });
    // Some of them are disconnected while they connect.
    const open = () =>
      Promise.allSettled(Array.from({ length: 8 }, async () => (await attacker()).dial(multiaddr(victim.address))));
    await open();
    const sockets = Array.from({ length: 40 }, () => connect(victim.port, '127.0.0.1'));
    for (const socket of sockets) socket.on('error', () => {});
    cleanups.push(() => sockets.forEach((socket) => void socket.destroy()));
    await Promise.all([1, 2].map((index) => node({ index, peers: [victim.address] })));
    await until(() => victim.network.provenValidators === 2, 'the validators');
    // Observers get only the remaining slots.
    for (let number = 0; number < 6; number++) {
      const { stream } = await openConsensus(await attacker(), victim);
      stream.send(hello());
      await verdictOn(stream);
    }
    await open();
    await node({ index: 3, peers: [victim.address] });
    await until(() => victim.network.provenValidators === 3, 'one more validator');
  });

  it('allow only a few slots per key, whatever its role', async () => {
    const victim = await node();
    const verdicts = [];
    for (let number = 0; number < 6; number++) {
      const peer = await attacker();
      const { stream } = await openConsensus(peer, victim);
      const verdict = verdictOn(stream);
      stream.send(hello({ certificate: await certificateOf(1, peer.peerId.toString()) }));
      verdicts.push((await verdict).code);
    }
    assert.deepEqual(verdicts, ['', '', '', '', 'HELLO_ADDRESS_FULL', 'HELLO_ADDRESS_FULL']);
  });

  it('reserve sync server slots for validators, and ban a peer that holds slots without sending requests', async () => {
    const clock = {
      ...systemClock,
      after: (delayMs: number, run: () => void) => systemClock.after(delayMs / 5, run),
    };
    const victim = await node({ index: 0, clock });
    const validator = await node({ index: 1, peers: [victim.address] });
    await until(() => victim.network.provenValidators + validator.network.provenValidators === 2, 'the proof');
    const ask = () => validator.network.request(addressOfValidator(0), encodeSyncRequest({ kind: 'metadata' }), 2_000);
    await ask();
    // Holds idle streams open, and replaces each one that is closed.
    const hold = async (connection: Connection): Promise<void> => {
      while (connection.status === 'open') {
        // The stream is refused while all slots are taken, so retry.
        const stream = await connection.newStream(SYNC_PROTOCOL).catch(() => null);
        if (stream?.status === 'open')
          await new Promise<void>((resolve) => stream.addEventListener('close', () => resolve()));
        await pause(20);
      }
    };
    for (let index = 0; index < 2; index++) {
      const { stream, connection } = await openConsensus(await attacker(), victim);
      const verdict = verdictOn(stream);
      stream.send(hello());
      assert.equal((await verdict).code, '');
      for (let slot = 0; slot < 4; slot++) void hold(connection);
    }
    for (let request = 0; request < 5; request++) {
      await pause(50);
      await ask();
    }
    await until(async () => (await victim.metric('potoroo_p2p_bans_total')) >= 1, 'the end of one');
    assert.ok((await victim.metric(VIOLATIONS, { reason: 'sync_idle' })) >= 10);
    await ask();
  });

  it('name the port and the configuration key when the port is busy', async () => {
    const port = await freePort();
    await node({ port });
    await assert.rejects(node({ port }), (error: Error & { code: string }) => {
      assert.equal(error.code, 'PORT_BUSY');
      assert.match(error.message, new RegExp(`port ${port} .*p2p\\.listen`));
      return true;
    });
  });

  it('name an address that is not local to this machine, and the setting for the public address', async () => {
    await assert.rejects(node({ listen: '/ip4/192.0.2.55/tcp/42069' }), (error: Error & { code: string }) => {
      assert.equal(error.code, 'LISTEN_FAILED');
      assert.match(
        error.message,
        /no address 192\.0\.2\.55 .*listen on \/ip4\/0\.0\.0\.0\/tcp\/42069 .*p2p\.announce$/,
      );
      return true;
    });
  });

  for (const [role, index] of [
    ['validator', 1],
    ['full node', 10],
  ] as const) {
    it(`disconnect a ${role} that accepts no gossip, so that both sides reconnect`, async () => {
      const clock = {
        ...systemClock,
        after: (delayMs: number, run: () => void) => systemClock.after(delayMs / 20, run),
      };
      const victim = await node({ index: 0, clock });
      const peer = await attacker();
      await proveAs(index, peer, victim, () => undefined);
      await until(() => victim.network.connections === 0, 'the end of the connection');
      assert.equal(await victim.metric('potoroo_p2p_gossip_repairs_total'), 1);
      assert.equal(await victim.metric(VIOLATIONS), 0);
    });
  }

  it('bound the queue to a peer that does not read, and drop the oldest messages', async () => {
    const victim = await node({ index: 0 });
    const peer = await attacker();
    await proveAs(1, peer, victim, (stream) => stream.pause());
    for (let n = 0; n < 300; n++) {
      victim.network.broadcast(new Uint8Array(100_000).fill(n));
      if (n % 50 === 0) await pause(1);
    }
    await until(
      async () => (await victim.metric('potoroo_p2p_dropped_total', { what: 'consensus_out' })) > 100,
      'the drops',
    );
    const queued = await victim.metric('potoroo_p2p_queued_messages');
    assert.ok(queued > 10 && queued <= 90, `${queued} queued`);
  });
});
