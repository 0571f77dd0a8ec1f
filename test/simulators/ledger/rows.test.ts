/**
 * The compiler makes a row state its traits. This checks that they are true: on the states of simulated chains, it
 * executes random messages of every type alone, and compares each block with an empty one.
 */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toJson } from '#actors/pocket/rpc/core/json.ts';
import { validatorsChangedBy } from '#actors/pocket/utility/core/ledger/forecast/power-changes.ts';
import { costOf } from '#actors/pocket/utility/core/ledger/ledger.ts';
import { UndoLog } from '#actors/pocket/utility/core/ledger/overlays/undo-log.ts';
import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import { knownMessage } from '#api/routes/transactions/messages.ts';
import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { isActive } from '#chain/state/actor.ts';
import { decodeBond } from '#chain/state/bond.ts';
import { DELEGATOR_BYTES, ENTRY_BYTES, POSITION_BYTES } from '#chain/state/state-size.ts';
import {
  canFreeState,
  carriedBy,
  feeParam,
  growthOf,
  messageJson,
  messagesRunBy,
  messageTypes,
  payeesOf,
  powerChangesOf,
  readsOf,
  signerOf,
} from '#chain/transactions/message-codecs.ts';
import { isEvidence, isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type { Message, PowerChange } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { addressUsesOf } from '#sdk/client/review/addresses.ts';
import { estimateGrowth } from '#sdk/client/transactions/growth-estimate.ts';
import { RandomSource } from '../kit/random-source.ts';
import { simulate } from './simulate.ts';
import { mover } from './tactics/moves.ts';
import { EVERY_MESSAGE_RUNS } from './testing.ts';
import { coldAddress, OWNER } from './world/cast.ts';
import type { Chain, Executed } from './world/chain.ts';
import type { World } from './world/world.ts';

/** It is no validator, so its reward changes no bond. */
const PROPOSER = toHex(coldAddress('proposer'));
/** A type that has succeeded is tried only this often, so that the time goes to those that rarely do. */
const RETRY_BLOCKS = 8n;
const SELF_FUNDED = messageTypes((row) => row.isSelfFunded);
const WITH_IDS = messageTypes((row) => row.hasReceiptIds === true);
/** The state decides how much a stake rises, and whether a service is new and pays `add_service_fee`. */
const SPENDS_BY_STATE = ['utility.MessageEditStake', 'utility.MessageService'];
/** A mistyped gateway gets no tokens and can be removed. A withdrawal from a mistyped validator fails. */
const UNREVIEWED = ['utility.MessageDelegate', 'utility.MessageUndelegate', 'utility.MessageStakeWithdraw'];

/** A message that has succeeded. */
interface Trial {
  readonly prepared: PreparedTransaction;
  readonly message: Message;
  readonly chain: Chain;
  readonly empty: Executed;
  readonly block: Executed;
  /** The bytes that the ledger has measured. Negative if it frees state, and 0 if it is exempt or a plain transfer. */
  readonly growth: number;
}

interface Power {
  readonly stake: bigint;
  readonly isActive: boolean;
  readonly delegated: bigint;
}

function powersAfter({ validators, changes }: Executed, { records }: Chain): Map<string, Power> {
  const bonds = new Map(records.bond);
  for (const { tree, key, value } of changes.values)
    if (tree === 'bond' && value) bonds.set(toHex(key), decodeBond(value));
  return new Map(
    validators.actors.map((actor) => [
      toHex(actor.address),
      {
        stake: actor.stakedAmount,
        isActive: isActive(actor),
        delegated: bonds.get(toHex(actor.address))?.tokens ?? 0n,
      },
    ]),
  );
}

/** Each difference in a validator's power has a change in the rows that explains it. */
function checkPowers({ message, chain, empty, block }: Trial): void {
  if (isEvidence(message)) return;
  const before = powersAfter(empty, chain);
  for (const [address, after] of powersAfter(block, chain)) {
    const old = before.get(address) ?? { stake: 0n, isActive: false, delegated: 0n };
    const stated: PowerChange[] = messagesRunBy(message)
      .flatMap(powerChangesOf)
      .filter((change) => validatorsChangedBy(change).map(toHex).includes(address));
    const has = (...kinds: PowerChange['kind'][]) => stated.some(({ kind }) => kinds.includes(kind));
    const most = (side: 'from' | 'to'): bigint =>
      stated.reduce((sum, change) => {
        if (change.kind !== 'delegation' || toHex(change[side] ?? new Uint8Array()) !== address) return sum;
        return sum + (change.amount === 'all' ? MAX_AMOUNT : change.amount);
      }, 0n);
    const isSet = stated.some((one) => (one.kind === 'stake' || one.kind === 'raise') && one.amount === after.stake);
    assert.ok(after.stake === old.stake || isSet, 'powerChanges omits a stake');
    assert.ok(
      after.isActive === old.isActive || (after.isActive ? has('stake', 'resume') : has('leave')),
      'powerChanges omits a status',
    );
    const moved = after.delegated - old.delegated;
    assert.ok(-most('from') <= moved && moved <= most('to'), 'powerChanges omits delegated tokens');
  }
}

function checkGrowth({ message, growth }: Trial): void {
  const run = messagesRunBy(message);
  assert.ok(growth >= 0 || run.some(canFreeState), `it frees ${-growth} bytes, but canFreeState is false`);
  assert.ok(growth <= estimateGrowth(message), `it adds ${growth} bytes, which is more than its growth allows`);
  if (growthOf(message) === 'position')
    assert.ok(growth <= DELEGATOR_BYTES + POSITION_BYTES, 'it adds more than a position');
}

function checkFunds({ prepared, message, chain, empty, block, growth }: Trial): void {
  const balanceAfter = ({ changes }: Executed, address: string): bigint =>
    changes.accounts.find((row) => toHex(row.address) === address)?.amount ?? chain.accounts.get(address) ?? 0n;
  const gainOf = (address: string): bigint => balanceAfter(block, address) - balanceAfter(empty, address);
  const bytes = message.type === 'utility.MessageSend' ? ENTRY_BYTES : Math.max(0, growth);
  const cost = costOf(prepared, chain.rules) + chain.rules.space!.bytePrice * BigInt(bytes);
  if (-gainOf(prepared.sender) > cost) {
    const isExcused = messagesRunBy(message).some(({ type }) => SPENDS_BY_STATE.includes(type));
    assert.ok(isExcused && !SELF_FUNDED.includes(message.type), 'it takes more from its signer than it `spends`');
  }
  // Whom a packet pays depends on its proof, and the ledger checks that payee itself.
  if (messagesRunBy(message).some(({ type }) => type === 'utility.MessageIbc')) return;
  const payees = [PROPOSER, ...messagesRunBy(message).flatMap(payeesOf).map(toHex)];
  for (const address of block.changes.accounts.map((row) => toHex(row.address)))
    assert.ok(gainOf(address) <= 0n || payees.includes(address), `payees omits ${address}`);
}

/** All addresses in a value, at any depth. */
function addressesIn(value: unknown): string[] {
  if (value instanceof Uint8Array) return value.length === ADDRESS_BYTES ? [toHex(value)] : [];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(addressesIn) : [];
}

/** An address that no record or signature confirms could be mistyped, so the client's review must see it. */
function checkReview({ message }: Trial): void {
  for (const one of messagesRunBy(message).filter((inner) => carriedBy(inner).length === 0)) {
    if (UNREVIEWED.includes(one.type)) continue;
    const confirmed = addressesIn([signerOf(one), { ...readsOf(one), accounts: [] }, powerChangesOf(one)]);
    const known = [...confirmed, ...addressUsesOf(one).map(({ address }) => address)];
    const isReviewed = addressesIn(one).every((address) => known.includes(address));
    assert.ok(isReviewed, 'the review misses an address: see namedBy in sdk/client/review/addresses.ts');
  }
}

function checkForms({ message, chain, block }: Trial): void {
  const fee = feeParam(message);
  assert.ok(fee === null || chain.rules.fees.has(fee), `its fee ${fee} is no parameter, so it would be free`);
  assert.ok(block.receipts[0]!.error === '' || WITH_IDS.includes(message.type), 'it must set hasReceiptIds');
  const { success } = knownMessage.safeParse(JSON.parse(toJson(messageJson(message))));
  assert.ok(success, 'its JSON has no form in api/routes/transactions/messages.ts');
}

const CHECKS = [checkPowers, checkGrowth, checkFunds, checkReview, checkForms];

/** The adversary's message, signed by the owner if it governs. A copy with empty lists is likely to free state. */
function variantsOf(prepared: PreparedTransaction, world: World): PreparedTransaction[] {
  const { message } = prepared.transaction;
  if (isGovernanceMessage(message)) return [world.sign({ ...message, signer: OWNER.address })];
  const lists = Object.entries(message).filter(([, value]) => Array.isArray(value) && value.length > 0);
  if (lists.length === 0) return [prepared];
  try {
    return [prepared, world.sign({ ...message, ...Object.fromEntries(lists.map(([name]) => [name, []])) })];
  } catch (error) {
    if (error instanceof CodedError) return [prepared];
    throw error;
  }
}

test("every row's traits agree with what the ledger does", async (t) => {
  const measured = t.mock.getter(UndoLog.prototype, 'growth').mock;
  const succeeded = new Set<string>();
  const check = (prepared: PreparedTransaction, chain: Chain): void => {
    const draft = { proposer: PROPOSER, signers: new Set(chain.voters), transactions: [prepared] };
    if (chain.select(draft).transactions.length === 0) return;
    measured.resetCalls();
    const block = chain.execute(draft);
    if (block.receipts[0]!.code !== 0) return;
    const growth = measured.calls.at(-1)?.result ?? 0;
    const { message } = prepared.transaction;
    const empty = chain.execute({ ...draft, transactions: [] });
    try {
      for (const one of CHECKS) one({ prepared, message, chain, empty, block, growth });
    } catch (cause) {
      throw new Error(`the row of ${message.type} is wrong, or a step is missing: ${cause}`, { cause });
    }
    for (const { type } of messagesRunBy(message)) succeeded.add(type);
  };
  const missing = () => messageTypes().filter((type) => !succeeded.has(type));
  for (const [index, run] of EVERY_MESSAGE_RUNS.entries()) {
    if (index >= 2 && missing().length === 0) break;
    let move: ReturnType<typeof mover> | undefined;
    const failed = await simulate(run, (_, world) => {
      move ??= mover(world, RandomSource.of(run.seed, 'rows'));
      const types = index < 2 && world.chain.height % RETRY_BLOCKS === 0n ? messageTypes() : missing();
      for (const prepared of types.flatMap(move).flatMap((one) => variantsOf(one, world))) check(prepared, world.chain);
    });
    if (failed !== null) throw failed.violation.cause ?? failed.violation;
  }
  assert.deepEqual(missing(), [], `${missing()} never succeeded: see its move in tactics/moves.ts`);
});
