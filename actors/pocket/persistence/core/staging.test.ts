import assert from 'node:assert/strict';
import { it } from 'node:test';
import { BLOCK_VERSION } from '../../chain/blocks/block.ts';
import { testValidators } from '../../chain/testing/fixtures.ts';
import { packReceipts } from '../../chain/transactions/receipts.ts';
import { emptyRecordMaps } from './relays/layer.ts';
import { type StagedBlock, StagingTree } from './staging.ts';
import { StateTries } from './tries.ts';
import { Validators } from './validators.ts';

const validators = Validators.of({ weight: 'validator', limit: 4 }, testValidators(1));

const none = new Uint8Array();
const hash = (number: number): Uint8Array => new Uint8Array(32).fill(number);

function block(number: number, parent: number): StagedBlock {
  return {
    header: {
      height: 1n,
      networkId: 'test',
      stateHash: none,
      prevStateHash: none,
      proposerAddress: none,
      quorumCertificate: none,
      timestamp_ms: 0n,
      stateTreeHashes: [],
      valSetHash: none,
      nextValSetHash: none,
      version: BLOCK_VERSION,
      parentHash: hash(parent),
      bodyRoot: none,
    },
    hash: hash(number),
    stateBytes: 0,
    body: none,
    balances: none,
    replayGroups: [],
    params: new Map(),
    changes: {
      pools: [],
      actors: [],
      removedActors: [],
      values: [],
    },
    receipts: packReceipts([]),
    tries: StateTries.empty(),
    validators,
    voters: validators.active,
    relays: { actors: new Map(), sessions: new Map(), records: emptyRecordMaps() },
    values: [],
  };
}

it('keeps the descendants of a committed block and drops the rest', () => {
  const tree = new StagingTree();
  for (const staged of [block(1, 0), block(2, 0), block(3, 1), block(4, 3), block(5, 2)]) tree.add(staged);
  const dropped = tree.settle(hash(1)).map((staged) => staged.hash[0]);
  assert.deepEqual(dropped.sort(), [1, 2, 5]);
  assert.deepEqual(
    tree.branch(hash(4)).map((staged) => staged.hash[0]),
    [4, 3],
  );
  assert.equal(tree.size, 2);
});
