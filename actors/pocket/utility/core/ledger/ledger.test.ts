import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { POOL_DAO, POOL_FEE_COLLECTOR } from '#chain/state/pools.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { genesisText, NETWORK, send, testKeys } from '../../testing/fixtures.ts';
import {
  applyBlock,
  type LedgerBlock,
  type MapState,
  selectTransactions,
  touchedAccounts,
} from '../../testing/ledger.ts';
import { blockLimits } from '../../testing/mempool.ts';
import { type PreparedTransaction, prepareTransaction } from './prepared-transaction.ts';
import { ledgerRules } from './rules.ts';
import { validatorsByAddress } from './state-view.ts';

const FEE = 10_000n;
const keys = testKeys(1, 2, 3, 4);
const [alice, bob, carol, leader] = keys;
const genesis = parseGenesis(genesisText([leader], []));
const rules = ledgerRules(genesis);
const fees = toHex(POOL_FEE_COLLECTOR);
const dao = toHex(POOL_DAO);

function view(balances: Record<string, bigint>, pools: Record<string, bigint> = {}, replayed: string[] = []): MapState {
  return {
    accounts: new Map(Object.entries(balances)),
    pools: new Map(Object.entries(pools)),
    replayed: new Set(replayed),
    validators: validatorsByAddress(genesis.validators),
    voters: [leader.hex],
    relays: null,
  };
}
const block = (transactions: PreparedTransaction[], height = 5n): LedgerBlock => ({
  height,
  proposer: leader.address,
  timestamp_ms: 1n,
  elapsedMs: 1_000n,
  parentSigners: new Set([leader.hex]),
  transactions,
});
const rows = (list: readonly { address: Uint8Array; amount: bigint }[]) =>
  Object.fromEntries(list.map(({ address, amount }) => [toHex(address), amount]));

test('a transfer moves the amount, and its fee goes to the proposer and the DAO', () => {
  const tx = prepareTransaction(send(alice, bob.address, 5n, 'a'));
  const { changes, receipts } = applyBlock(view({ [alice.hex]: 100_000n }), block([tx]), rules);
  assert.deepEqual(rows(changes.accounts), { [alice.hex]: 89_995n, [bob.hex]: 5n, [leader.hex]: 1_000n });
  assert.deepEqual(rows(changes.pools), { [dao]: 9_000n });
  assert.equal(receipts[0]?.code, 0);
  assert.deepEqual(receipts[0]?.recipient, bob.address);
});

test('a sender who can pay the fee but not the amount loses the fee; one who cannot pay the fee invalidates the block', () => {
  const tx = prepareTransaction(send(alice, bob.address, 90_001n, 'a'));
  const { changes, receipts } = applyBlock(view({ [alice.hex]: 100_000n }), block([tx]), rules);
  assert.equal(receipts[0]?.code, 41);
  assert.deepEqual(rows(changes.accounts), { [alice.hex]: 90_000n, [leader.hex]: 1_000n });
  const poor = view({ [alice.hex]: FEE - 1n });
  assert.throws(() => applyBlock(poor, block([tx]), rules), { code: 'INSUFFICIENT_FUNDS' });
});

test('funds received earlier in a block can be spent in the same block', () => {
  const first = prepareTransaction(send(alice, bob.address, 50_000n, 'a'));
  const second = prepareTransaction(send(bob, carol.address, 40_000n, 'b'));
  const start = view({ [alice.hex]: 60_000n });
  const { changes } = applyBlock(start, block([first, second]), rules);
  assert.deepEqual(rows(changes.accounts), { [alice.hex]: 0n, [carol.hex]: 40_000n, [leader.hex]: 2_000n });
  assert.throws(() => applyBlock(start, block([second, first]), rules), { code: 'INSUFFICIENT_FUNDS' });
});

test('transfers to oneself and to the proposer', () => {
  const self = prepareTransaction(send(alice, alice.address, 80_000n, 'a'));
  const own = applyBlock(view({ [alice.hex]: 100_000n }), block([self]), rules);
  assert.equal(rows(own.changes.accounts)[alice.hex], 90_000n);
  const toLeader = prepareTransaction(send(alice, leader.address, 1n, 'a'));
  const paid = applyBlock(view({ [alice.hex]: 100_000n, [leader.hex]: 7n }), block([toLeader]), rules);
  assert.equal(rows(paid.changes.accounts)[leader.hex], 1_008n);
  const byLeader = prepareTransaction(send(leader, leader.address, 1n, 'a'));
  const back = applyBlock(view({ [leader.hex]: FEE + 1n }), block([byLeader]), rules);
  assert.equal(rows(back.changes.accounts)[leader.hex], 1_001n);
});

test('an empty block changes nothing, unless fees had been collected', () => {
  const none = applyBlock(view({ [leader.hex]: 3n }), block([]), rules);
  assert.deepEqual(none.changes, { accounts: [], pools: [], actors: [], removedActors: [], values: [] });
  const some = applyBlock(view({}, { [fees]: 15n }), block([]), rules);
  assert.deepEqual(rows(some.changes.accounts), { [leader.hex]: 1n });
  assert.deepEqual(rows(some.changes.pools), { [fees]: 0n, [dao]: 14n });
});

test('a transaction that violates its validity conditions makes the block invalid', () => {
  const rich = { [alice.hex]: 10n ** 12n };
  const cases: [string, Uint8Array][] = [
    ['TX_EXPIRED', send(alice, bob.address, 1n, 'a', { validUntilHeight: 4n })],
    ['TX_TOO_FAR', send(alice, bob.address, 1n, 'a', { validUntilHeight: 26n })],
    ['TX_WRONG_NETWORK', send(alice, bob.address, 1n, 'a', { networkId: 'other' })],
    ['TX_UNBOUND', send(alice, bob.address, 1n, 'a', { networkId: '', validUntilHeight: 0n })],
    ['TX_RECIPIENT_POOL', send(alice, POOL_DAO, 1n, 'a')],
    ['TX_SIGNER_INVALID', send({ ...alice, seed: bob.seed }, carol.address, 1n, 'a')],
  ];
  for (const [code, bytes] of cases) {
    assert.throws(() => applyBlock(view(rich), block([prepareTransaction(bytes)]), rules), { code }, code);
  }
  for (const last of [5n, 25n]) {
    const bytes = send(alice, bob.address, 1n, 'a', { validUntilHeight: last });
    applyBlock(view(rich), block([prepareTransaction(bytes)]), rules);
  }
  const unbound = prepareTransaction(send(alice, bob.address, 1n, 'a', { networkId: '', validUntilHeight: 0n }));
  applyBlock(view(rich), block([unbound]), { ...rules, allowV1Transactions: true });
});

test('a replay makes the block invalid, from the window or from the block itself', () => {
  const tx = prepareTransaction(send(alice, bob.address, 1n, 'a'));
  const rich = { [alice.hex]: 10n ** 12n };
  assert.throws(() => applyBlock(view(rich, {}, [toHex(tx.replayKey)]), block([tx]), rules), { code: 'TX_COMMITTED' });
  assert.throws(() => applyBlock(view(rich), block([tx, tx]), rules), { code: 'TX_COMMITTED' });
});

const anySend = fc.record({
  from: fc.nat(3),
  to: fc.nat(3),
  amount: fc.bigInt({ min: 1n, max: 60_000n }),
  nonce: fc.constantFrom('a', 'b', 'c'),
});
const anyState = fc.record({
  balances: fc.array(fc.bigInt({ min: 0n, max: 90_000n }), { minLength: 4, maxLength: 4 }),
  pot: fc.bigInt({ min: 0n, max: 99n }),
  sends: fc.array(anySend, { maxLength: 12 }),
});
type Plan = typeof anyState extends fc.Arbitrary<infer T> ? T : never;

const cache = new Map<string, PreparedTransaction>();
function prepared({ from, to, amount, nonce }: Plan['sends'][number]): PreparedTransaction {
  const id = `${from}/${to}/${amount}/${nonce}`;
  const known = cache.get(id) ?? prepareTransaction(send(keys[from]!, keys[to]!.address, amount, nonce));
  cache.set(id, known);
  return known;
}
const planned = ({ balances, pot }: Plan): MapState =>
  view(Object.fromEntries(keys.map(({ hex }, i) => [hex, balances[i]!])), { [fees]: pot });

/** A naive model of the ledger, without overlays. Returns the error code if the block is invalid. */
function oracle(plan: Plan): { state: Record<string, bigint>; codes: number[] } | string {
  const state: Record<string, bigint> = { fees: plan.pot, dao: 0n };
  keys.forEach(({ hex }, i) => {
    state[hex] = plan.balances[i]!;
  });
  const seen: string[] = [];
  const codes: number[] = [];
  for (const s of plan.sends) {
    const id = `${s.from}/${s.to}/${s.amount}/${s.nonce}`;
    const payer = keys[s.from]!.hex;
    if (seen.includes(id)) return 'TX_COMMITTED';
    if (state[payer]! < FEE) return 'INSUFFICIENT_FUNDS';
    seen.push(id);
    state[payer] = state[payer]! - FEE;
    state.fees = state.fees! + FEE;
    if (state[payer]! < s.amount) codes.push(41);
    else {
      state[payer] = state[payer]! - s.amount;
      state[keys[s.to]!.hex] = state[keys[s.to]!.hex]! + s.amount;
      codes.push(0);
    }
  }
  const reward = state.fees! / 10n;
  state[leader.hex] = state[leader.hex]! + reward;
  state.dao = state.fees! - reward;
  state.fees = 0n;
  return { state, codes };
}

test('the ledger matches a naive model, and neither creates nor loses funds', async () => {
  let valid = 0;
  await fc.assert(
    fc.property(anyState, (plan) => {
      const expected = oracle(plan);
      const run = () => applyBlock(planned(plan), block(plan.sends.map(prepared)), rules);
      if (typeof expected === 'string') {
        assert.throws(run, { code: expected });
        return;
      }
      valid++;
      const { changes, receipts } = run();
      assert.deepEqual(
        receipts.map(({ code }) => code),
        expected.codes,
      );
      const accounts = rows(changes.accounts);
      const pools = rows(changes.pools);
      keys.forEach(({ hex }, i) => {
        const before = plan.balances[i]!;
        assert.equal(accounts[hex] ?? before, expected.state[hex]);
        assert.notEqual(accounts[hex], before, 'an unchanged row is no change');
      });
      assert.equal(pools[fees] ?? plan.pot, 0n);
      assert.equal(pools[dao] ?? 0n, expected.state.dao);
      const before = plan.balances.reduce((sum, n) => sum + n, plan.pot);
      assert.equal(
        Object.values(expected.state).reduce((sum, n) => sum + n, 0n),
        before,
      );
    }),
    { numRuns: 500 },
  );
  assert.ok(valid > 50);
});

test("a proposer's selection always forms a valid block in which every sender pays in full", async () => {
  await fc.assert(
    fc.property(anyState, (plan) => {
      const chosen = selectTransactions(planned(plan), plan.sends.map(prepared), rules, block([]), blockLimits());
      const { receipts } = applyBlock(planned(plan), block(chosen), rules);
      assert.ok(receipts.every(({ code }) => code === 0));
    }),
    { numRuns: 300 },
  );
});

test('touched keys name each account once', () => {
  const tx = prepareTransaction(send(alice, leader.address, 1n, 'a'));
  const touched = touchedAccounts([tx, tx], leader.address);
  assert.deepEqual(touched.sort(), [alice.hex, leader.hex].sort());
  assert.equal(genesis.networkId, NETWORK);
});
