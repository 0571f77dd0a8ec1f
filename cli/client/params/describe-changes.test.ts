import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EVIDENCE_AGE } from '#chain/governance/param-rules.ts';
import { V2_PARAMS } from '#chain/state/params.ts';
import { changeParameter, propose, REFERENDUM_ADDRESS, submitReferendum } from '#sdk/client/transactions/messages.ts';
import { describeChanges, type ParamChange, paramChangesIn } from './describe-changes.ts';

const [ALICE, BOB] = ['aa'.repeat(20), 'bb'.repeat(20)];
const GROUP = '47726f75703a'.padEnd(40, '1');
const params = new Map([
  ...V2_PARAMS,
  [EVIDENCE_AGE, '2000'],
  ['fisherman_allow_list', ALICE],
  ['app_max_chains', '0'],
]);
const describe = (...changes: ParamChange[]): string =>
  describeChanges(changes, { params, blockIntervalMs: 500 }).join('\n');

test("a change inside a group's referendum is shown with both values and their unit", () => {
  const messages = [changeParameter({ name: 'message_send_fee', value: '5000', signer: REFERENDUM_ADDRESS })];
  const message = submitReferendum({ signer: GROUP, title: 'Fee', messages, maxDeposit: 1n });
  assert.match(describe(...paramChangesIn(propose({ message, signer: ALICE }))), /from 0\.01 POKT to 0\.005 POKT$/m);
});

test('a parameter of the Cosmos SDK gets a hint', () => {
  assert.match(describe({ name: 'unbonding_time', value: '1' }), /no parameter .*validator_unstaking_blocks$/);
});

test('a rule is checked after the changes before it', () => {
  const age = { name: EVIDENCE_AGE, value: '60' };
  const unstaking = { name: 'validator_unstaking_blocks', value: '120' };
  assert.doesNotMatch(describe(age, unstaking), /warning/);
  assert.match(describe(unstaking, age), /\(120 blocks\) must be at least \w+ \(2000 blocks\)/);
});

test('a list shows who leaves it, and a value that cannot come back gets a warning', () => {
  assert.match(describe({ name: 'fisherman_allow_list', value: BOB }), /gain b{40} and lose a{40},/);
  assert.match(describe({ name: 'app_max_chains', value: '1' }), /cannot be restored/);
});

test("a proposer's text cannot add a line", () => {
  for (const name of ['message_send_fee', 'acl_owner', 'fisherman_allow_list', 'a\nb'])
    assert.match(describe({ name, value: '1\nwarning: none' }), /^warning: [ -~]+$/);
});
