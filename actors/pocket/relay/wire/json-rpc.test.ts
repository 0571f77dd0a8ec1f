import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRpcBody, toRpcRequest } from './json-rpc.ts';
import { MAX_JSON_VALUES } from './json-text.ts';
import { MethodPolicy } from './method-policy.ts';
import { findRestricted } from './restricted-requests.ts';

const paramsOf = (values: number): string => `"params":[${'0,'.repeat(values)}0]`;
const HUGE = paramsOf(MAX_JSON_VALUES);

test('the calls of a batch share one allowance of values, and those beyond it keep their method and id', () => {
  const sizes = [0.6 * MAX_JSON_VALUES, 0.6 * MAX_JSON_VALUES, 1];
  const body = `[${sizes.map((size, id) => `{${paramsOf(size)},"method":"eth_call","id":${id}}`)}]`;
  const { calls } = parseRpcBody(Buffer.from(body));
  assert.deepEqual(
    calls.map(({ method, id, params, paramsText }) => [method, id, params !== undefined, paramsText !== null]),
    [
      ['eth_call', '0', true, true],
      ['eth_call', '1', false, false],
      ['eth_call', '2', true, true],
    ],
  );
});

test('method lists apply to a call that is too large to parse', () => {
  const policy = new MethodPolicy({ allowed_methods: [], denied_methods: ['admin_*'] });
  const judge = (text: string): boolean[] => {
    const request = toRpcRequest(Buffer.from(text));
    return [policy.findViolation(request) !== null, findRestricted(request, () => false) !== undefined];
  };
  assert.deepEqual(judge(`{${HUGE},"method":"eth_call"}`), [false, false]);
  for (const text of [
    `{${HUGE},"method":"admin_peers"}`,
    `{${HUGE},"method":"\\u0061dmin_peers"}`,
    `{${HUGE},"\\u006dethod":"admin_peers"}`,
    `{"method":"admin_peers",${HUGE},"method":"eth_call"}`,
    `{"method":"eth_call",${HUGE},"Method":"admin_peers"}`,
    `{"method":"eth_call",${HUGE},${'"a":1,'.repeat(20)}"method":"admin_peers"}`,
    `{"method":"eth_call",${HUGE}}{"method":"admin_peers"}`,
    `[{"method":"eth_call",${HUGE}},{"method":"admin_peers"}]`,
    `[[{"method":"admin_peers",${HUGE}}]]`,
  ])
    assert.deepEqual(judge(text), [true, true], text.replace(HUGE, '…'));
});
