import { joinByteList } from '../../../chain/encoding/byte-list.ts';
import '../../../../../runtime/libp2p/promise-with-resolvers.ts';
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { generateKeyPair } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import { systemClock } from '../../../../../runtime/clock.ts';
import { parseGenesis } from '../../../chain/genesis/parse-genesis.ts';
import { p2pConfigSchema } from '../../config.ts';
import { MAX_ACTIVE_DIALS, SLOT_MS } from '../../core/dial-queue.ts';
import { freePort, pause, startNode, testGenesis, testNode, until } from '../../testing/network.ts';
import { startHost } from '../libp2p-host.ts';

/** Starts a listener that accepts connections and never answers. */
async function listenSilently(t: TestContext): Promise<{ address: string; accepted: () => number }> {
  let accepted = 0;
  const server = createServer((socket) => {
    accepted++;
    socket.on('error', () => undefined).resume();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return { address: `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`, accepted: () => accepted };
}

/** Starts a proxy that makes a peer look overloaded: in the first five seconds, each response takes 3.5 s. */
async function delayHandshake(t: TestContext, port: number): Promise<string> {
  const server = createServer((client) => {
    const peer = connect(port, '127.0.0.1');
    const busyUntilMs = performance.now() + 5_000;
    let sent: Promise<unknown> = Promise.resolve();
    peer.on('data', (chunk) => {
      const delay = pause(performance.now() < busyUntilMs ? 3_500 : 0);
      sent = Promise.all([sent, delay]).then(() => client.write(chunk));
    });
    client.pipe(peer);
    for (const socket of [client, peer]) {
      socket.on('error', () => undefined).on('close', () => [client.destroy(), peer.destroy()]);
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  return `/ip4/127.0.0.1/tcp/${(server.address() as AddressInfo).port}`;
}

const DIALS = 'potoroo_p2p_dials_total';

describe('dialling', { concurrency: true }, () => {
  it('completes a handshake that is slow but makes progress', async (t) => {
    const target = await testNode({ index: 0, discover: false });
    const node = await testNode({ index: 1, peers: [await delayHandshake(t, target.port)], discover: false });
    t.after(() => Promise.all([node.stop(), target.stop()]));
    await until(() => node.network.provenValidators === 1, 'the slow peer');
  });

  it('starts a few handshakes at a time', async (t) => {
    const silent = await Promise.all(Array.from({ length: 15 }, () => listenSilently(t)));
    const accepted = (): number => silent.reduce((sum, one) => sum + one.accepted(), 0);
    // However busy the machine is, TCP connects before a slot expires.
    const timers = new Set<() => void>();
    const after = (delayMs: number, run: () => void): (() => void) => {
      if (delayMs === SLOT_MS) timers.add(run);
      return () => timers.delete(run);
    };
    const node = await startNode(t, { peers: silent.map(({ address }) => address), clock: { ...systemClock, after } });
    await until(() => accepted() >= MAX_ACTIVE_DIALS && timers.size === 0, 'handshakes that keep their slots');
    const [count, failed] = [accepted(), await node.metric(DIALS)];
    assert.ok(
      count <= MAX_ACTIVE_DIALS + failed && failed < silent.length,
      `${count} dials started and ${failed} ended`,
    );
  });

  it('skips an address without a peer id when that peer has connected first', async (t) => {
    const port = await freePort();
    const timers: (() => void)[] = [];
    // The redial waits for the test. Gossip starts after 500 ms, and tells the node the peer's addresses.
    const after = (delayMs: number, run: () => void): (() => void) => {
      if (delayMs >= 500) return systemClock.after(delayMs, run);
      timers.push(run);
      return () => undefined;
    };
    const node = await testNode({ index: 0, peers: [`/ip4/127.0.0.1/tcp/${port}`], clock: { ...systemClock, after } });
    await until(async () => (await node.metric(DIALS)) === 1, 'the refused dial');
    const peer = await testNode({ index: 1, port, peers: [node.address] });
    t.after(() => Promise.all([node.stop(), peer.stop()]));
    await until(() => node.network.peers().peers.length === 1 && node.network.connections === 1, 'the address');
    for (const run of timers.splice(0)) run();
    peer.network.gossip(joinByteList([Uint8Array.of(1)]));
    await until(() => node.metric('potoroo_p2p_bytes_total', { protocol: 'gossip' }).then(Boolean), 'the gossip');
    assert.equal(await node.metric(DIALS), 1);
  });

  it('exceeds max_connections if the validators need more', async (t) => {
    const genesis = parseGenesis(testGenesis(10));
    const hub = await testNode({ index: 0, genesis, maxConnections: 8, discover: false });
    const nodes = [hub];
    t.after(() => Promise.all(nodes.map((node) => node.stop())));
    for (let index = 1; index < 10; index++) {
      nodes.push(await testNode({ index, genesis, peers: [hub.address], discover: false }));
    }
    await until(() => hub.network.provenValidators === 9, 'all validators');
  });

  it('finds a discovered peer behind two unresponsive addresses', async (t) => {
    const silent = [await listenSilently(t), await listenSilently(t)];
    const port = await freePort();
    const announce = [...silent.map(({ address }) => address), `/ip4/127.0.0.1/tcp/${port}`];
    const hub = await testNode({ index: 0 });
    const target = await testNode({ index: 1, port, announce, peers: [hub.address], discover: false });
    const node = await testNode({ index: 2, peers: [hub.address] });
    t.after(() => Promise.all([node.stop(), target.stop(), hub.stop()]));
    await until(() => node.network.provenValidators === 2, 'the peer behind the silent addresses');
    assert.ok(silent.every(({ accepted }) => accepted() > 0));
  });

  it('tries all addresses of one dial, as for a configured /dnsaddr name', async (t) => {
    const silent = [await listenSilently(t), await listenSilently(t)];
    const target = await testNode({ index: 0 });
    const config = p2pConfigSchema.parse({ listen: [], key_file: 'unused' });
    const host = await startHost({ config, key: await generateKeyPair('Ed25519'), gate: {}, topics: [] });
    t.after(() => Promise.all([host.stop(), target.stop()]));
    const addresses = [...silent.map(({ address }) => `${address}/p2p/${target.network.peerId}`), target.address];
    const connection = await host.dial(addresses.map((address) => multiaddr(address)));
    assert.equal(connection.remotePeer.toString(), target.network.peerId);
    assert.ok(silent.every(({ accepted }) => accepted() === 1));
  });
});
