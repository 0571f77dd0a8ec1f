import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { State } from '../core/state.ts';
import { Chain, member } from './chain.ts';
import { SyncWorld } from './sync-world.ts';

const chain = new Chain(12);
const peers = [{ address: member(41).address, behaviour: 'honest' as const }];

/** Corrupts a syncing core as soon as `isDue` holds. */
function testCaught(rule: string, snapshotAt: bigint, isDue: (s: State) => boolean, corrupt: (s: State) => unknown) {
  test(`a corrupted sync is caught: ${rule}`, () => {
    const world = new SyncWorld({ chain, peers, self: member(99).address, snapshotAt, snapshotThresholdBlocks: 4 });
    assert.ok(world.run(60_000, () => isDue(world.state)));
    corrupt(world.state);
    assert.throws(() => world.catchUp(), { name: 'InvariantError', message: new RegExp(rule) });
  });
}

const hasBlocks = ({ sync }: State): boolean => sync.window.size > 0;
const isVerified = ({ sync }: State): boolean => sync.snapshot?.stage.kind === 'manifests';

testCaught('the size of the window', 0n, hasBlocks, ({ sync }) => sync.windowBytes++);
testCaught('the load of a peer', 0n, hasBlocks, ({ sync }) => [...sync.peers.values()][0]!.inFlight++);
testCaught('a snapshot counts its pending writes', 10n, isVerified, ({ sync }) => sync.snapshot!.storing++);
testCaught('only the snapshot of a proven height', 10n, isVerified, ({ catchup }) => catchup!.target--);
