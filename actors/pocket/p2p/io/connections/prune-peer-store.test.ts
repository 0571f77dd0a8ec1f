import assert from 'node:assert/strict';
import { it } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { refusingPort } from '../../../../../runtime/testing/refusing-port.ts';
import { startUnknownPeer } from '../../../../../test/support/faults/unknown-peer.ts';
import { until } from '../../testing/network.ts';
import { prunePeerStore } from './prune-peer-store.ts';

it('prunes disconnected and unreachable peers, and keeps connected ones', async () => {
  const own = await startUnknownPeer({ listen: ['/ip4/127.0.0.1/tcp/0'] });
  const [guest, friend, absent] = [await startUnknownPeer(), await startUnknownPeer(), await startUnknownPeer()];
  try {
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
  } finally {
    for (const peer of [own, guest, friend, absent]) await peer.stop();
  }
});
