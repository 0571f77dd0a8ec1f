import assert from 'node:assert/strict';
import { test } from 'node:test';
import { max } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { CodedError } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { actorMessageOf, doubleSign, editOf, stakeOf, TestChain } from '../../testing/chain.ts';
import { genesisText, sendOf, type TestKey, testKey } from '../../testing/fixtures.ts';
import { type PreparedTransaction, prepareTransaction } from './prepared-transaction.ts';

const MINIMUM = 1_000_000n;
const MAX_AGE = 3n;
const keys = [1, 2, 3, 4, 5].map(testKey);
/** Short periods and large penalties, so that a few blocks cover every status. */
const GENESIS = genesisText(
  keys.slice(0, 3),
  keys.map((key): [TestKey, bigint] => [key, 3n * MINIMUM]),
  {
    params: {
      validator_minimum_stake: String(MINIMUM),
      validator_unstaking_blocks: '3',
      validator_minimum_pause_blocks: '1',
      validator_max_pause_blocks: '3',
      validator_maximum_missed_blocks: '2',
      validator_max_evidence_age_in_blocks: String(MAX_AGE),
      missed_blocks_burn_percentage: '40',
      double_sign_burn_percentage: '60',
    },
  },
).replaceAll('"15000000000"', '"2000000"');

const who = fc.nat(keys.length - 1);
const amount = fc.constantFrom(MINIMUM - 1n, MINIMUM, 2n * MINIMUM, 3n * MINIMUM);
const anyAction = fc.oneof(
  fc.record({ do: fc.constant('stake' as const), who, amount, output: who }),
  fc.record({ do: fc.constant('edit' as const), who, amount, output: who }),
  fc.record({
    do: fc.constantFrom('Unstake' as const, 'Pause' as const, 'Unpause' as const),
    who,
    signer: fc.option(who, { freq: 2 }),
  }),
  fc.record({ do: fc.constant('evidence' as const), who, age: fc.bigInt({ min: 0n, max: 2n }), variant: fc.nat(1) }),
  fc.record({ do: fc.constant('send' as const), who, to: who, amount }),
);
const anyBlock = fc.record({
  actions: fc.array(anyAction, { maxLength: 3 }),
  absent: fc.subarray([0, 1, 2, 3, 4], { maxLength: 2 }),
});
type Action = typeof anyAction extends fc.Arbitrary<infer T> ? T : never;

function transactionOf(chain: TestChain, action: Action): PreparedTransaction {
  const key = keys[action.who]!;
  switch (action.do) {
    case 'stake':
      return chain.signed(stakeOf(key, action.amount, { output: keys[action.output]! }));
    case 'edit':
      return chain.signed(editOf(key, action.amount));
    case 'send':
      return chain.signed(sendOf(key, keys[action.to]!.address, action.amount));
    case 'evidence':
      return prepareTransaction(doubleSign(key, max(chain.height + 1n - action.age, 1n), MAX_AGE, action.variant));
    default:
      return chain.signed(actorMessageOf(action.do, key, keys[action.signer ?? action.who]!));
  }
}

/** Selects, in order, the transactions that a block may contain. */
function acceptable(
  chain: TestChain,
  transactions: readonly PreparedTransaction[],
  absent: readonly TestKey[],
): PreparedTransaction[] {
  const chosen: PreparedTransaction[] = [];
  for (const one of transactions) {
    try {
      chain.execute({ transactions: [...chosen, one], absent });
      chosen.push(one);
    } catch (error) {
      assert.ok(error instanceof CodedError, String(error));
    }
  }
  return chosen;
}

test('whatever validators do, no funds are created, the pool holds the stakes, and an active validator remains', async () => {
  const seen = { codes: new Set<number>(), burned: 0, removed: 0 };
  await fc.assert(
    fc.property(fc.array(anyBlock, { minLength: 5, maxLength: 25 }), (blocks) => {
      const chain = new TestChain(GENESIS);
      for (const { actions, absent: numbers } of blocks) {
        const absent = numbers.map((n) => keys[n]!);
        const transactions = acceptable(
          chain,
          actions.map((action) => transactionOf(chain, action)),
          absent,
        );
        const { view: before, supply } = chain;
        const once = chain.execute({ transactions, absent });
        assert.deepEqual(chain.execute({ transactions, absent }), once, 'the same block gives the same');
        const punished = once.result.receipts.some(
          ({ messageType, code }) => messageType.includes('Double') && code === 0,
        );
        for (const { code } of chain.next({ transactions, absent })) seen.codes.add(code);
        const { actors, removedActors } = once.result.changes;

        const lost = supply - chain.supply;
        const mayBurn = punished || absent.some(({ hex }) => before.validators.get(hex)?.missedBlocks === 1n);
        if (!mayBurn) assert.equal(lost, 0n, 'only an offence burns');
        assert.ok(chain.active.length > 0);
        assert.ok([...chain.view.accounts.values(), ...chain.view.pools.values()].every((n) => n >= 0n));
        const touched = [...actors, ...removedActors].map(({ address }) => toHex(address));
        assert.equal(new Set(touched).size, touched.length, 'no actor twice');
        for (const actor of actors) assert.notDeepEqual(actor, before.validators.get(toHex(actor.address)));
        if (lost > 0n) seen.burned++;
        seen.removed += removedActors.length;
      }
    }),
    { numRuns: 60 },
  );
  assert.ok(seen.burned > 20 && seen.removed > 20, JSON.stringify({ ...seen, codes: [...seen.codes] }));
  for (const code of [0, 3, 41, 45, 54, 60, 67, 71, 128]) assert.ok(seen.codes.has(code), `code ${code}`);
});
