import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { Chain, member } from '../../testing/chain.ts';
import { type Behaviour, type ScriptedPeer, SyncWorld, type WorldOptions } from '../../testing/sync-world.ts';
import { findMissingBlock } from './pruned.ts';

const ARCHIVE = { retention: 'archive' } as const;
const CHANGES = [1, 40, 41, 150, 299, 300];
const chain = new Chain(320, CHANGES);

function peersOf(...behaviours: Behaviour[]): ScriptedPeer[] {
  return behaviours.map((behaviour, index) => ({ address: member(141 + index).address, behaviour }));
}

function withoutList(peers: readonly ScriptedPeer[]): ScriptedPeer[] {
  return peers.map((peer) => ({ ...peer, withholdsList: true }));
}

function world(options: Partial<WorldOptions>): SyncWorld {
  const defaults = { chain, self: member(199).address, snapshotThresholdBlocks: 100, snapshotAt: 300n };
  return new SyncWorld({ ...defaults, peers: peersOf('honest', 'honest'), ...options });
}

/** @returns the number of restored snapshots */
function catchUp(one: SyncWorld, limitMs = 60_000): number {
  return one.catchUp(limitMs).restores;
}

describe('an archive that has blocks', () => {
  for (const [start, stateFrom] of Object.entries({ genesis: 0n, 'a snapshot': 5n })) {
    it(`fetches the missing ones at any distance, if it began at ${start}`, () => {
      assert.equal(catchUp(world({ from: 6n, history: { ...ARCHIVE, stateFrom } })), 0);
    });
  }

  it('waits and says why while all peers are pruned, whatever an empty peer claims', () => {
    const one = world({ from: 6n, history: ARCHIVE, peers: peersOf('pruned', 'joined', 'boasts') });
    one.run(300_000);
    assert.deepEqual(findMissingBlock(one.state), { height: 7n, earliest: 300n, keepsHistory: true });
    one.join([{ address: member(160).address, behaviour: 'honest' }]);
    assert.equal(catchUp(one), 0);
    assert.equal(findMissingBlock(one.state), null);
  });
});

describe('a new archive', () => {
  it('starts from a snapshot, even if the first peer offers none', () => {
    const one = world({ history: ARCHIVE, peers: peersOf('plain') });
    one.run(5_000);
    one.join([{ address: member(160).address, behaviour: 'honest' }]);
    assert.equal(catchUp(one, 5_000), 1);
  });

  it('starts from genesis if no snapshot can be had', () => {
    for (const liar of ['plain', 'drips headers', 'claims a summit'] as const) {
      assert.equal(catchUp(world({ history: ARCHIVE, peers: peersOf(liar, 'plain') })), 0, liar);
    }
  });

  it('fetches blocks beside a download that trickles', () => {
    const one = world({ history: ARCHIVE, peers: peersOf('drips', 'plain'), snapshotChunks: 60 });
    assert.equal(catchUp(one, 90_000), 0);
  });

  it('still uses a snapshot after a restart during the download, unless its blocks have reached that height', () => {
    assert.equal(catchUp(world({ from: 20n, history: { ...ARCHIVE, joiningUntil: 200n } })), 1);
    assert.equal(catchUp(world({ from: 20n, history: { ...ARCHIVE, joiningUntil: 20n } })), 0);
  });

  it('uses a second snapshot only if no peer has the block after its first', () => {
    const restored = { from: 5n, history: { ...ARCHIVE, stateFrom: 5n } };
    assert.equal(catchUp(world(restored)), 0);
    assert.equal(catchUp(world({ ...restored, peers: peersOf('pruned') })), 1);
  });

  it('never uses a snapshot if it is to start from genesis', () => {
    const history = { ...ARCHIVE, startFrom: 'genesis' } as const;
    assert.equal(catchUp(world({ history }), 15_000), 0);
    const one = world({ history, peers: peersOf('pruned') });
    one.run(120_000);
    assert.deepEqual(findMissingBlock(one.state), { height: 1n, earliest: 300n, keepsHistory: true });
  });
});

describe('a node with a retention', () => {
  it('uses a snapshot if all its blocks are due for pruning, or if no peer has the next one', () => {
    assert.equal(catchUp(world({ from: 50n, history: { retention: 250 } })), 1);
    assert.equal(catchUp(world({ from: 50n, history: { retention: 251 } })), 0);
    const one = world({ from: 50n, history: { retention: 251 }, peers: peersOf('pruned') });
    assert.equal(
      one.run(15_000, () => one.restores > 0),
      false,
    );
    assert.equal(catchUp(one), 1);
  });
});

describe('the validator set changes before a snapshot', () => {
  const cases: Record<string, ScriptedPeer[]> = {
    'an archive': peersOf('honest'),
    'an archive that lists none': withoutList(peersOf('honest')),
    'a pruned node that lists none': withoutList(peersOf('pruned')),
    'a node that has only the snapshot that it restored': peersOf('joined'),
    'a node without snapshots, if the others lack them': peersOf('restored', 'restored', 'plain'),
    'the one node that has them, but lists none': withoutList(peersOf('restored', 'restored', 'restored', 'pruned')),
  };
  for (const [source, peers] of Object.entries(cases)) {
    it(`are fetched from ${source}, and stored`, () => {
      const one = world({ peers, history: ARCHIVE });
      assert.equal(catchUp(one, 4_000), 1);
      assert.deepEqual([one.storedChanges, ...one.badPeers()], [CHANGES.map(BigInt)]);
    });
  }

  it('are fetched in pages', () => {
    const changes = Array.from({ length: 70 }, (_, index) => 1 + 4 * index);
    const one = world({ chain: new Chain(301, changes), peers: peersOf('joined') });
    assert.equal(catchUp(one, 4_000), 1);
    assert.deepEqual(one.storedChanges, changes.map(BigInt));
    assert.ok(one.totalRequests < 25);
  });

  it('are not taken from a peer that forges them', () => {
    const peers = peersOf('forges snapshots', 'honest');
    const one = world({ peers, history: ARCHIVE });
    assert.equal(catchUp(one), 1);
    assert.deepEqual([one.storedChanges, ...one.accused], [CHANGES.map(BigInt), toHex(peers[0]!.address)]);
  });
});
