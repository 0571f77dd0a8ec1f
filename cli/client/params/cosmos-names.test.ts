import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { COSMOS_NAMES, hintAtParam } from './cosmos-names.ts';

test('each Cosmos name leads to a parameter that exists, however it is spelled', () => {
  for (const [cosmos, name] of COSMOS_NAMES) assert.ok(PARAM_SPECS.has(name) && !PARAM_SPECS.has(cosmos), cosmos);
  for (const name of ['unbonding_time', 'staking.UnbondingTime', 'unbonding-time'])
    assert.match(hintAtParam(name), /is validator_unstaking_blocks$/);
  assert.equal(hintAtParam('constructor'), '');
});
