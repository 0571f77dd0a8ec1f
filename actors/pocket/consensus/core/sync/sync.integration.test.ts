import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { Chain, member } from '../../testing/chain.ts';
import { eventsOf } from '../../testing/events.ts';
import { type Behaviour, type ScriptedPeer, SyncWorld, type WorldOptions } from '../../testing/sync-world.ts';
import { saveState } from '../saved-state.ts';
import { getSyncStatus } from './sync.ts';
import { stuckTipAgeMs } from './tip-age.ts';

/** A key outside the validator set. */
const FOLLOWER = member(99).address;
const TEN_MINUTES_MS = 600_000;
/** Bounds that core/sync/window.ts and core/sync/peers.ts promise. */
const WINDOW_BLOCKS = 256;
const FLIGHTS_PER_PEER = 2;

const LIES: readonly Behaviour[] = [
  'forges certificates',
  'forges blocks',
  'breaks the chain',
  'shifts blocks',
  'serves garbage',
];
const OTHERS: readonly Behaviour[] = ['honest', 'slow', 'moody', 'stalls', 'away', 'boasts', 'empty'];

/** Connected non-validator peers with these behaviours. */
function peersOf(...behaviours: Behaviour[]): ScriptedPeer[] {
  return behaviours.map((behaviour, index) => ({ address: member(index + 41).address, behaviour }));
}

function world(options: Partial<WorldOptions> & { chain: Chain }): SyncWorld {
  return new SyncWorld({ peers: peersOf('honest', 'honest', 'honest', 'honest'), self: FOLLOWER, ...options });
}

/** The first genesis validator as the node, and the others as peers with this behaviour, followed by more peers. */
function amongValidators({ genesisSet }: Chain, behaviour: Behaviour, ...more: Behaviour[]) {
  const [self, ...others] = genesisSet.list.map(({ address }) => address);
  return { self: self!, peers: [...others.map((address) => ({ address, behaviour })), ...peersOf(...more)] };
}

function addressesOf(peers: readonly ScriptedPeer[], ...behaviours: Behaviour[]): Set<string> {
  return new Set(peers.filter(({ behaviour }) => behaviours.includes(behaviour)).map(({ address }) => toHex(address)));
}

describe('block sync', () => {
  it('makes one poll per second in a stalled network, however many peers a validator has', () => {
    const peers = peersOf(...new Array<Behaviour>(15).fill('empty'));
    const one = world({ chain: new Chain(1), self: member(1).address, peers });
    const polledAt = (): number[] => peers.map(({ address }) => one.state.sync.peers.get(toHex(address))!.askedMs);
    one.run(30_000);
    const startMs = one.nowMs;
    one.run(5_000);
    const polled = polledAt().filter((atMs) => atMs > startMs).length;
    assert.ok(polled >= 3 && polled <= 5, `${polled} peers in five seconds`);
    one.run(25_000);
    assert.ok(polledAt().every((atMs) => atMs > startMs));
  });

  it('fetches from several peers in parallel, within its limits, and reports progress', () => {
    const one = world({ chain: new Chain(600) });
    one.run(2_100);
    const { state, target, rate_blocks_per_s, eta_s, peers } = getSyncStatus(one.state);
    assert.equal(state, 'sync_mode');
    assert.equal(target, 600n);
    assert.ok(rate_blocks_per_s > 10 && eta_s !== null && eta_s > 0 && eta_s < 100);
    assert.equal(peers, 4);
    one.catchUp(20_000);
    assert.ok(one.peakWindow > 32 && one.peakWindow <= WINDOW_BLOCKS, `${one.peakWindow}`);
    assert.equal(one.peakOfPeer, FLIGHTS_PER_PEER);
    const served = eventsOf(one, 'fetched').filter(({ outcome }) => outcome === 'ok');
    assert.equal(new Set(served.map(({ address }) => address)).size, 4, 'all peers had a share');
    assert.deepEqual(one.phases(), ['sync_mode', 'synced']);
    one.run(2_000);
    assert.equal(getSyncStatus(one.state).eta_s, 0);
  });

  it('reaches the last block before an upgrade that it cannot decode, and blames no peer', () => {
    const one = world({ chain: new Chain(150), upgradeAt: 100n });
    assert.ok(
      one.run(TEN_MINUTES_MS, () => one.height === 99n),
      `at ${one.height}`,
    );
    assert.deepEqual([...one.accused], []);
  });

  it('keeps requesting blocks when the clock moves backward', () => {
    const peers = peersOf('honest', 'empty');
    const one = world({ chain: new Chain(20), peers }).catchUp();
    const requestCounts = () => peers.map(({ address }) => one.requests.get(toHex(address)) ?? 0);
    for (const aheadMs of [-3_600_000, 3_600_000, 0]) {
      one.aheadMs = aheadMs;
      const before = requestCounts();
      one.run(70_000);
      const asked = requestCounts().map((count, index) => count - before[index]!);
      assert.ok(Math.min(...asked) > 5, `${asked} requests after ${aheadMs} ms`);
    }
  });

  it('executes and commits runs of up to 64 blocks, and verifies one certificate for each response', () => {
    const one = world({ chain: new Chain(400) });
    assert.ok(one.run(60_000, () => one.runs.length > 0));
    const beganMs = one.nowMs;
    one.catchUp();
    // Execution takes 4 ms a block. Fetching and committing happen meanwhile.
    assert.ok(one.nowMs - beganMs < 400 * 4 + 100, `${one.nowMs - beganMs} ms`);
    assert.equal(Math.max(...one.runs), 64);
    assert.ok(one.commits <= 10 && one.runs.length <= 10, `${one.commits} commits of ${one.runs}`);
    const responses = eventsOf(one, 'fetched').length;
    assert.ok(one.verifications <= responses, `${one.verifications} for ${responses} responses`);
  });

  it("stores the certificate of the child's header, whatever the peer sent with the block", () => {
    const one = world({
      chain: new Chain(100, [30]),
      peers: peersOf('forges inner certificates', 'honest'),
      haltHeight: 70,
    });
    one.run(20_000);
    assert.deepEqual([one.height, one.wrong], [70n, []]);
  });

  it('commits the part of a run up to the halt height, and reports why it stops', () => {
    const one = world({ chain: new Chain(150), haltHeight: 40 });
    one.run(10_000);
    assert.deepEqual([one.height, one.wrong, [...one.badPeers()]], [40n, [], []]);
    assert.ok(eventsOf(one, 'failed').some(({ code }) => code === 'HALT_HEIGHT_REACHED'));
  });

  it('asks no peer for blocks that it has reported as pruned, and notices when it prunes more', () => {
    const one = world({ chain: new Chain(900), peers: peersOf('pruned', 'slow') });
    one.earliest = 20n;
    assert.ok(one.run(60_000, () => one.height >= 20n));
    assert.equal(one.prunedRequests, 0);
    one.earliest = 700n;
    one.catchUp();
    assert.ok(one.prunedRequests <= FLIGHTS_PER_PEER, `${one.prunedRequests} requests`);
    assert.deepEqual([one.accused.size, eventsOf(one, 'pruned')], [0, []]);
  });

  it('reports that all peers have pruned the next block, and continues once an archive node connects', () => {
    const one = world({ chain: new Chain(60), peers: peersOf('pruned', 'pruned') });
    one.earliest = 50n;
    one.run(30_000);
    assert.deepEqual(eventsOf(one, 'pruned').at(-1), { kind: 'pruned', height: 1n, earliest: 50n });
    assert.equal(getSyncStatus(one.state).state, 'unsynced');
    one.join([{ address: member(60).address, behaviour: 'honest' }]);
    one.catchUp(10_000);
  });

  it('re-executes blocks that persistence lost in a restart', () => {
    const one = world({ chain: new Chain(200) });
    for (const height of [20n, 80n, 140n]) {
      assert.ok(one.run(60_000, () => one.height >= height));
      one.restartPersistence();
    }
    one.catchUp();
    assert.deepEqual([...one.badPeers()], []);
  });

  it('continues across validator set changes', () => {
    const one = world({ chain: new Chain(120, [1, 17, 18, 60, 119]) }).catchUp();
    assert.deepEqual([...one.badPeers()], []);
  });

  it('completes with any mix of peers if one is honest, and reports only dishonest peers', async () => {
    const behaviours = fc.array(fc.constantFrom(...LIES, ...OTHERS), { maxLength: 6 });
    const changes = fc.array(fc.integer({ min: 1, max: 60 }), { maxLength: 3 });
    await fc.assert(
      fc.property(behaviours, fc.nat(), changes, fc.boolean(), (mix, at, changesAt, isValidator) => {
        const chain = new Chain(70, changesAt);
        const index = at % (mix.length + 1);
        const peers = peersOf(...mix.slice(0, index), 'honest', ...mix.slice(index));
        // A validator of the last set, which syncs like a full node while it receives no consensus messages.
        const self = isValidator ? chain.set.list.at(-1)!.address : FOLLOWER;
        const one = world({ chain, peers, self }).catchUp();
        const liars = addressesOf(peers, ...LIES);
        for (const address of one.accused) assert.ok(liars.has(address), `accused ${address}`);
        assert.ok(one.peakWindow <= WINDOW_BLOCKS && one.peakOfPeer <= FLIGHTS_PER_PEER);
      }),
      { numRuns: 40 },
    );
  });

  for (const lie of LIES) {
    it(`reports a peer that ${lie}, and backs off from it`, () => {
      const peers = peersOf(lie, 'honest');
      const one = world({ chain: new Chain(150), peers }).catchUp(20_000);
      assert.deepEqual(one.accused, addressesOf(peers, lie));
      assert.deepEqual(one.badPeers(), addressesOf(peers, lie));
      const asked = one.requests.get(toHex(peers[0]!.address)) ?? 0;
      assert.ok(asked <= 5, `${asked} requests to a liar`);
    });
  }

  it('abandons a peer that stalls, and one that serves none of the blocks it advertises', () => {
    for (const behaviour of ['stalls', 'boasts'] as const) {
      const peers = peersOf(behaviour, 'honest');
      const one = world({ chain: new Chain(150), peers }).catchUp(30_000);
      assert.equal(one.accused.size, 0, 'its link may be slow');
    }
  });

  it('prefers fast peers to slow ones', () => {
    const peers = peersOf('slow', 'honest');
    const one = world({ chain: new Chain(800), peers }).catchUp();
    const blocksOf = ({ address }: ScriptedPeer) =>
      eventsOf(one, 'fetched').reduce((sum, event) => sum + (event.address === toHex(address) ? event.blocks : 0), 0);
    assert.ok(3 * blocksOf(peers[0]!) < blocksOf(peers[1]!), `${blocksOf(peers[0]!)} of ${blocksOf(peers[1]!)}`);
  });
});

describe('peer advertisements', () => {
  it('do not interrupt rounds without a proof', () => {
    const chain = new Chain(20);
    const one = world({ chain, ...amongValidators(chain, 'boasts'), from: 20n });
    one.run(120_000);
    assert.equal(one.state.catchup, null);
    assert.notEqual(one.state.view.phase, 'idle');
    assert.equal(getSyncStatus(one.state).state, 'pacemaker');
    assert.equal(getSyncStatus(one.state).target, 20n, 'what nobody serves does not count');
    assert.ok(one.totalRequests < 3 * 120 * 2, `${one.totalRequests} requests in two minutes`);
  });

  it('of a snapshot do not make an active validator appear to be behind', () => {
    const chain = new Chain(20);
    const one = world({ chain, ...amongValidators(chain, 'honest'), from: 20n, snapshotThresholdBlocks: 100 });
    one.run(5_000);
    one.join(peersOf('plants'));
    one.run(60_000);
    assert.ok(eventsOf(one, 'snapshot').length > 0);
    assert.deepEqual(one.phases(), ['pacemaker']);
  });

  it('tell a validator that was offline that it is behind, so that it syncs and rejoins consensus', () => {
    const chain = new Chain(80);
    const one = world({ chain, ...amongValidators(chain, 'honest') }).catchUp(20_000);
    one.run(5_000);
    assert.equal(one.state.catchup, null);
    assert.notEqual(one.state.view.phase, 'idle');
    assert.deepEqual(one.phases(), ['sync_mode', 'pacemaker']);
  });
});

describe('a validator that has caught up', () => {
  it('rejoins consensus, whatever future blocks a dishonest peer has sent', () => {
    const chain = new Chain(40);
    const one = world({ chain, ...amongValidators(chain, 'honest', 'plants') }).catchUp(20_000);
    assert.ok(
      one.run(5_000, () => one.state.catchup === null),
      'still out of its rounds',
    );
    assert.notEqual(one.state.view.phase, 'idle');
  });
});

describe('a full node', () => {
  it('follows the tip with a lag of one or two seconds', () => {
    const chain = new Chain(10);
    const one = world({ chain }).catchUp();
    for (let block = 0; block < 60; block++) {
      one.run(1_000);
      assert.ok(chain.height - one.height <= 2n, `${one.height} of ${chain.height}`);
      chain.grow();
    }
    assert.deepEqual(one.wrong, []);
    assert.deepEqual(one.phases(), ['sync_mode', 'synced'], 'it is not behind for a block of the last second');
  });

  it('is not synced while its only peer is syncing, but is with a clock that is ahead or on a halted chain', () => {
    for (const blocksPerSecond of [1, 0]) {
      const chain = new Chain(0);
      const one = world({ chain, peers: peersOf('honest') });
      const follow = (seconds: number, blocks: number) => {
        for (let second = 0; second < seconds; second++) {
          for (let block = 0; block < blocks; block++) chain.grow();
          one.run(1_000);
        }
      };
      one.aheadMs = 500_000;
      follow(5, 0);
      assert.deepEqual(one.phases(), []);
      follow(30, 2);
      assert.deepEqual(one.phases(), ['sync_mode']);
      for (let second = 0; second < 30; second++) {
        follow(1, blocksPerSecond);
        const isStuck = blocksPerSecond === 0 && one.phases().at(-1) === 'synced';
        assert.equal(stuckTipAgeMs(one.state) > 60_000, isStuck, 'a stuck peer leaves no moment of readiness');
      }
      assert.deepEqual(one.phases(), ['sync_mode', 'synced']);
    }
  });

  it('reports itself unsynced while no peer responds', () => {
    const one = world({ chain: new Chain(10), peers: peersOf('away', 'away') });
    one.run(30_000);
    const { state, peers, eta_s } = getSyncStatus(one.state);
    assert.deepEqual({ state, peers, eta_s }, { state: 'unsynced', peers: 0, eta_s: null });
  });
});

describe('snapshot sync', () => {
  const options = { snapshotThresholdBlocks: 100, snapshotAt: 300n };

  it('is not used for a snapshot above the halt height', () => {
    const one = world({ chain: new Chain(320), ...options, haltHeight: 50 });
    assert.ok(one.run(20_000, () => one.height >= 50n));
    assert.equal(one.restores, 0);
  });

  it('is used when the node is far behind, and is followed by block sync', () => {
    const chain = new Chain(320);
    const one = world({ chain, ...options }).catchUp(20_000);
    assert.equal(one.restores, 1);
    const blocks = eventsOf(one, 'committed').length;
    assert.equal(blocks, 20);
    const near = world({ chain, ...options, from: 250n }).catchUp();
    assert.equal(near.restores, 0);
    const never = world({ chain, ...options, snapshotThresholdBlocks: 0 }).catchUp();
    assert.equal(never.restores, 0);
  });

  for (const peers of [1, 4]) {
    it(`shares the requests to ${peers} peers with a block download that fills a slow link`, () => {
      const honest = peersOf(...new Array<Behaviour>(peers).fill('honest'));
      const one = world({
        chain: new Chain(2_010, [700]),
        peers: honest,
        ...options,
        snapshotAt: 2_000n,
        link: { rttMs: 300, megabits: 0.2 },
      });
      assert.ok(one.run(TEN_MINUTES_MS, () => one.restores === 1));
      const blocks = eventsOf(one, 'committed').length;
      assert.ok(blocks > 0 && blocks < 700, `${blocks} blocks before the snapshot`);
    });
  }

  it('keeps fetching chunks beside a block download after its first minute', () => {
    const link = { rttMs: 300, megabits: 0.05 };
    const one = world({ chain: new Chain(2_010), peers: peersOf('honest'), ...options, snapshotAt: 2_000n, link });
    assert.ok(one.run(TEN_MINUTES_MS, () => one.state.sync.snapshot?.stage.kind === 'chunks'));
    one.aheadMs = 60_000;
    assert.ok(one.run(20_000, () => one.restores === 1));
  });

  it('is used when no peer has the blocks any more', () => {
    const peers = peersOf('pruned', 'pruned');
    const one = world({ chain: new Chain(320), peers, snapshotAt: 300n }).catchUp();
    assert.equal(one.restores, 1);
  });

  it('is verified across validator set changes that its peers have pruned', () => {
    const one = world({
      chain: new Chain(320, [1, 40, 41, 298, 299]),
      peers: peersOf('restored', 'pruned'),
      snapshotAt: 300n,
    }).catchUp();
    assert.deepEqual([one.restores, ...one.badPeers()], [1]);
  });

  it('is verified by a header chain across validator set changes', async () => {
    await fc.assert(
      fc.property(fc.array(fc.integer({ min: 1, max: 300 }), { maxLength: 6 }), (changes) => {
        const one = world({ chain: new Chain(310, changes), ...options }).catchUp();
        assert.equal(one.restores, 1);
        assert.deepEqual([...one.badPeers()], []);
        // Bisection takes nine requests for each change of the set, plus a constant.
        assert.ok(one.totalRequests < 40 + 12 * changes.length, `${one.totalRequests} requests`);
      }),
      { numRuns: 15 },
    );
  });

  it('completes despite dishonest peers if one is honest', async () => {
    const kinds = [
      'forges snapshots',
      'forges rows',
      'boasts',
      'claims a summit',
      'drips headers',
      'stalls',
      'serves garbage',
      'moody',
      'away',
      'honest',
    ] as const;
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...kinds), { maxLength: 5 }), fc.nat(), (mix, at) => {
        const index = at % (mix.length + 1);
        const peers = peersOf(...mix.slice(0, index), 'honest', ...mix.slice(index));
        const one = world({ chain: new Chain(320, [150]), peers, ...options }).catchUp();
        const liars = addressesOf(peers, 'forges snapshots', 'forges rows', 'serves garbage');
        for (const address of one.accused) assert.ok(liars.has(address), `accused ${address}`);
      }),
      { numRuns: 25 },
    );
  });

  it('reports every peer that offered a snapshot with forged rows, and uses another snapshot', () => {
    const peers = peersOf('forges rows', 'forges rows', 'honest');
    const one = world({ chain: new Chain(320), peers, ...options }).catchUp(60_000);
    assert.deepEqual(one.accused, addressesOf(peers, 'forges rows'));
  });

  it('rejects a snapshot with a forged certificate even if its chunks are valid, since it would be served to others', () => {
    const peers = peersOf('forges seals', 'forges seals', 'honest');
    const one = world({ chain: new Chain(320), peers, ...options }).catchUp(60_000);
    assert.equal(one.restores, 1);
    const reasons = eventsOf(one, 'badPeer').map(({ reason }) => reason);
    assert.deepEqual(reasons, ['manifest_forged', 'manifest_forged']);
  });

  it('does not block sync or consensus when a dishonest peer trickles chunks', () => {
    const peers = peersOf('drips', 'plain');
    const one = world({ chain: new Chain(320), peers, ...options, snapshotChunks: 60 }).catchUp(90_000);
    one.run(10_000);
    assert.equal(one.restores, 0);
    assert.equal(one.state.sync.snapshot, null, 'given up once the blocks are there');
  });

  it('is abandoned once the tip reaches the snapshot, even with requests in flight', () => {
    const chain = new Chain(300);
    const snapshots = { snapshotAt: 300n, snapshotChunks: 60, snapshotThresholdBlocks: 20 };
    const one = world({ chain, ...amongValidators(chain, 'plain', 'drips'), from: 250n, ...snapshots }).catchUp(90_000);
    one.run(5_000);
    assert.equal(one.state.sync.snapshot, null);
    assert.equal(one.state.catchup, null);
    assert.deepEqual(one.wrong, []);
  });

  it('finds a snapshot when other peers falsely advertise higher ones and no peer has the blocks', () => {
    const one = world({ chain: new Chain(320), peers: peersOf('claims a summit'), snapshotAt: 300n });
    // The lying peer connects first.
    one.run(1_000);
    one.join(peersOf('claims a summit', 'claims a summit', 'pruned', 'pruned').slice(1));
    one.catchUp(60_000);
    assert.equal(one.restores, 1);
  });

  it('continues when persistence restarts while chunks are being fetched', () => {
    const one = world({ chain: new Chain(320), peers: peersOf('pruned', 'pruned'), snapshotAt: 300n });
    assert.ok(one.run(60_000, () => one.state.sync.snapshot?.stage.kind === 'chunks'));
    one.restartPersistence();
    one.catchUp(20_000);
    assert.equal(one.restores, 1);
    assert.ok(one.totalRequests < 100, `${one.totalRequests} requests`);
  });

  it('is not journaled, and neither are its writes, whose responses a later snapshot would count', () => {
    const one = world({ chain: new Chain(320), peers: peersOf('pruned', 'pruned'), snapshotAt: 300n });
    const restoresOf = ({ asks }: Pick<typeof one.state, 'asks'>) =>
      [...asks.values()].map(({ kind }) => kind).filter((kind) => kind.startsWith('restore'));
    for (const kind of ['restoreChanges', 'restoreBegin', 'restoreChunk'] as const) {
      assert.ok(one.run(60_000, () => restoresOf(one.state).includes(kind)));
      const saved = saveState(one.state);
      assert.deepEqual([saved.sync.snapshot, restoresOf(saved)], [null, []]);
    }
  });

  it('does not keep a node from the tip when a snapshot is advertised but never served', () => {
    const chain = new Chain(20);
    const one = world({ chain, peers: peersOf('plain', 'plain', 'plain'), snapshotThresholdBlocks: 1_000 }).catchUp(
      20_000,
    );
    one.join([{ address: member(60).address, behaviour: 'drips headers' }]);
    for (let second = 0; second < 1_800; second++) {
      one.run(1_000);
      assert.ok(chain.height - one.height <= 5n, `${one.height} of ${chain.height}`);
      chain.grow();
    }
    assert.ok(eventsOf(one, 'snapshot').length > 0, 'it was tried');
  });
});
