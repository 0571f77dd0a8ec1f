import assert from 'node:assert/strict';
import { test } from 'node:test';
import { generateKeyPair } from '@libp2p/crypto/keys';
import { p2pConfigSchema } from '../config.ts';
import { until } from '../testing/network.ts';
import { startPeer } from '../testing/scripted-peer.ts';
import { startHost } from './libp2p-host.ts';

const TOPIC = 'test';
const DAY_MS = 86_400_000;

test('gossipsub learns of the disconnection of a peer that has opened no stream for a day', async (t) => {
  const config = p2pConfigSchema.parse({ listen: [], key_file: 'unused' });
  const host = await startHost({ config, key: await generateKeyPair('Ed25519'), gate: {}, topics: [TOPIC] });
  t.after(() => host.stop());
  const { identify, pubsub } = host.services;
  const peer = await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'] });
  const subscribers = () => [pubsub, peer.services.pubsub].map((one) => one.getSubscribers(TOPIC).length);
  for (const { services } of [host, peer]) services.pubsub.subscribe(TOPIC);
  await identify.identify(await host.dial(peer.getMultiaddrs()));
  await until(() => !subscribers().includes(0), 'both subscriptions');

  const { now } = Date;
  t.mock.method(Date, 'now', () => now() + DAY_MS);
  await peer.stop();
  await until(() => pubsub.getSubscribers(TOPIC).length === 0, 'the end of the subscription');
  assert.deepEqual(pubsub.getPeers(), []);
});
