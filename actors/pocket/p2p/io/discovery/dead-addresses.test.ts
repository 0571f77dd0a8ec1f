import '../../../../../runtime/libp2p/promise-with-resolvers.ts';
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { generateKeyPair } from '@libp2p/crypto/keys';
import { multiaddr } from '@multiformats/multiaddr';
import { p2pConfigSchema } from '../../config.ts';
import { freePort, testNode, until } from '../../testing/network.ts';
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

describe('two unresponsive addresses before a working one', { concurrency: true }, () => {
  it('do not hide a discovered peer', async (t) => {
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

  it('do not fail one dial of several addresses, as for a configured /dnsaddr name', async (t) => {
    const silent = [await listenSilently(t), await listenSilently(t)];
    const target = await testNode({ index: 0 });
    const config = p2pConfigSchema.parse({ listen: [], key_file: 'unused' });
    const host = await startHost({ config, key: await generateKeyPair('Ed25519'), gate: {}, topic: 'unused' });
    t.after(() => Promise.all([host.stop(), target.stop()]));
    const addresses = [...silent.map(({ address }) => `${address}/p2p/${target.network.peerId}`), target.address];
    const connection = await host.dial(addresses.map((address) => multiaddr(address)));
    assert.equal(connection.remotePeer.toString(), target.network.peerId);
    assert.ok(silent.every(({ accepted }) => accepted() === 1));
  });
});
