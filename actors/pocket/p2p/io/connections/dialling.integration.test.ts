import assert from 'node:assert/strict';
import { subscribe } from 'node:diagnostics_channel';
import { connect, createServer, type Socket } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { generateKeyPair } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { systemClock } from '#runtime/clock.ts';
import { findFreePort, listenOnFreePort } from '#runtime/testing/free-port.ts';
import { p2pConfigSchema } from '../../config.ts';
import { MAX_ACTIVE_DIALS, SLOT_MS } from '../../core/dial-queue.ts';
import { startNode, testGenesis, until, untilValidators } from '../../testing/network.ts';
import { startHost } from '../libp2p-host.ts';

const clientSockets: Socket[] = [];
subscribe('net.client.socket', (message) => void clientSockets.push((message as { socket: Socket }).socket));

/**
 * Starts a listener that accepts connections and never answers.
 * @param isHurried the inactivity timeout of a socket that dials it, if there is one, expires at once
 */
async function listenSilently(t: TestContext, isHurried = false) {
  const timeoutsMs: number[] = [];
  let accepted = 0;
  const server = createServer((socket) => {
    accepted++;
    socket.on('error', () => undefined);
    socket.once('data', () => {
      const client = clientSockets.find((one) => one.localPort === socket.remotePort);
      if (!isHurried || !client?.timeout) return;
      timeoutsMs.push(client.timeout);
      client.setTimeout(1);
    });
  });
  const port = await listenOnFreePort(server);
  t.after(() => server.close());
  return {
    address: `/ip4/127.0.0.1/tcp/${port}`,
    accepted: () => accepted,
    timeoutsMs,
  };
}

/** Starts a proxy that makes a peer look overloaded: in the first five seconds, each response takes 3.5 s. */
async function delayHandshake(t: TestContext, port: number): Promise<string> {
  const server = createServer((client) => {
    const peer = connect(port, '127.0.0.1');
    const busyUntilMs = performance.now() + 5_000;
    let sent: Promise<unknown> = Promise.resolve();
    peer.on('data', (chunk) => {
      const delay = sleep(performance.now() < busyUntilMs ? 3_500 : 0);
      sent = Promise.all([sent, delay]).then(() => client.write(chunk));
    });
    client.pipe(peer);
    for (const socket of [client, peer]) {
      socket.on('error', () => undefined).on('close', () => [client.destroy(), peer.destroy()]);
    }
  });
  t.after(() => server.close());
  return `/ip4/127.0.0.1/tcp/${await listenOnFreePort(server)}`;
}

const DIALS = 'potoroo_p2p_dials_total';

describe('dialling', { concurrency: true }, () => {
  it('completes a handshake that is slow but makes progress', async (t) => {
    const target = await startNode(t, { index: 0, discover: false });
    const node = await startNode(t, { index: 1, peers: [await delayHandshake(t, target.port)], discover: false });
    await untilValidators(1, node);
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
    const port = await findFreePort();
    const timers: (() => void)[] = [];
    // The redial waits for the test. Gossip starts after 500 ms, and tells the node the peer's addresses.
    const after = (delayMs: number, run: () => void): (() => void) => {
      if (delayMs >= 500) return systemClock.after(delayMs, run);
      timers.push(run);
      return () => undefined;
    };
    const node = await startNode(t, {
      index: 0,
      peers: [`/ip4/127.0.0.1/tcp/${port}`],
      clock: { ...systemClock, after },
    });
    await until(async () => (await node.metric(DIALS)) === 1, 'the refused dial');
    const peer = await startNode(t, { index: 1, port, peers: [node.address] });
    await until(() => node.network.peers().peers.length === 1 && node.network.connections === 1, 'the address');
    for (const run of timers.splice(0)) run();
    peer.network.gossip(joinByteList([Uint8Array.of(1)]));
    await until(() => node.metric('potoroo_p2p_bytes_total', { protocol: 'gossip' }).then(Boolean), 'the gossip');
    assert.equal(await node.metric(DIALS), 1);
  });

  it('exceeds max_connections if the validators need more', async (t) => {
    const genesis = testGenesis(10);
    const hub = await startNode(t, { index: 0, genesis, maxConnections: 8, discover: false });
    for (let index = 1; index < 10; index++)
      await startNode(t, { index, genesis, peers: [hub.address], discover: false });
    await untilValidators(9, hub);
  });

  it('finds a discovered peer behind two unresponsive addresses', async (t) => {
    const silent = [await listenSilently(t, true), await listenSilently(t, true)];
    const port = await findFreePort();
    const announce = [...silent.map(({ address }) => address), `/ip4/127.0.0.1/tcp/${port}`];
    const hub = await startNode(t, { index: 0 });
    await startNode(t, { index: 1, port, announce, peers: [hub.address], discover: false });
    const node = await startNode(t, { index: 2, peers: [hub.address] });
    await untilValidators(2, node);
    assert.ok(silent.every(({ accepted }) => accepted() > 0));
  });

  it('tries all addresses of one dial, as for a configured /dnsaddr name', async (t) => {
    const silent = [await listenSilently(t, true), await listenSilently(t, true)];
    const target = await startNode(t, { index: 0 });
    const config = p2pConfigSchema.parse({ listen: [], key_file: 'unused' });
    const host = await startHost({ config, key: await generateKeyPair('Ed25519'), gate: {}, topics: [] });
    t.after(() => host.stop());
    const addresses = [...silent.map(({ address }) => `${address}/p2p/${target.network.peerId}`), target.address];
    const connection = await host.dial(addresses.map((address) => multiaddr(address)));
    assert.equal(connection.remotePeer.toString(), target.network.peerId);
    assert.ok(silent.every(({ accepted }) => accepted() === 1));
    // The limit of the whole dial must outlast the timeouts that this test has cut short.
    const { components } = host as unknown as {
      components: { connectionManager: { dialQueue: { dialTimeout: number } } };
    };
    const stalledMs = silent.flatMap(({ timeoutsMs }) => timeoutsMs).reduce((sum, one) => sum + one);
    assert.ok(components.connectionManager.dialQueue.dialTimeout > stalledMs);
  });
});
