import assert from 'node:assert/strict';
import { test } from 'node:test';
import { actorMessageOf, stakeOf } from '#actors/pocket/utility/testing/chain.ts';
import {
  changeOf,
  genesisText,
  SHORT_SESSIONS,
  type TestKey,
  testKeys,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { MessageChain } from '#actors/pocket/utility/testing/service-chain.ts';
import { allowListInForce, openNetworkWarning, VOTE_WEIGHT_IN_FORCE } from '#chain/consensus/voting-rules.ts';
import { genesisJson } from '#chain/genesis/genesis.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import type { Message } from '#chain/transactions/messages.ts';

const STAKE = 15_000_000_000n;
const [PARAM_VALUE_INVALID, PARAM_CONFLICT, LAST_VALIDATOR, VALIDATOR_NOT_LISTED] = [250, 251, 214, 340];
const [a, b, newcomer, owner] = testKeys(1, 2, 3, 4);

function genesisOf(entries: object, params: Record<string, string> = {}): string {
  const funded = [a, b, newcomer, owner].map((key): [TestKey, bigint] => [key, 100n * STAKE]);
  const all = { ...SHORT_SESSIONS, acl_owner: owner.hex, validator_maximum_missed_blocks: '100', ...params };
  return genesisText([a, b], funded, { protocol_version: 4, ...entries, params: all });
}

/** Two validators of equal stake, and sessions of ten blocks. */
class VotingChain extends MessageChain {
  absent: TestKey[] = [];

  constructor(entries: object, params: Record<string, string> = {}) {
    super(genesisOf(entries, params));
  }

  get weight(): string | undefined {
    return this.params.get(VOTE_WEIGHT_IN_FORCE);
  }

  override to(height: bigint): this {
    while (this.height < height) this.next({ absent: this.absent });
    return this;
  }

  /** Puts a message into the next block, and returns its result code. */
  send(message: Message): number {
    return this.next({ transactions: [this.signed(message)], absent: this.absent })[0]!.code;
  }

  set(name: string, value: string): number {
    return this.send(changeOf(name, value, owner));
  }
}

function listOf(...keys: TestKey[]): string {
  return keys
    .map(({ hex }) => hex)
    .sort()
    .join(',');
}

test('the switch to version 4 keeps the weight of the genesis file', () => {
  for (const weight of ['stake', 'validator']) {
    const chain = new VotingChain({ protocol_version: 3, vote_weight: weight });
    chain.send(upgradeOf(4, 10n, owner));
    assert.equal(chain.to(9n).params.get('vote_weight'), undefined);
    assert.deepEqual([chain.to(10n).params.get('vote_weight'), chain.weight], [weight, weight]);
    assert.deepEqual([chain.to(21n).weight, chain.params.get('vote_weight_owner')], [weight, owner.hex]);
  }
});

test('a new weight is in force for the first block of the next session', () => {
  const chain = new VotingChain({});
  assert.equal(chain.set('vote_weight', 'age'), PARAM_VALUE_INVALID);
  assert.equal(chain.set('vote_weight', 'stake'), 0);
  assert.equal(chain.to(8n).weight, 'validator');
  assert.equal(chain.to(9n).weight, 'stake');
});

test('an allow list pauses the other validators, and keeps them out until it changes', () => {
  const chain = new VotingChain({ vote_weight: 'stake' });
  assert.equal(chain.set('validator_allow_list', listOf(a)), 0);
  assert.equal(chain.to(8n).active.length, 2);
  assert.deepEqual(chain.to(9n).active, [a.hex]);
  assert.equal(chain.to(14n).send(actorMessageOf('Unpause', b)), VALIDATOR_NOT_LISTED);
  assert.equal(chain.send(actorMessageOf('Pause', a)), LAST_VALIDATOR);
  assert.equal(chain.set('validator_allow_list', ''), 0);
  assert.equal(chain.send(stakeOf(newcomer, STAKE)), VALIDATOR_NOT_LISTED);
  assert.equal(chain.to(19n).send(stakeOf(newcomer, STAKE)), 0);
  assert.equal(chain.send(actorMessageOf('Unpause', b)), 0);
});

test('a change is refused if the validators that sign would have no quorum', () => {
  const chain = new VotingChain({ vote_weight: 'stake' });
  chain.absent = [newcomer];
  chain.send(stakeOf(newcomer, STAKE));
  // It has not missed a block yet, but it has not signed one either.
  assert.equal(chain.set('vote_weight', 'validator'), PARAM_CONFLICT);
  for (const keys of [[owner], [newcomer], [a, newcomer]]) {
    assert.equal(chain.set('validator_allow_list', listOf(...keys)), PARAM_CONFLICT);
  }
  assert.equal(chain.set('validator_allow_list', listOf(a, b)), 0);
  assert.equal(chain.set('vote_weight', 'validator'), 0);
  assert.deepEqual([chain.to(9n).weight, chain.active.sort().join()], ['validator', listOf(a, b)]);
});

test('an accepted change waits while it would halt the chain', () => {
  const chain = new VotingChain({ vote_weight: 'stake' });
  assert.equal(chain.set('vote_weight', 'validator'), 0);
  chain.absent = [newcomer];
  assert.equal(chain.to(8n).send(stakeOf(newcomer, STAKE)), 0);
  assert.equal(chain.to(20n).weight, 'stake');
  chain.absent = [];
  assert.equal(chain.to(29n).weight, 'validator');
});

test('an allow list waits if its validators have left meanwhile', () => {
  const chain = new VotingChain({ vote_weight: 'stake' });
  assert.equal(chain.set('validator_allow_list', listOf(a)), 0);
  assert.equal(chain.send(actorMessageOf('Unstake', a)), 0);
  assert.deepEqual([chain.to(20n).active, allowListInForce(chain.params)], [[b.hex], '']);
});

test('a genesis file has one weight, and lists its active validators', () => {
  const genesis = parseGenesis(genesisOf({}, { vote_weight: 'stake', validator_allow_list: listOf(a, b) }));
  assert.deepEqual([genesis.voteWeight, allowListInForce(genesis.params)], ['stake', listOf(a, b)]);
  assert.deepEqual(parseGenesis(genesisJson(genesis)), genesis);
  assert.throws(
    () => parseGenesis(genesisOf({ vote_weight: 'validator' }, { vote_weight: 'stake' })),
    /params.vote_weight/,
  );
  assert.throws(() => parseGenesis(genesisOf({}, { validator_allow_list: listOf(a) })), new RegExp(b.hex));
});

test('the warning about an open network gives the cost of a third of the votes', () => {
  const { params } = new VotingChain({});
  assert.match(openNetworkWarning(params, 4)!, /costs 30000000000 uPOKT \(2 minimum stakes\)/);
  assert.match(openNetworkWarning(params, 1)!, /costs 15000000000 uPOKT/);
  assert.equal(openNetworkWarning(new VotingChain({}, { validator_allow_list: listOf(a, b) }).params, 2), null);
});
