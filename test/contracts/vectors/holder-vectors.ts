import assert from 'node:assert/strict';
import { toResult } from '#actors/pocket/utility/core/ledger/result-codes.ts';
import type { TestKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { delegateOf, redelegateOf, undelegateOf, voteOf, withdrawOf } from '#actors/pocket/utility/testing/holders.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { NO_HEIGHT } from '#chain/state/actor.ts';
import type { VoteOption } from '#chain/state/delegation/vote-option.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { CodedError } from '#runtime/errors.ts';
import { doubleSignOf } from '#test/simulators/ledger/world/transactions.ts';
import { CAST, ExampleChain, type Name } from '../token-holders/example-chain.ts';
import type { Tally } from './tally.ts';

const PARAMS: Readonly<Record<string, string>> = {
  minimum: 'minimum_delegation',
  evidencePercent: 'double_sign_burn_percentage',
  downtimePercent: 'missed_blocks_burn_percentage',
  unstakingBlocks: 'validator_unstaking_blocks',
  epochBlocks: 'validator_epoch_blocks',
  quorum: 'referendum_quorum',
  threshold: 'referendum_threshold',
};

type Party = 'delegator' | 'validator' | 'destination';
type Result = Record<string, unknown>;

/** It has the fields that its operation needs. */
interface Step extends Record<Party, Name>, Partial<Record<'height' | 'amount' | 'commission' | 'offence', string>> {
  op: string;
  option: VoteOption;
  result: Result;
  after: { bonds: Partial<Record<Name, object>> };
}

interface Scenario {
  params: Record<string, string>;
  steps: Step[];
}

interface HolderVectors {
  result_codes: Record<string, number>;
  referendum_address: string;
  scenarios: Record<string, Scenario>;
}

type Operands = Omit<Step, Party | 'amount'> & Record<Party, TestKey> & { amount: bigint };

/** Each runs a block, and reads the step's result, if it has one, from the change of the state. */
const OPERATIONS: Readonly<Record<string, (chain: ExampleChain, step: Operands) => unknown>> = {
  stake: (chain, { validator, amount, commission }) => chain.stake(validator, amount, Number(commission)),
  delegate(chain, { delegator, validator, amount }) {
    const { shares } = chain.position(delegator, validator);
    chain.run(delegateOf(delegator, validator, amount));
    return { shares: chain.position(delegator, validator).shares - shares };
  },
  undelegate: leave,
  redelegate(chain, step) {
    const before = chain.bond(step.destination);
    const left = leave(chain, step);
    const { tokens, shares } = chain.bond(step.destination);
    return { ...left, moved: tokens - before.tokens, new_shares: shares - before.shares };
  },
  withdraw(chain, { delegator, validator }) {
    const [balance, supply] = [chain.balance(delegator), chain.supply];
    chain.run(withdrawOf(delegator, validator));
    return { paid: chain.balance(delegator) - balance, burned: supply - chain.supply };
  },
  reward(chain, { validator, amount }) {
    const [balance, { tokens }] = [chain.balance(validator), chain.bond(validator)];
    chain.commit(chain.reward(validator, amount));
    return { to_delegators: chain.bond(validator).tokens - tokens, to_output: chain.balance(validator) - balance };
  },
  slash(chain, { validator, offence }) {
    const [self, { tokens }] = [selfStake(chain, validator), chain.bond(validator)];
    if (offence === undefined) chain.commit(chain.downtime(validator));
    else chain.run(doubleSignOf(validator, BigInt(offence)));
    // The vectors leave out pauses and minimum stakes.
    chain.patch(validator, { pausedHeight: NO_HEIGHT, unstakingHeight: NO_HEIGHT });
    return { burned_self: self - selfStake(chain, validator), burned_delegated: tokens - chain.bond(validator).tokens };
  },
  pay_out(chain, { validator }) {
    chain.patch(validator, { unstakingHeight: chain.height });
    chain.run();
  },
  vote: (chain, { delegator, validator, option }) => chain.run(voteOf(validator ?? delegator, 1n, option, validator)),
  tally(chain) {
    const { votes, isReturned, hasPassed } = chain.tally();
    return { ...votes, deposit_returned: isReturned, passed: hasPassed };
  },
};

export function isHolderVectors(content: object): content is HolderVectors {
  return 'scenarios' in content && 'result_codes' in content;
}

export function checkHolderVectors({ result_codes, referendum_address, scenarios }: HolderVectors, tally: Tally): void {
  for (const [name, code] of Object.entries(result_codes))
    tally.check('result codes', name, () => assert.equal(toResult(new CodedError(name, ''), 'POKT').code, code));
  tally.check('referendum address', 'hex', () => assert.equal(toHex(REFERENDUM_ADDRESS), referendum_address));
  for (const [name, scenario] of Object.entries(scenarios)) checkScenario(name, scenario, tally);
}

function checkScenario(name: string, { params, steps }: Scenario, tally: Tally): void {
  const chain = new ExampleChain(
    Object.fromEntries(Object.entries(params).map(([key, value]) => [PARAMS[key], value])),
  );
  let { height } = chain;
  if (steps.some(({ op }) => op === 'vote')) chain.submit();
  const { pool: deposit, supply } = chain;
  for (const [index, step] of steps.entries()) {
    tally.check('steps of token holders', `${name} ${index} (${step.op})`, () => {
      // Steps can share a height, and each has its own state after it. So a height may have several blocks.
      height = BigInt(step.height ?? height);
      chain.goTo(height);
      assert.deepEqual(asText(resultOf(chain, step)), asText(visiblePart(step.result)));
      const totals = { pool: chain.pool - deposit, burned: supply - chain.supply };
      assert.deepEqual(
        asText({ ...totals, ...holdingsOf(chain, Object.keys(step.after.bonds) as Name[]) }),
        step.after,
      );
    });
  }
}

function resultOf(chain: ExampleChain, step: Step): unknown {
  const [delegator, validator, destination] = [CAST[step.delegator], CAST[step.validator], CAST[step.destination]];
  try {
    return (
      OPERATIONS[step.op]!(chain, { ...step, delegator, validator, destination, amount: BigInt(step.amount ?? 0) }) ??
      {}
    );
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    return { error: error.code };
  }
}

/** The state shows neither the intermediate values of a reward, nor an entry of 0 uPOKT. */
function visiblePart({ part: _part, commission: _commission, ...rest }: Result): Result {
  return rest.amount === '0' ? { shares: rest.shares } : rest;
}

function leave(chain: ExampleChain, { delegator, validator, destination, amount }: Operands): Result {
  const [before, taken] = [chain.position(delegator, validator), amount || ('all' as const)];
  chain.run(
    destination ? redelegateOf(delegator, validator, destination, taken) : undelegateOf(delegator, validator, taken),
  );
  const { shares, entries } = chain.position(delegator, validator);
  const { atRisk, ...entry } = entries[before.entries.length] ?? {};
  return { shares: before.shares - shares, at_risk: atRisk, ...entry };
}

function holdingsOf(chain: ExampleChain, validators: readonly Name[]): Result {
  const [bonds, values]: [Result, Result] = [{}, {}];
  for (const name of validators) {
    const validator = CAST[name];
    const { tokens, shares } = chain.bond(validator);
    bonds[name] = { self: selfStake(chain, validator), tokens, shares };
    for (const [holder, key] of Object.entries(CAST)) {
      const held = chain.position(key, validator);
      if (held.shares > 0n || held.entries.length > 0) values[`${holder}/${name}`] = chain.worth(key, validator);
    }
  }
  return { bonds, values };
}

function selfStake({ actors }: ExampleChain, { hex }: TestKey): bigint {
  return actors.get(hex)?.stakedAmount ?? 0n;
}

function asText(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (_, one) => (['bigint', 'number'].includes(typeof one) ? String(one) : one)));
}
