import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peerListSchema } from '#actors/pocket/p2p/core/peer-control.ts';
import { formatPeerList } from './format-peers.ts';

test('the list names a peer that is on another network', () => {
  const peer = {
    peer_id: 'B',
    address: '',
    multiaddr: '/dns/b/tcp/1',
    state: 'dialling',
    origin: 'config',
    direction: '',
    version: '',
    queue: 0,
    score: 0,
    carries: [],
    private: false,
  };
  const self = { peer_id: 'A', address: '', multiaddrs: [] };
  const lastLine = (one: object) => formatPeerList(peerListSchema.parse({ self, peers: [one], bans: [] })).at(-1)!;
  assert.match(lastLine(peer), /^B +- +dialling/);
  assert.equal(
    lastLine({ ...peer, other_network: 'gem-1' }),
    'B is refused, because it is on another network: "gem-1"',
  );
});
