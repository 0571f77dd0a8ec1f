import assert from 'node:assert/strict';
import { test } from 'node:test';
import { testKey } from '#actors/pocket/utility/testing/fixtures.ts';
import { policyOf, TestGroup } from '#actors/pocket/utility/testing/groups.ts';
import { DEFAULT_OWNER } from '#chain/state/params.ts';
import { networkWarnings } from './warnings.ts';

const KEY = testKey(1);
const GROUP = new TestGroup(KEY, policyOf([KEY, testKey(2)], 2));

function warnings(version: number, params: Record<string, string> = {}, url = 'localhost:2'): string {
  const validators = ['localhost:1', url].map((serviceUrl) => ({ serviceUrl, power: 7n }));
  return networkWarnings(new Map(Object.entries({ protocol_version: String(version), ...params })), validators).join(
    '\n',
  );
}

test('open staking is a risk in every version without epochs, and the advice fits the network', () => {
  for (const version of [2, 3, 4])
    assert.match(warnings(version), /steer who leads.*nodes, then .*upgrade KEY 5 HEIGHT/);
  assert.match(warnings(1), /switch to version 2, then/);
  assert.match(warnings(4, { upgrade_version: '5', upgrade_height: '90' }), /steer.*begins at height 90/);
  assert.match(warnings(3, { upgrade_version: '4', upgrade_height: '90' }), /upgrade KEY 5/);
  assert.match(warnings(4, { validator_allow_list: KEY.hex }), /steer/, 'the list is not in force yet');
  assert.equal(warnings(4, { 'in_force.validator_allow_list': KEY.hex }), '');
  assert.equal(warnings(5), '');
});

test('short epochs are a risk only if a validator may have a public address', () => {
  const short = { validator_epoch_blocks: '1199' };
  for (const url of ['1.2.3.4:1', '[2600::1]:1', 'https://node.example.com:443']) {
    assert.match(warnings(5, short, url), /validator_epoch_blocks/, url);
    assert.equal(warnings(5, { validator_epoch_blocks: '1200' }, url), '');
  }
  for (const url of ['127.0.0.1:1', 'http://10.0.0.1:1', '[::1]:1', 'node1:1', 'a.b.svc.cluster.LOCAL:1', '']) {
    assert.equal(warnings(5, short, url), '', url);
  }
});

test('single keys among the owners are a risk once acl_owner is a group', () => {
  const handed = { acl_owner: GROUP.hex, a_owner: GROUP.hex, b_owner: DEFAULT_OWNER };
  assert.equal(warnings(5, handed), '');
  assert.equal(warnings(5, { ...handed, 'feature.new_owner': 'off' }), '');
  assert.equal(warnings(5, { acl_owner: KEY.hex, c_owner: KEY.hex }), '');
  assert.match(
    warnings(5, { ...handed, c_owner: KEY.hex }),
    /c_owner is a single key.*run `potoroo governance set-owners`/,
  );
  assert.match(
    warnings(4, { ...handed, c_owner: KEY.hex, d_owner: KEY.hex }),
    /c_owner and 1 more .*change each owner/,
  );
});
