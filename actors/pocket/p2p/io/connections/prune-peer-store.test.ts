import assert from 'node:assert/strict';
import { it } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { until } from '../../testing/network.ts';
import { startPeer } from '../../testing/scripted-peer.ts';
import { prunePeerStore } from './prune-peer-store.ts';

it('prunes disconnected and unreachable peers, and keeps connected ones', async (t) => {
  const own = await startPeer(t, { listen: ['/ip4/127.0.0.1/tcp/0'] });
  const [guest, friend, absent] = [await startPeer(t), await startPeer(t), await startPeer(t)];
  const names = async () => (await own.peerStore.all()).map(({ id }) => id.toString()).sort();
  for (const peer of [guest, friend]) await peer.dial(own.getMultiaddrs());
  await assert.rejects(own.dial(multiaddr(`/ip4/127.0.0.1/tcp/${await refusingPort()}/p2p/${absent.peerId}`)));
  const everybody = [guest, friend, absent].map(({ peerId }) => peerId.toString()).sort();
  await until(async () => String(await names()) === String(everybody), 'all three');
  await guest.stop();
  await until(() => own.getConnections().length === 1, 'the end of the connection');
  assert.deepEqual(await names(), everybody, 'libp2p remembers them by itself');
  await prunePeerStore(own);
  assert.deepEqual(await names(), [friend.peerId.toString()]);
});
