import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf, editOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { genesisText, NETWORK, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  applyBatch,
  applyGenerally,
  attempt,
  type BlockRows,
  hashedBatch,
  type MapState,
} from '#actors/pocket/utility/testing/ledger.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { amountsByAddress, encodeAccount } from '#chain/state/account.ts';
import { encodeActor } from '#chain/state/actor.ts';
import { POOL_DAO, POOL_GATEWAY_STAKE } from '#chain/state/pools.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { decodeTransaction, encodeTransaction, signedPart } from '#chain/transactions/transaction.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { messageAt } from '#wasm/slice-loader.ts';
import { prepareTransaction } from '../prepared-transaction.ts';
import { ledgerRules } from '../rules.ts';
import { validatorsByAddress } from '../state-view.ts';

const STAKE = 15_000_000_000n;
const FEE = 10_000n;
const KEYS = [1, 2, 3, 4, 5, 6].map(testKey);
const PROPOSER = KEYS[0]!;
/** From an account that can pay a few fees to one beyond 64 bits. */
const FUNDS = [100n * STAKE, 100n * STAKE, 2n ** 64n + 5n * FEE, 2n ** 100n, 30n * FEE, 3n * FEE];
const genesis = parseGenesis(
  genesisText(
    [PROPOSER],
    KEYS.map((key, i) => [key, FUNDS[i]!]),
    { allow_v1_transactions: true },
  ),
);
const rules = ledgerRules(genesis);

/** The ledger does not look at signatures, so none is computed. */
function encode(
  message: Message,
  by: TestKey,
  nonce: string,
  validUntilHeight: bigint,
  networkId = NETWORK,
): Uint8Array {
  const signature = new Uint8Array(64).fill(nonce.length);
  return encodeTransaction({ message, nonce, networkId, validUntilHeight, publicKey: by.publicKey, signature });
}

/** Mostly `usual`, so that most blocks are valid. */
function rarely<T>(usual: fc.Arbitrary<T>, odd: fc.Arbitrary<T>, weight = 60): fc.Arbitrary<T> {
  return fc.oneof({ arbitrary: usual, weight }, { arbitrary: odd, weight: 1 });
}

const anyKey = fc.constantFrom(...KEYS);
const anyAmount = rarely(
  fc.bigInt(1n, 3n * FEE),
  fc.constantFrom(10n ** 15n - 1n, 10n ** 15n, 2n ** 64n, MAX_AMOUNT),
  6,
);
const anyRecipient = rarely(
  fc.oneof(
    anyKey.map(({ address }) => address),
    fc.uint8Array({ minLength: 20, maxLength: 20 }),
  ),
  fc.constantFrom(POOL_DAO, POOL_GATEWAY_STAKE, new Uint8Array(20)),
);
const anyMessage = anyKey.chain((by) =>
  rarely<Message>(
    fc.record({
      type: fc.constant('utility.MessageSend' as const),
      from: fc.constant(by.address),
      to: anyRecipient,
      amount: anyAmount,
    }),
    fc.constantFrom(
      stakeOf(by, STAKE),
      editOf(by, 2n * STAKE),
      actorMessageOf('Unpause', by),
      actorMessageOf('Unstake', by),
    ),
    6,
  ).map((message) => ({ message, by })),
);
const anyPlan = fc.record({
  content: anyMessage,
  nonce: fc.oneof(fc.stringMatching(/^[ -~]{1,8}$/), fc.constant('x'.repeat(64))),
  /** Blocks until it expires. The window has 20. */
  lifetime: rarely(fc.bigInt(0n, 20n), fc.constantFrom(-1n, 21n, 2n ** 49n, 2n ** 60n)),
  binding: rarely(rarely(fc.constant(NETWORK), fc.constant(''), 12), fc.constant('test-2'), 200),
  otherKey: rarely(fc.constant(null), anyKey, 200),
  /** Repeats an earlier transaction, of this block or of any branch. */
  repeat: rarely(fc.constant(null), fc.nat(), 40),
  damage: rarely(fc.constant(null), fc.tuple(fc.nat(), fc.nat(255)), 60),
});
type Plan = typeof anyPlan extends fc.Arbitrary<infer T> ? T : never;

function bytesOf(plan: Plan, height: bigint, earlier: readonly Uint8Array[]): Uint8Array {
  if (plan.repeat !== null && earlier.length > 0) return earlier.at(-1 - (plan.repeat % Math.min(earlier.length, 20)))!;
  const last = plan.binding === '' ? 0n : height + plan.lifetime || 99n;
  const bytes = encode(plan.content.message, plan.otherKey ?? plan.content.by, plan.nonce, last, plan.binding);
  return plan.damage === null ? bytes : bytes.with(plan.damage[0] % bytes.length, plan.damage[1]);
}

/** The state after a block on one path. */
interface Branch {
  readonly state: MapState;
  /** The last height of each key in the replay window. */
  readonly window: ReadonlyMap<string, bigint>;
}

function extend({ state, window: before }: Branch, height: bigint, { changes, receipts }: BlockRows): Branch {
  const added = receipts.map(({ replayKey, validUntilHeight }) => [toHex(replayKey), validUntilHeight] as const);
  const window = new Map([...before, ...added].filter(([, last]) => last === 0n || last >= height));
  const validators = new Map([...state.validators, ...validatorsByAddress(changes.actors)]);
  for (const { address } of changes.removedActors) validators.delete(toHex(address));
  const accounts = new Map([...state.accounts, ...amountsByAddress(changes.accounts)]);
  const pools = new Map([...state.pools, ...amountsByAddress(changes.pools)]);
  return { state: { ...state, accounts, pools, validators, replayed: new Set(window.keys()) }, window };
}

/** A hash of every value that the state tries would hold. */
function stateHash({ state, window }: Branch): string {
  const balances = [...state.accounts, ...state.pools]
    .sort()
    .map(([hex, amount]) => encodeAccount({ address: Buffer.from(hex, 'hex'), amount }));
  const actors = [...state.validators.keys()].sort().map((hex) => encodeActor(state.validators.get(hex)!));
  return toHex(sha256(Buffer.concat([...balances, ...actors, Buffer.from(String([...window].sort()))])));
}

test('the fast path and the general ledger agree on every block of a forking chain', async () => {
  const start: Branch = {
    state: {
      accounts: amountsByAddress(genesis.accounts),
      pools: amountsByAddress(genesis.pools),
      replayed: new Set(),
      validators: validatorsByAddress(genesis.validators),
      voters: [],
      relays: null,
    },
    window: new Map(),
  };
  const anyBlock = fc.record({
    forkDepth: rarely(fc.constant(0), fc.nat(6), 3),
    plans: fc.array(anyPlan, { maxLength: 10 }),
  });
  const seen = new Set<string>();
  const blocks = [{ height: 0n, fast: start, general: start }];
  const earlier: Uint8Array[] = [];
  for (const { forkDepth, plans } of await fc.sample(anyBlock, { numRuns: 900 })) {
    // Start a new chain periodically, before the poor accounts run out of funds.
    if (blocks.length > 60) blocks.length = 1;
    const parent = blocks.at(-1 - (forkDepth % blocks.length))!;
    const terms = {
      height: parent.height + 1n,
      proposer: PROPOSER.address,
      timestamp_ms: 1n,
      elapsedMs: 1_000n,
      parentSigners: null,
    };
    const transactions = plans.map((plan) => earlier[earlier.push(bytesOf(plan, terms.height, earlier)) - 1]!);
    const batch = hashedBatch(transactions);
    const fast = attempt(() => applyBatch(parent.fast.state, batch, terms, rules));
    const general = attempt(() => {
      const block = { ...terms, transactions: transactions.map((bytes) => prepareTransaction(bytes)) };
      return applyGenerally(parent.general.state, block, rules);
    });
    assert.deepEqual(fast, general);
    if (typeof fast === 'string' || typeof general === 'string') {
      seen.add(String(fast).split(':')[0]!);
      continue;
    }
    const block = {
      height: terms.height,
      fast: extend(parent.fast, terms.height, fast),
      general: extend(parent.general, terms.height, general),
    };
    assert.equal(stateHash(block.fast), stateHash(block.general));
    blocks.push(block);
    for (const [index, { messageType, code }] of fast.receipts.entries()) {
      seen.add(`${batch.isPlain(index) ? 'plain' : messageType} ${code}`);
    }
  }
  const expected = [
    ...['plain 0', 'plain 41', 'utility.MessageSend 0', 'utility.MessageSend 41', 'utility.MessageStake 0'],
    ...['TX_COMMITTED', 'TX_EXPIRED', 'TX_TOO_FAR', 'TX_RECIPIENT_POOL', 'TX_SIGNER_INVALID', 'TX_WRONG_NETWORK'],
    ...['INSUFFICIENT_FUNDS', 'TX_MALFORMED'],
  ];
  assert.deepEqual(
    expected.filter((outcome) => !seen.has(outcome)),
    [],
  );
});

test('whatever is read as a plain transfer is decoded to the same fields by the general decoder', () => {
  const [from, to] = KEYS as [TestKey, TestKey];
  const send = { type: 'utility.MessageSend', from: from.address, to: to.address, amount: 305n } as const;
  const sound = encode(send, from, 'n1', 300n);
  const optional = [{ memo: 'aé🦘' }, { maxFee: 300n }, { memo: 'a', maxFee: 2n ** 64n - 1n }].map((fields) =>
    encodeTransaction({ ...decodeTransaction(sound), ...fields }),
  );
  const variantsOf = (bytes: Uint8Array, from: number): Uint8Array[] =>
    [...bytes.entries()]
      .slice(from)
      .flatMap(([at, byte]) => [
        ...[0, 0x30, 0x7f, byte ^ 0x80, byte + 1, byte - 1].map((other) => bytes.with(at, other)),
        bytes.slice(0, at),
        bytes.slice(at),
        Uint8Array.from([...bytes.slice(0, at), ...bytes.slice(at + 1)]),
      ]);
  const variants = [
    sound,
    ...optional,
    ...variantsOf(sound, 0),
    ...optional.flatMap((one) => variantsOf(one, sound.length - 2)),
  ];
  const padded = Uint8Array.of(...sound.slice(0, -1), sound.at(-1)! | 0x80, 0);
  // One more field in the Send, with the lengths around it raised.
  const end = 2 + sound[1]!;
  const extended = Uint8Array.of(...sound.slice(0, end), 0x22, 1, 0x61, ...sound.slice(end));
  for (const length of [1, 44]) extended[length]! += 3;
  // An unknown field, default values, a padded length, and fields that are repeated or out of order.
  const tails = ['3001', '3200', '3800', '32810061', '38013801', '320161320161', '3801320161'];
  const refused = [padded, extended, ...tails.map((tail) => Buffer.concat([sound, Buffer.from(tail, 'hex')]))];
  assert.deepEqual(hashedBatch(refused).others, [...refused.keys()]);

  const batch = hashedBatch(variants);
  assert.ok(batch.others[0]! > optional.length && batch.count - batch.others.length > 400);
  for (const [index, bytes] of variants.entries()) {
    if (!batch.isPlain(index)) continue;
    const { transaction, replayKey, hash, isPayersKey } = prepareTransaction(bytes);
    const parties = batch.parties.slice(40 * index, 40 * index + 40);
    assert.deepEqual(transaction.message, {
      type: send.type,
      from: parties.slice(0, 20),
      to: parties.slice(20),
      amount: batch.amountOf(index),
    });
    assert.deepEqual(
      [transaction.networkId, transaction.validUntilHeight, isPayersKey],
      [NETWORK, BigInt(batch.lastHeights[index]!), true],
    );
    const { memo, maxFee } = transaction;
    assert.equal(batch.hasOptionalFields(index), memo !== undefined || maxFee !== undefined);
    for (const fee of [299n, 300n, 301n]) assert.equal(batch.allowsFee(index, fee), fee <= (maxFee ?? fee));
    assert.equal(batch.allowsFee(index, (maxFee ?? 0n) + 1n), maxFee === undefined);
    const digests = [batch.hashes, batch.replayKeys].map((list) => toHex(list.subarray(32 * index, 32 * index + 32)));
    assert.deepEqual(digests, [toHex(hash), toHex(replayKey)]);
    const signed = batch.signedSlices([index]);
    const inGap = (at: number, length: number) => bytes.subarray(signed.gaps[0]! + at).subarray(0, length);
    assert.deepEqual(
      [inGap(signed.keyAt, 32), inGap(signed.signatureAt, 64), messageAt(signed, 0)].map(toHex),
      [transaction.publicKey, transaction.signature, signedPart(bytes)].map(toHex),
    );
  }
});
