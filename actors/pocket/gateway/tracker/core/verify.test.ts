import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseRpcBody } from '#actors/pocket/relay/wire/json-rpc.ts';
import { word } from '../../testing/forking-chain.ts';
import { ChainTracker } from './chain-tracker.ts';
import { findSubject, pinParams, toRequirement } from './requirement.ts';
import { RULES, type Rule } from './rules.ts';
import { summarize } from './summary.ts';
import { type Evidence, verify } from './verify.ts';

/** The head is 0x100, and 0xc0 is finalized. @param params source text */
function prepare(method: string, params: string) {
  const tracker = new ChainTracker();
  tracker.reportHead(tracker.view('a', 'a'), 'latest', 0x100n, 0, 0);
  tracker.reportHead(tracker.view('a', 'a'), 'finalized', 0xc0n, 0, 0);
  const call = parseRpcBody(Buffer.from(`{"id":1,"method":"${method}","params":${params}}`)).calls[0]!;
  return {
    call,
    requirement: toRequirement(findSubject(call, '/'), tracker, {
      finalityDepth: 64n,
      partial_ranges: false,
      archivalDepth: 128n,
    }),
  };
}

const OLD_RANGE = '[{"fromBlock":"0x1","toBlock":"0x20"}]';
const BY_HASH = `[{"blockHash":"${word(1)}"}]`;
const CASES: readonly (readonly [Rule, string, string, unknown, Partial<Evidence>])[] = [
  ['R5', 'eth_getLogs', OLD_RANGE, [], {}],
  ['R3', 'eth_getLogs', OLD_RANGE, [], { view: 0x5fn, head: 0x5fn }],
  ['B4', 'eth_getLogs', OLD_RANGE, [{}], { view: 0x1fn }],
  ['Z2', 'eth_getLogs', BY_HASH, [], {}],
  ['R3', 'eth_getLogs', BY_HASH, [], { located: 0x100n }],
  ['R5', 'eth_getLogs', BY_HASH, [], { located: 0x20n }],
  ['Z1', 'eth_getBlockReceipts', '["0x101"]', [], {}],
  ['N3', 'eth_getBlockByNumber', '["0x101"]', null, {}],
  ['B2', 'eth_getBlockByNumber', '["latest"]', { number: '0xff', hash: '0x1' }, {}],
  ['R3', 'eth_getBlockByNumber', '["earliest"]', { number: '0x0', hash: '0x1' }, {}],
  ['N2', 'eth_getTransactionReceipt', '["0x1"]', null, {}],
  ['B5', 'eth_getTransactionReceipt', '["0x1"]', null, { view: 0xffn }],
  ['B5', 'eth_getTransactionByHash', '["0x1"]', { blockNumber: null }, { view: 0xffn }],
  ['R3', 'eth_getBalance', '["0x1"]', '0x1', { view: undefined }],
  ['B4', 'eth_getBalance', '["0x1"]', '0x1', { view: 0xffn, pinned: undefined }],
  ['B4', 'eth_getBalance', '["0x1"]', '0x1', { view: 0xffn, head: 0xffn }],
  ['B4', 'eth_getBalance', '["0x1","0x20"]', '0x1', { view: undefined, head: undefined }],
  ['B4', 'eth_getCode', '["0x1"]', '0x', { view: 0xffn, head: 0xffn, refusesMissing: true }],
  ['B3', 'eth_getBalance', '["0x1","finalized"]', '0x1', { tagged: 0xa0n }],
  ['B1', 'eth_getBalance', '["0x1"]', '0x1', { conflict: 'refuted' }],
  ['Z1', 'eth_getCode', '["0x1"]', '0x', { view: 0xffn }],
  ['R3', 'eth_getCode', '["0x1"]', '0x', { view: 0xffn, refusesMissing: true }],
  ['Z3', 'eth_getLogs', OLD_RANGE, [{}], { history: 'pruned' }],
  ['Z4', 'eth_getTransactionReceipt', '["0x1"]', null, { history: 'unknown' }],
  ['N4', 'eth_getBlockByNumber', '["0x102"]', null, {}],
  ['B4', 'eth_getTransactionCount', '["0x1","pending"]', '0x1', { head: 0xffn }],
  ['T1', 'eth_call', '[{}]', null, {}],
];

test('an answer is used only with evidence for its requirement', () => {
  for (const [i, [rule, method, params, result, changes]] of CASES.entries()) {
    const { requirement } = prepare(method, params);
    const evidence: Evidence = {
      pinned: requirement.target,
      view: 0x100n,
      head: 0x100n,
      tagged: 0x100n,
      isHeadless: false,
      located: undefined,
      acceptsNumber: true,
      conflict: 'none',
      refusesMissing: false,
      history: 'kept',
      ...changes,
    };
    assert.equal(verify(requirement, evidence, summarize(method, requirement.subject, { result })), rule, `case ${i}`);
  }
});

test('tags become numbers, and the other params keep their text', () => {
  for (const [method, params, expected] of [
    ['eth_call', '[{"value":12345678901234567890}]', '[{"value":12345678901234567890},"0x100"]'],
    ['eth_call', '[{},{"blockNumber":"finalized"},"latest"]', '[{},"0xc0","latest"]'],
    ['eth_call', '[{}, "latest"]', '[{}, "0x100"]'],
    ['eth_getLogs', '[{}]', '[{"fromBlock":"0x100","toBlock":"0x100"}]'],
    ['eth_getLogs', '[{"fromBlock":"finalized"}]', '[{"fromBlock":"0xc0","toBlock":"0x100"}]'],
  ] as const) {
    const { call, requirement } = prepare(method, params);
    assert.equal(pinParams(call, requirement, requirement.target), expected);
  }
});

test('a call whose params a backend may read differently teaches the gateway nothing', () => {
  for (const key of ['params', 'Params', 'paramſ'])
    assert.equal(prepare('eth_getBlockByNumber', `["latest"],"${key}":["0x1"]`).requirement.subject.kind, 'opaque');
});

test('the manual lists every rule with its verdict', () => {
  const rows = readFileSync(new URL('../../../../../docs/internals/gateway.md', import.meta.url), 'utf8').matchAll(
    /^\| ([A-Z]\d) +\| (\w+)/gm,
  );
  assert.deepEqual(
    Array.from(rows, ([, rule, verdict]) => [rule, verdict]),
    Object.entries(RULES).map(([rule, { verdict }]) => [rule, verdict]),
  );
});
