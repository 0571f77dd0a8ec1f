import assert from 'node:assert/strict';
import { test } from 'node:test';
import { genesisText } from '#actors/pocket/utility/testing/fixtures.ts';
import { delegateOf, POKT, profileOf, voteOf } from '#actors/pocket/utility/testing/holders.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { Chain, type Executed } from '#test/simulators/ledger/world/chain.ts';
import { doubleSignOf, transactionOf } from '#test/simulators/ledger/world/transactions.ts';
import { CAST, ExampleChain } from './example-chain.ts';

const { A, B, alice } = CAST;
const DELEGATED = 100_000n * POKT;

/** One delegator delegates and votes. Its record is then split, because so many messages would take too long. */
function chainWith(delegators: number): ExampleChain {
  const chain = new ExampleChain();
  for (const validator of [A, B]) chain.stake(validator, 20_000n * POKT);
  chain.submit();
  chain.run(delegateOf(alice, A, DELEGATED), voteOf(alice, 1n, 'yes'));
  const { votes } = chain.records.delegator.get(alice.hex)!;
  const positions = [{ validator: A.address, shares: chain.bond(A).shares / BigInt(delegators), entries: [] }];
  const { bond, delegator } = chain.relays.state.records;
  for (let index = 0; index < delegators; index++) {
    const hex = index === 0 ? alice.hex : String(index).padStart(40, '0');
    delegator.set(hex, { address: fromHex(hex), positions, votes });
  }
  bond.set(A.hex, { ...chain.bond(A), positions: delegators });
  return chain;
}

/** The ledger fails if it uses a record that is not in its view. */
function workOf({ view, changes }: Executed): string {
  const reads = Object.entries(view.stakes!).map(([part, { keys }]) => `${keys.length} ${part}`);
  const rows = (['accounts', 'pools', 'actors'] as const).map((part) => `${changes[part].length} ${part}`);
  return `reads ${reads.join(', ')}; writes ${[...rows, ...changes.values.map(({ tree }) => tree)].join(', ')}`;
}

function workWith(delegators: number): Record<string, string> {
  const chain = chainWith(delegators);
  const { block: tally, votes } = chain.tally();
  assert.equal(votes.yes, DELEGATED);
  const ordinary = chain.reward(A, POKT);
  const vote = chain.attempt([voteOf(alice, 1n, 'no')]);
  const evidence = chain.attempt([doubleSignOf(A, chain.height)]);
  const downtime = chain.downtime(A);
  chain.goTo(chain.validators.epoch!.lastHeight);
  const blocks = { ordinary, vote, evidence, downtime, tally, epoch: chain.attempt([]) };
  return Object.fromEntries(Object.entries(blocks).map(([name, block]) => [name, workOf(block)]));
}

test('with 100,000 delegators who all voted, each kind of block reads and writes as many values as with 100', () => {
  const few = workWith(100);
  assert.deepEqual(workWith(100_000), few);
  assert.equal(
    few.ordinary,
    'reads 1 bonds, 1 profiles, 0 delegators, 1 referenda; writes 1 accounts, 2 pools, 0 actors, bond',
  );
  for (const slashing of [few.evidence, few.downtime]) assert.match(slashing!, / 1 actors, bond$/);
  assert.match(few.tally!, /^reads 3 bonds.* referendum$/);
  assert.match(few.epoch!, /^reads 3 bonds.* epoch$/);
});

test('delegating in every block changes the set once an epoch, and not while the sum is small', () => {
  const changesWith = (amount: bigint): bigint[] => {
    const rest = {
      protocol_version: 5,
      vote_weight: 'stake',
      params: { acl_owner: A.hex, validator_epoch_blocks: '4' },
    };
    const chain = new Chain(genesisText([A], [[A, DELEGATED]], rest), new Uint8Array(32), {});
    const heights: bigint[] = [];
    for (let height = 1n; height <= 14n; height++) {
      const transactions = [transactionOf(height === 1n ? profileOf(A) : delegateOf(A, A, amount), 'n', height, 0n)];
      const block = chain.execute({ proposer: A.hex, signers: new Set([A.hex]), transactions });
      assert.equal(block.receipts[0]!.code, 0);
      if (toHex(block.validators.hash) !== toHex(chain.validators.hash)) heights.push(height);
      chain.commit(block);
    }
    return heights;
  };
  assert.deepEqual(changesWith(1_000n * POKT), [5n, 9n, 13n]);
  assert.deepEqual(changesWith(POKT), []);
});
