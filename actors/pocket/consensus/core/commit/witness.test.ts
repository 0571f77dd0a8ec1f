import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeQc } from '#chain/consensus/consensus.ts';
import { Chain, member } from '../../testing/chain.ts';
import { SyncWorld } from '../../testing/sync-world.ts';
import { certificatesToWitness } from './witness.ts';

test('of a run, the signer sees the newest certificate with its vote and the last one', () => {
  // Block 4 keeps the set and adds member 5. Block 7 removes member 1.
  const chain = new Chain(10, [4, 7]);
  const blocks = chain.blocks.map(({ header, commitQc }) => ({
    header,
    certified: { qc: decodeQc(commitQc), bytes: commitQc },
  }));
  const shownTo = (number: number) => {
    const { state } = new SyncWorld({ chain, peers: [], self: member(number).address });
    return certificatesToWitness(state, blocks).map((bytes) => decodeQc(bytes).height);
  };
  assert.deepEqual([shownTo(1), shownTo(2), shownTo(99)], [[7n, 10n], [10n], [10n]]);
});
