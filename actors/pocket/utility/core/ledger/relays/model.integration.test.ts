import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type OptionalFields, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import { genesisText, NETWORK, type TestKey, testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { REFERENDUM } from '#actors/pocket/utility/testing/holders.ts';
import { describeBook, describeRecords, heldFor } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import { PlainLedger, type Verdict } from '#actors/pocket/utility/testing/model/plain-ledger.ts';
import { scoreOf } from '#actors/pocket/utility/testing/model/plain-relays.ts';
import { STAKE_POOLS, TYPE_NAMES } from '#actors/pocket/utility/testing/model/plain-state.ts';
import { RandomAuthority } from '#actors/pocket/utility/testing/model/random-authority.ts';
import { randomFields } from '#actors/pocket/utility/testing/model/random-fields.ts';
import { GROUP_OWNED_PARAM, RandomGroups } from '#actors/pocket/utility/testing/model/random-groups.ts';
import { RandomHolders } from '#actors/pocket/utility/testing/model/random-holders.ts';
import { type Action, RandomMessages, SERVICES } from '#actors/pocket/utility/testing/model/random-messages.ts';
import { holderRecordsOf, mapOf } from '#actors/pocket/utility/testing/model/real-records.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { IN_FORCE_PREFIX, isProtocolState } from '#chain/governance/protocol-state.ts';
import { lowestPrice } from '#chain/pricing/price.ts';
import { decodeTarget } from '#chain/pricing/relay-mining.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_SERVICER, ACTOR_VALIDATOR } from '#chain/state/actor.ts';
import { policyJson } from '#chain/state/groups/group-json.ts';
import { ALL_POOLS, POOL_DAO } from '#chain/state/pools.ts';
import { cardScore, completeCards } from '#chain/state/relays/report-cards.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { evidenceTransaction } from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import { seededRandom } from '#runtime/random.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { type PreparedTransaction, prepareTransaction } from '../prepared-transaction.ts';

const KEYS = [1, 2, 3, 4, 5, 6].map(testKey);
const FIRST_STAKES = [ACTOR_APP, ACTOR_APP, ACTOR_SERVICER, ACTOR_SERVICER, ACTOR_SERVICER, ACTOR_FISHERMAN];
const BLOCKS = 70;
/** From protocol version 4 on, every block ends with this many group messages. */
const GROUP_MESSAGES = 3;
const COUNCIL = new TestGroup(KEYS[0]!, policyOf(KEYS.slice(0, 3), 2, 2n));

/** Sessions of four blocks, short pauses and small stakes, so that everything happens within a few dozen blocks. */
function genesisOf(version: 1 | 2 | 4 | 5 | 6, more: object = {}): string {
  const types = TYPE_NAMES.slice(1, version === 1 ? 5 : 6);
  const staking = {
    minimum_stake: '1000000',
    unstaking_blocks: '16',
    minimum_pause_blocks: '1',
    max_pause_blocks: '5',
  };
  const params = {
    ...Object.fromEntries(
      types.flatMap((type) => Object.entries(staking).map(([name, value]) => [`${type}_${name}`, value])),
    ),
    blocks_per_session: '4',
    session_grace: '0',
    servicers_per_session: '2',
    app_max_gateways: '1',
    claim_window_open_offset: '0',
    claim_window_close_offset: '1',
    proof_window_close_offset: '2',
    proof_requirement_threshold: '100000',
    proof_missing_penalty: '200000',
    proof_request_probability_ppm: '400000',
  };
  const governed = {
    acl_owner: KEYS[0]!.hex,
    target_num_relays: '2000',
    add_service_fee: '500000',
    fisherman_allow_list: KEYS.slice(2)
      .map(({ hex }) => hex)
      .sort()
      .join(),
  };
  const groups = version >= 4 ? [COUNCIL.entry] : [];
  const groupOwned = version >= 4 ? { [`${GROUP_OWNED_PARAM}_owner`]: COUNCIL.hex } : {};
  const rest =
    version === 1
      ? { relays_from_height: 0, params }
      : {
          protocol_version: version,
          groups,
          ...(version >= 6 && { pools: [{ address: toHex(POOL_DAO), amount: '2000000000000' }] }),
          params: {
            ...params,
            ...governed,
            ...groupOwned,
            ...(version >= 4 && { report_card_sessions: '3' }),
            ...more,
          },
        };
  return genesisText(
    KEYS.slice(0, 1),
    KEYS.map((key): [TestKey, bigint] => [key, 60_000_000n]),
    rest,
  );
}

/** The real ledger and the model, side by side. */
class Pair {
  readonly plain: PlainLedger;
  readonly #chain: MessageChain;
  readonly #supply: bigint;
  readonly #random = seededRandom(7n);
  /** How often each outcome occurred. */
  readonly #seen: Map<string, number>;

  constructor(genesis: string, seen: Map<string, number>) {
    this.plain = new PlainLedger(parseGenesis(genesis), KEYS);
    this.#chain = new MessageChain(genesis);
    this.#supply = this.#chain.supply;
    this.#seen = seen;
  }

  /** Executes one block with those of the actions that are valid in it. */
  next(count: number, actionAt: (index: number) => Action, absent: readonly TestKey[] = []): void {
    const height = this.#chain.height + 1n;
    this.plain.begin(
      height,
      this.#chain.hashOf(height - 1n),
      this.#chain.stateBytes,
      absent.map(({ hex }) => hex),
    );
    const chosen: PreparedTransaction[] = [];
    const expected: Verdict[] = [];
    for (let index = 0; index < count; index++) {
      const { message, isSound, onDone } = actionAt(index);
      // The stakes of the first block must succeed.
      const chance = height === 1n ? 0 : this.plain.state.isVersion4 ? 0.3 : 0.02;
      const fields = randomFields(this.#random, message, chance);
      const transaction = this.#sign(message, fields);
      const verdict = this.plain.apply(message, isSound, fields);
      for (const field of Object.keys(fields)) this.#count(`${field} ${verdict}`);
      this.#count(`${message.type.slice('utility.Message'.length)} ${verdict}`);
      if ('keyProof' in message) this.#count(`keyProof ${verdict}`);
      if (verdict === 'invalid') {
        const transactions = [...chosen, transaction];
        assert.throws(() => this.#chain.execute({ transactions }), CodedError, `${message.type} at ${height}`);
        continue;
      }
      chosen.push(transaction);
      expected.push(verdict);
      if (verdict === 'done') onDone?.();
      if (verdict === 'done' && 'vrfProof' in message) this.#count('mined Proof done');
    }
    const receipts = this.#chain.next({ transactions: chosen, absent });
    for (const { code, error } of receipts) if (code !== 0) this.#count(error.split(':')[0]!);
    const verdicts = receipts.map(({ code }) => (code === 0 ? 'done' : 'failed'));
    assert.deepEqual(
      verdicts,
      expected,
      `at ${height}: ${receipts.map((one) => one.error || one.messageType).join('; ')}`,
    );
    this.plain.end();
    assert.deepEqual(this.#realState(), this.#plainState());
    this.#checkSupply();
  }

  #sign(message: Message, fields: OptionalFields): PreparedTransaction {
    if (message.type === 'utility.MessageDoubleSign')
      return prepareTransaction(evidenceTransaction(message, NETWORK, 8n));
    return this.#chain.signed(message, fields);
  }

  #count(outcome: string): void {
    this.#seen.set(outcome, (this.#seen.get(outcome) ?? 0) + 1);
  }

  #realState() {
    const { view, params, height } = this.#chain;
    const { actors, records } = this.#chain.source.state;
    const pools = ALL_POOLS.map(({ name, address }) => [name, view.pools.get(toHex(address)) ?? 0n] as const);
    return {
      height,
      ...describeRecords(holderRecordsOf(records), height),
      balances: lines([...view.accounts, ...pools].filter(([, amount]) => amount !== 0n)),
      params: lines([...params].filter(([name]) => isModelled(name))),
      actors: lines(
        [...actors.values(), ...view.validators.values()].map((one) => [
          ...[`${one.type}/${toHex(one.address)}`, one.stakedAmount, one.pausedHeight, one.unstakingHeight, one.chains],
          ...[
            one.geoZone,
            one.gateways.map(toHex),
            one.revenueShares?.map((share) => [toHex(share.address), share.basisPoints]),
          ],
        ]),
      ),
      services: lines(
        [...records.service.values()].map(({ id, owner, now, average, paid }) => [
          id,
          owner && toHex(owner),
          now.computeUnits,
          lowestPrice(now),
          now.target && decodeTarget(now.target),
          average,
          paid,
        ]),
      ),
      groups: lines(
        [...mapOf(records.group)].map(([hex, { policy, lastProposal, proposals }]) => [
          hex,
          JSON.stringify(policyJson(policy)),
          lastProposal,
          proposals.length,
        ]),
      ),
      proposals: lines(
        [...records.proposal.values()].map((one) => [
          toHex(one.group),
          one.id,
          one.lastHeight,
          one.approvals.map(toHex),
          one.executableHeight,
        ]),
      ),
      claims: lines([...mapOf(records.claim)].map(([key, one]) => [key, one.amount, one.proved, one.settleHeight])),
      reports: lines([...mapOf(records.report)].map(([key, one]) => [key, one.proved, one.settleHeight])),
      cards: lines(
        completeCards([...records.card.values()]).flatMap(({ servicer, cards }) =>
          cards.map((card) => [`${toHex(servicer)}/${card.service}`, cardScore(card)]),
        ),
      ),
    };
  }

  #plainState() {
    const { height, balances, params, actors, services, claims, reports, results } = this.plain.state;
    const groups = [...this.plain.groups.all];
    return {
      height,
      ...describeBook(this.plain.state.book),
      balances: lines([...balances].filter(([, amount]) => amount !== 0n)),
      params: lines([...params].filter(([name]) => isModelled(name))),
      actors: lines(
        [...actors].map(([name, one]) => [
          name,
          one.stake,
          one.paused ?? -1,
          one.leaves ?? -1,
          one.chains,
          one.zone,
          one.gateways,
          one.shares,
        ]),
      ),
      services: lines(
        [...services].map(([id, one]) => [
          id,
          one.owner,
          one.units,
          one.lowestUnits,
          one.target,
          one.average,
          one.paid,
        ]),
      ),
      groups: lines(
        groups.map(([hex, { policy, made, proposals }]) => [
          hex,
          JSON.stringify(policyJson(policy)),
          made,
          proposals.length,
        ]),
      ),
      proposals: lines(
        groups.flatMap(([hex, { policy, proposals }]) =>
          proposals.map(({ id, lastHeight, approvals, heldSince }) => [
            hex,
            id,
            lastHeight,
            approvals,
            heldSince === null ? 0n : heldSince + policy.delayBlocks,
          ]),
        ),
      ),
      claims: lines([...claims].map(([key, one]) => [key, one.amount, one.proved, one.settles])),
      reports: lines([...reports].map(([key, one]) => [key, one.proved, one.settles])),
      cards: lines([...results].map(([name, rows]) => [name, scoreOf(rows)])),
    };
  }

  /** Nothing is minted, and each stake pool holds exactly its stakes, plus open claims, delegations and deposits. */
  #checkSupply(): void {
    const { state } = this.plain;
    assert.equal(this.#chain.supply, this.#supply - state.burned);
    const held = STAKE_POOLS.map(() => 0n);
    for (const { type, stake } of state.actors.values()) held[type]! += stake;
    for (const { amount } of state.claims.values()) held[ACTOR_APP]! += amount;
    held[ACTOR_VALIDATOR]! += heldFor(holderRecordsOf(this.#chain.source.state.records));
    assert.deepEqual(
      STAKE_POOLS.map((pool) => state.balance(pool)),
      held,
    );
    assert.ok(held[ACTOR_VALIDATOR]! > 0n);
  }
}

function isModelled(param: string): boolean {
  return !isProtocolState(param) || param.startsWith(IN_FORCE_PREFIX);
}

function lines(rows: readonly (readonly unknown[])[]): string[] {
  return rows.map((row) => row.join(' ')).sort();
}

/** @returns how often each message type had each outcome */
async function compareWithModel(version: 1 | 2 | 4 | 5, numRuns: number): Promise<Map<string, number>> {
  const seen = new Map<string, number>();
  const genesis = genesisOf(version);
  const run = (seed: bigint): void => {
    const pair = new Pair(genesis, seen);
    const messages = new RandomMessages(seededRandom(seed), pair.plain.state, KEYS);
    pair.next(KEYS.length, (i) => ({
      message: messages.stake(KEYS[i]!, FIRST_STAKES[i]!, 9_000_000n, SERVICES),
      isSound: true,
    }));
    const groups = new RandomGroups(seededRandom(seed + 1n), pair.plain.groups, KEYS, messages);
    for (let block = 1; block < BLOCKS; block++) {
      const others = block % 10;
      pair.next(others + (version >= 4 ? GROUP_MESSAGES : 0), (i) =>
        i < others ? messages.next() : { message: groups.next(), isSound: true },
      );
    }
  };
  await fc.assert(fc.property(fc.noBias(fc.bigInt(0n, 2n ** 63n)), run), {
    numRuns,
    endOnFailure: true,
  });
  return seen;
}

function requireSeen(seen: ReadonlyMap<string, number>, types: readonly string[], verdicts: readonly Verdict[]): void {
  const missing = types
    .flatMap((type) => verdicts.map((verdict) => `${type} ${verdict}`))
    .filter((one) => !seen.has(one));
  assert.deepEqual(missing, [], JSON.stringify([...seen].sort()));
}

test('the ledger equals a plain model under random orders of all messages and parameter changes, and supply adds up', async () => {
  const seen = await compareWithModel(5, 6);
  const staking = ['Send', 'Stake', 'EditStake', 'Unstake', 'Pause', 'Unpause', 'Delegate', 'Undelegate'];
  const others = ['Service', 'RevenueShare', 'ChangeParameter', 'DaoTreasury', 'Feature', 'Upgrade'];
  requireSeen(seen, [...staking, ...others], ['done', 'failed']);
  requireSeen(seen, ['Claim', 'Proof', 'Report', 'ReportProof', 'DoubleSign'], ['done', 'invalid']);
  requireSeen(seen, ['memo', 'maxFee'], ['done', 'failed', 'invalid']);
  assert.ok(seen.has('VALIDATOR_SLASHED'));
  requireSeen(seen, ['mined Proof'], ['done']);
  requireSeen(seen, ['GroupCreate'], ['done', 'failed']);
  requireSeen(seen, ['GroupPropose', 'GroupApprove', 'GroupRevoke', 'GroupExecute'], ['done', 'failed', 'invalid']);
});

test('it equals the model while the state fills up, and claims settle meanwhile', () => {
  const seen = new Map<string, number>();
  const pair = new Pair(genesisOf(4, { max_state_bytes: '50000', state_byte_price: '1' }), seen);
  const messages = new RandomMessages(seededRandom(1n), pair.plain.state, KEYS);
  const sound = (message: Message): Action => ({ message, isSound: true });
  pair.next(KEYS.length, (i) => sound(messages.stake(KEYS[i]!, FIRST_STAKES[i]!, 9_000_000n, SERVICES)));
  const next = (): Action => {
    const action = messages.next();
    // The model does not know the sizes of what these add.
    return /EditStake|Delegate|Service|Share/.test(action.message.type) ? next() : action;
  };
  for (let block = 1; block < BLOCKS; block++) {
    const send = { type: 'utility.MessageSend', from: KEYS[block % KEYS.length]!.address, amount: 1n } as const;
    pair.next(7, (i) => (i < 2 ? sound({ ...send, to: new Uint8Array(20).fill(block + 100 * i) }) : next()));
  }
  requireSeen(seen, ['Send', 'Stake'], ['done', 'failed']);
  requireSeen(seen, ['Claim', 'ChangeParameter'], ['done']);
  requireSeen(seen, ['Send'], ['invalid']);
  assert.ok(seen.has('STATE_FULL') && seen.has('MAX_FEE_EXCEEDED'));
});

test('it equals the model under random key proofs and changes of owners, which version 4 refuses', () => {
  const run = (version: 4 | 5, blocks: number): Map<string, number> => {
    const seen = new Map<string, number>();
    const pair = new Pair(genesisOf(version, { validator_unstaking_blocks: '8' }), seen);
    const messages = new RandomAuthority(seededRandom(1n), pair.plain.state, KEYS);
    for (let block = 0; block < blocks; block++) pair.next(4, () => ({ message: messages.next(), isSound: true }));
    return seen;
  };
  const seen = run(5, 2 * BLOCKS);
  requireSeen(seen, ['keyProof', 'Owners', 'GroupPropose'], ['done', 'failed']);
  assert.ok(seen.has('KEY_PROOF_INVALID') && seen.has('PARAM_VALUE_INVALID'));
  requireSeen(run(4, BLOCKS), ['keyProof', 'Owners', 'GroupRevoke'], ['invalid']);
});

/** Short periods, and amounts that the accounts can afford. */
const HOLDER_PARAMS = {
  validator_epoch_blocks: '4',
  validator_unstaking_blocks: '8',
  proposer_percentage_of_fees: '90',
  minimum_delegation: '1000',
  commission_delay_blocks: '3',
  referendum_deposit: '1000',
  referendum_blocks: '21',
  referendum_delay_blocks: '2',
  minimum_delegation_owner: REFERENDUM.hex,
  proofs_per_block_owner: REFERENDUM.hex,
};

/** Random messages of token holders. Then every delegator leaves, and every validator but the last, which cannot. */
function compareHolders(version: 5 | 6, seed: bigint, params: object, group?: TestGroup): Map<string, number> {
  const seen = new Map<string, number>();
  const pair = new Pair(genesisOf(version, { ...HOLDER_PARAMS, ...params }), seen);
  const { state } = pair.plain;
  const messages = new RandomHolders(seededRandom(seed), state, KEYS, group);
  for (let block = 0; block < 100; block++) pair.next(8, () => ({ message: messages.next(), isSound: true }));
  for (let block = 0; block < 50; block++) {
    const exits = messages.exits();
    pair.next(exits.length, (i) => ({ message: exits[i]!, isSound: true }));
  }
  assert.deepEqual([state.book.positions, state.book.referenda.size], [[], 0]);
  assert.deepEqual(
    [...state.validators.values()].map(({ stake }) => stake),
    [state.balance('ValidatorStakePool')],
  );
  return seen;
}

const DELEGATION_TYPES = ['ValidatorProfile', 'StakeDelegate', 'StakeUndelegate', 'StakeRedelegate', 'StakeWithdraw'];
const HOLDER_TYPES = [...DELEGATION_TYPES, 'ReferendumSubmit', 'ReferendumVote', 'ReferendumExecute', 'Batch'];

test('it equals the model under random delegations, referenda and batches, and nothing stays in the pool', () => {
  const seen = compareHolders(5, 1n, {}, new TestGroup(KEYS[0]!, policyOf(KEYS, 1)));
  requireSeen(seen, [...HOLDER_TYPES, 'GroupPropose'], ['done', 'failed']);
  const errors = ['VALIDATOR_SLASHED', 'VALIDATOR_RETIRED', 'UNBONDINGS_TOO_MANY', 'VOTING_CLOSED', 'PARAM_CONFLICT'];
  assert.deepEqual(
    errors.filter((error) => !seen.has(error)),
    [],
  );
});

test('it equals the model while delegations fill the state, and slashes take everything', () => {
  const params = { max_state_bytes: '30000', state_byte_price: '1', double_sign_burn_percentage: '100' };
  const seen = compareHolders(5, 2n, params);
  requireSeen(
    seen,
    ['StakeDelegate', 'StakeUndelegate', 'StakeWithdraw', 'ReferendumVote', 'Batch'],
    ['done', 'failed'],
  );
  assert.ok(seen.has('STATE_FULL') && seen.has('MAX_FEE_EXCEEDED'));
});

test('in version 6 it equals the model while the treasury pays, and growth has a price', () => {
  const params = { treasury_reward_ppm: '100000', max_state_bytes: '50000', state_byte_price: '1' };
  requireSeen(compareHolders(6, 1n, params), DELEGATION_TYPES, ['done', 'failed']);
});

test('in version 4, every message of token holders makes a block invalid', () => {
  const seen = new Map<string, number>();
  const pair = new Pair(genesisOf(4), seen);
  const messages = new RandomHolders(
    seededRandom(1n),
    pair.plain.state,
    KEYS,
    new TestGroup(KEYS[0]!, policyOf(KEYS, 1)),
  );
  for (let block = 0; block < 20; block++) pair.next(8, () => ({ message: messages.next(), isSound: true }));
  requireSeen(seen, [...HOLDER_TYPES, 'GroupPropose'], ['invalid']);
});

test('it equals the model while a validator is down, up to its slash', () => {
  const down = KEYS[1]!;
  for (const [version, misses] of [
    [4, 5],
    [5, 500],
  ] as const) {
    const pair = new Pair(genesisOf(version), new Map());
    const stake = (): Action => ({ message: stakeOf(down, 9_000_000n), isSound: true });
    // It joins the set of block 2, whose certificate is in block 3.
    for (let height = 1; height <= misses + 2; height++) pair.next(height === 1 ? 1 : 0, stake, [down]);
    assert.equal(pair.plain.state.actor(ACTOR_VALIDATOR, down.address)!.paused, BigInt(misses + 2));
  }
});

test('in protocol versions 2 and 4 it equals the model too', async () => {
  for (const version of [2, 4] as const)
    requireSeen(await compareWithModel(version, 2), ['Stake', 'Claim', 'ChangeParameter'], ['done']);
});

test('in protocol version 1 it equals the model too, and the later messages make a block invalid', async () => {
  const seen = await compareWithModel(1, 2);
  requireSeen(seen, ['Stake', 'Claim', 'Proof'], ['done', 'invalid']);
  requireSeen(seen, ['Service', 'RevenueShare', 'Report', 'ChangeParameter', 'memo', 'maxFee'], ['invalid']);
});
