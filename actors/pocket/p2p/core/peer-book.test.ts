import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { multiaddr } from '@multiformats/multiaddr';
import { demoteFutureRecord, MET_BEFORE_START_MS, PeerBook, type PeerEntry } from './peer-book.ts';
import { dialableFrom } from './reach.ts';

const HOME = multiaddr('/ip4/203.0.113.7/tcp/42069');
const entry = (peerId: string, change: Partial<PeerEntry> = {}): PeerEntry => {
  const bytes = new Uint8Array(1);
  const signed = { record: bytes, seq: 1n, certificate: bytes, expiresMs: 1 };
  return { peerId, ...signed, address: `of ${peerId}`, multiaddrs: [HOME], ...change };
};
const learned = (peer: PeerEntry, source: string, metMs = 0) => ({ entry: peer, dialable: [HOME], source, metMs });

describe('the peer book', () => {
  const book = (): PeerBook => new PeerBook((address) => address.startsWith('validator'));

  it('limits the entries learned from one peer, and never evicts a previously connected peer', () => {
    const peers = book();
    for (let n = 0; n < 100; n++) peers.learn(learned(entry(`met ${n}`), `met ${n}`, 5), 0);
    for (let liar = 0; liar < 20; liar++) {
      for (let n = 0; n < 100; n++) peers.learn(learned(entry(`lie ${liar} ${n}`), `liar ${liar}`), 0);
    }
    assert.equal(peers.all.filter(({ metMs }) => metMs > 0).length, 100);
    assert.equal(peers.all.length, 256);
    assert.ok(peers.all.filter(({ source }) => source === 'liar 19').length <= 32);
    peers.learn(learned(entry('a validator', { address: 'validator 1' }), 'liar 1'), 0);
    assert.ok(peers.isValidator('a validator'), 'a proven validator always has a slot');
  });

  it('keeps the two peers with the newest certificates for each key', () => {
    const peers = book();
    for (const expiresMs of [3, 1, 2, 4]) {
      peers.learn(learned(entry(`node ${expiresMs}`, { address: 'validator 1', expiresMs }), 'x'), 0);
    }
    assert.deepEqual(peers.all.map(({ entry }) => entry.peerId).sort(), ['node 3', 'node 4']);
  });

  const addresses = (peers: PeerBook): string[] => peers.all.map(({ entry }) => entry.address).sort();
  const claim = (address: string, change: Partial<PeerEntry> = {}) => entry('node', { address, ...change });

  it("replaces an unknown key's claim to a node with a validator's, whichever comes first", () => {
    for (const order of [
      ['unknown', 'validator 1'],
      ['validator 1', 'unknown'],
    ]) {
      const peers = book();
      for (const [n, address] of order.entries()) peers.learn(learned(claim(address, { seq: BigInt(n) }), address), 0);
      assert.deepEqual(addresses(peers), ['validator 1']);
      assert.equal(peers.get('node')?.entry.seq, 1n, 'the newest record is kept');
    }
  });

  it("keeps competing validators' claims until the node confirms one", () => {
    const peers = book();
    peers.learn(learned(claim('validator 2', { seq: 9n, expiresMs: 99 }), 'liar'), 0);
    peers.learn(learned(claim('validator 1'), 'honest'), 0);
    assert.deepEqual(addresses(peers), ['validator 1', 'validator 2']);
    assert.ok(peers.learn(learned(claim('validator 1'), 'node', 5), 0));
    assert.deepEqual(addresses(peers), ['validator 1']);
  });

  it('neither replaces, shares nor evicts a confirmed entry because of unconfirmed ones', () => {
    const peers = book();
    peers.learn(learned(claim('validator 1'), 'node', 5), 0);
    for (const address of ['unknown', 'validator 2']) peers.learn(learned(claim(address, { seq: 9n }), 'liar'), 0);
    for (const expiresMs of [7, 8, 9]) {
      peers.learn(learned(entry(`other ${expiresMs}`, { address: 'validator 1', expiresMs }), 'liar'), 0);
      peers.learn(learned(entry(`decoy ${expiresMs}`, { address: 'validator 2', expiresMs }), 'liar'), 0);
    }
    assert.deepEqual(
      peers.listShareable(6).map(({ entry }) => [entry.peerId, entry.address]),
      [['node', 'validator 1']],
    );
  });

  it('prefers the record after a correction of the clock to one from the future, whichever comes first', () => {
    const [corrected, ahead] = [5_000, 86_400_000].map((seq) => claim('validator 1', { seq: BigInt(seq) }));
    for (const order of [
      [corrected!, ahead!],
      [ahead!, corrected!],
    ]) {
      const peers = book();
      for (const one of order) peers.learn(learned(demoteFutureRecord(one, 4_000), 'other'), 0);
      assert.equal(peers.get('node')?.entry.seq, 5_000n);
    }
  });

  it('keeps the two most recently connected nodes of one key', () => {
    const peers = book();
    peers.learn(learned(entry('node 3', { address: 'validator 1' }), 'x'), 0);
    for (const n of [1, 2, 3, 4]) peers.learn(learned(entry(`node ${n}`, { address: 'validator 1' }), 'x', n), 0);
    assert.deepEqual(peers.all.map(({ entry }) => entry.peerId).sort(), ['node 3', 'node 4']);
  });

  it('shares only recently connected peers, and forgets those that never respond', () => {
    const peers = book();
    peers.learn(learned(entry('met'), 'met', 1_000), 0);
    peers.learn(learned(entry('rumour'), 'met'), 0);
    peers.learn(learned(entry('stored'), '', MET_BEFORE_START_MS), 0);
    assert.ok(peers.get('stored'));
    assert.deepEqual(
      peers.listShareable(2_000).map(({ entry }) => entry.peerId),
      ['met'],
    );
    assert.deepEqual(peers.listShareable(2 * 86_400_000), []);
    const fail = (peerId: string, isAlone: boolean): void => {
      for (let n = 0; n < 40; n++) {
        const peer = peers.get(peerId);
        if (peer !== undefined) peer.failures++;
        peers.onDialFailed(peerId, isAlone);
      }
    };
    fail('rumour', true);
    assert.ok(peers.get('rumour') !== undefined, 'this node may be the one that is cut off');
    fail('rumour', false);
    assert.equal(peers.get('rumour'), undefined);
  });
});

describe('addresses', () => {
  const of = (...texts: string[]) => texts.map((text) => multiaddr(text));
  const LOOPBACK = '/ip4/127.0.0.1/tcp/1';
  const PRIVATE = '/ip4/192.168.0.3/tcp/1';
  const PUBLIC = '/dns4/node.example.org/tcp/1';

  it('are shared with peers that can dial them', () => {
    const from = (reach: 0 | 1 | 2, ...texts: string[]) => dialableFrom(reach, of(...texts)).map(String);
    assert.deepEqual(from(0, LOOPBACK), [LOOPBACK]);
    assert.deepEqual(from(0, LOOPBACK, PRIVATE), [PRIVATE]);
    assert.deepEqual(from(1, LOOPBACK), []);
    assert.deepEqual(from(1, LOOPBACK, PRIVATE, PUBLIC), [PRIVATE, PUBLIC]);
    assert.deepEqual(from(2, LOOPBACK, PRIVATE, PUBLIC), [PUBLIC]);
    assert.deepEqual(from(0, '/ip4/0.0.0.0/tcp/1', '/ip4/203.0.113.7/tcp/0', '/ip4/203.0.113.7/udp/1/quic-v1'), []);
  });
});
