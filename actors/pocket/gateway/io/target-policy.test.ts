import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '#runtime/clock.ts';
import { TargetPolicy } from './target-policy.ts';

// The policy only returns verdicts, and none of these names is resolved: no test in this file opens a connection.

function policyOf(validatorUrls: string[] | null, allowList: string[] = []) {
  const node = { validatorUrls, queries: 0, nowMs: 0 };
  const call = async () => {
    node.queries++;
    if (node.validatorUrls === null) throw new Error('the node is down');
    return {
      validators: node.validatorUrls.map((serviceUrl) => ({ service_url: serviceUrl })),
      total_pages: 1,
    };
  };
  const clock = { ...systemClock, monotonicMs: () => node.nowMs };
  return { node, policy: new TargetPolicy({ api: { call: call as never }, clock, allowList }) };
}

test('non-public servicers are allowed only if no validator is public', async () => {
  const local = [
    '127.0.0.1:1',
    'localhost:1',
    'http://10.0.0.1:1',
    '[fd00::1]:1',
    'node1:1',
    'a.b.svc.cluster.local:1',
  ];
  const cases: [string[] | null, boolean][] = [
    [local, true],
    [[...local, '1.2.3.4:1'], false],
    [[...local, '16909060:1'], false],
    [[...local, '[2a00:1:2::3]:1'], false],
    [[], false],
    [null, false],
  ];
  for (const [validators, expected] of cases) {
    const { policy } = policyOf(validators);
    for (const address of ['127.0.0.1', '192.168.0.7']) {
      assert.equal(await policy.isAllowed(address, 80), expected, `${address} with ${validators}`);
    }
  }
});

test('public and allow-listed addresses need no node query', async () => {
  const { node, policy } = policyOf(['1.2.3.4:1'], ['10.0.0.0/8']);
  assert.deepEqual([await policy.isAllowed('1.2.3.5', 80), await policy.isAllowed('10.9.9.9', 80)], [true, true]);
  assert.equal(node.queries, 0);
});

test('the verdict is cached, survives a node outage, and follows the validator set', async () => {
  const { node, policy } = policyOf(['127.0.0.1:1']);
  const isAllowed = () => policy.isAllowed('127.0.0.1', 80);
  assert.deepEqual([await isAllowed(), await isAllowed(), node.queries], [true, true, 1]);
  node.nowMs += 10_000;
  node.validatorUrls = null;
  assert.equal(await isAllowed(), true);
  node.validatorUrls = ['127.0.0.1:1', '1.2.3.4:1'];
  assert.equal(await isAllowed(), false);
});

test('link-local addresses need the allow list on a private network too', async () => {
  const verdicts = (allowList: string[]) =>
    Promise.all(
      ['169.254.7.7', 'fe80::7'].map((address) => policyOf(['127.0.0.1:1'], allowList).policy.isAllowed(address, 80)),
    );
  assert.deepEqual(await verdicts([]), [false, false]);
  assert.deepEqual(await verdicts(['169.254.7.7']), [true, false]);
});
