import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { MethodPolicy } from '#actors/pocket/relay/wire/method-policy.ts';
import { NamePatterns, words } from '#actors/pocket/relay/wire/name-patterns.ts';
import { gatewayError } from '../errors.ts';
import { toErrorResponse } from './error-response.ts';
import { rebaseLinks } from './links.ts';
import { isRead } from './read-calls.ts';
import { checkResponse } from './response-check.ts';
import { parseHeight } from './rpc/block-number.ts';
import { needsArchive } from './rpc/methods.ts';

type Sample = [line: string, body?: unknown];

const bytesOf = (body: unknown): Uint8Array =>
  body instanceof Uint8Array ? body : Buffer.from(typeof body === 'string' ? body : JSON.stringify(body));
/** @param line such as `GET /status` */
const requestOf = (line: string, body: unknown = '') =>
  parseRequest({ method: line.split(' ')[0]!, path: line.split(' ')[1]!, headers: [], body: bytesOf(body) });
const call = (method: string, id: unknown = 1, params: unknown[] = []) => ({ id, method, params });
const DEEP = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;

test('only known reads may be sent twice', () => {
  const calls = (names: string): Sample[] => words(names).map((name) => ['POST /', call(name)]);
  const gets = (paths: string): Sample[] => words(paths).map((path) => [`GET ${path}`]);
  const reads: Sample[] = [
    ...calls(
      'eth_call getSignaturesForAddress getrawtransaction commit my_read getAgGenesisCert getVatActiveSetRankMap changes',
    ),
    ...gets('/ /blocks/5 /block?height=5 /cosmos/tx/v1beta1/txs?query=a /mine/a?b'),
    ['POST /v1/query/height', {}],
    ['POST /ext/bc/C/rpc', call('eth_chainId')],
  ];
  const writes: Sample[] = [
    ...calls('eth_sendRawTransaction sendrawtransaction requestAirdrop starknet_addInvokeTransaction'),
    ...calls('sui_executeTransactionBlock eth_getFilterChanges getnewaddress evm_mine unheard_of'),
    ...gets('/broadcast_tx_sync?tx=0x1 /%62roadcast_tx_commit /unsafe_flush_mempool'),
    ...gets('/api?action=eth_sendRawTransaction /status?method=broadcast_tx_sync /nxt?requestType=pay'),
    ['POST /', [call('eth_call'), call('eth_sendRawTransaction')]],
    ['POST /broadcast_tx_sync?tx=1', call('status')],
    ['GET /', call('eth_sendRawTransaction')],
    ['POST /', '{"id":1,"method":"eth_sendRawTransaction","method":"eth_call"}'],
    ['POST /', '{"id":1,"method":{"toString":1}}'],
    ['POST /cosmos/tx/v1beta1/txs', {}],
    ['DELETE /status'],
  ];
  const configured = new NamePatterns(['my_*', '/mine/*']);
  const isReadSample = (sample: Sample): boolean => isRead(requestOf(...sample), configured);
  for (const sample of reads) assert.ok(isReadSample(sample), JSON.stringify(sample));
  for (const sample of writes) assert.ok(!isReadSample(sample), JSON.stringify(sample));
});

test('no spelling of a request gets past a method list', () => {
  const denying = new MethodPolicy({ allowed_methods: [], denied_methods: ['admin_*', '/private/*'] });
  const allowing = new MethodPolicy({ allowed_methods: ['eth_*', 'status', '/public/*'], denied_methods: [] });
  const evasions: Sample[] = [
    ['POST /', call('admin_peers')],
    ['POST /', call('ADMIN_peers')],
    ['POST /', call(' admin_peers')],
    ['PUT /', call('admin_peers')],
    ['GET /', call('admin_peers')],
    ['POST /', [call('eth_call'), { method: 'admin_peers' }]],
    ['POST /', [call('eth_call'), [call('admin_peers')]]],
    ['POST /', '{"method":"\\u0061dmin_peers"}'],
    ['POST /', '{"method":"admin_peers","method":"eth_call"}'],
    ['POST /', '{"\\u006dethod":"admin_peers","method":"eth_call"}'],
    ['POST /', '{"method":"eth_call","METHOD":"admin_peers"}'],
    ['POST /', '{"method\\u0000":"admin_peers"}'],
    ['POST /', '{"method":["admin_peers"]}'],
    ['POST /', '{"method":"eth_call"}{"method":"admin_peers"}'],
    ['POST /', '\uFEFF{"method":"admin_peers"}'],
    ['POST /', Buffer.from('{"method":"admin_peers"}', 'utf16le')],
    ['POST /', 'method=admin_peers'],
    ['POST /', `{"method":"admin_peers","params":[${'0,'.repeat(2_000_001)}0]}`],
    ['POST /admin_peers', call('eth_call')],
    ['GET //%2561dmin_peers;a/'],
    ['GET /?a=b&%6dethod=admin_peers'],
    ['GET /PRIVATE//a'],
  ];
  const harmless: Sample[] = [
    ['POST /', call('eth_call', 1, [{ method: 'admin_peers', data: '"},\\' }])],
    ['POST /', [call('eth_call'), call('status'), 1]],
    ['GET /status?a=b'],
    ['POST /public/a', { a: 1 }],
  ];
  for (const policy of [denying, allowing]) {
    for (const [i, sample] of evasions.entries()) assert.ok(policy.findViolation(requestOf(...sample)), `evasion ${i}`);
    for (const [line, body] of harmless) assert.equal(policy.findViolation(requestOf(line, body)), null, line);
  }
});

test('an allow list of methods admits no other kind of body', () => {
  const policy = new MethodPolicy({ allowed_methods: ['*'], denied_methods: ['admin_*'] });
  assert.notEqual(policy.findViolation(requestOf('POST /', { action: 'send' })), null);
  assert.notEqual(policy.findViolation(requestOf('POST /any', '{"method":"admin_peers"} x')), null);
});

test('the calls of a batch are counted even if it is not valid JSON', () => {
  const counts = ['', '{}', '[]', '[{"a":"x,y"},[1,2]]', '[{},{},{}] and more', `[${'1,'.repeat(50_000)}1]`];
  assert.deepEqual(
    counts.map((body) => requestOf('POST /', body).rpc.callCount),
    [1, 1, 1, 2, 3, 10_001],
  );
});

test("a service's error is an answer, and a refusal or a wrong response is not", () => {
  const [one, rest] = [requestOf('POST /', call('a')), requestOf('GET /')];
  const many = requestOf('POST /', [call('a'), call('a', 'x'), { method: 'notified' }, 5]);
  const unusual = requestOf('POST /', [call('a'), call('a'), call('a', 2.5), { id: 3, result: 0 }]);
  const error = { code: -5, message: 'no' };
  const invalid = { code: -32_600, message: 'invalid request' };
  const cases: [typeof one, number, unknown, boolean, string | null][] = [
    [one, 200, { id: 1, result: 0 }, true, null],
    [one, 500, { id: 1, error }, true, null],
    [one, 404, { id: 1, error }, true, null],
    [one, 200, { id: null, error }, true, null],
    [one, 400, 'bad request', true, null],
    [one, 308, '', true, null],
    [one, 429, { id: 1, error }, true, 'BACKEND_REFUSED'],
    [one, 401, { id: null, error }, false, 'BACKEND_REFUSED'],
    [one, 404, 'no such path', false, 'BACKEND_REFUSED'],
    [one, 500, 'oops', false, 'ANSWER_FAULTY'],
    [one, 200, `[${'{},'.repeat(1_100_000)}{}]`, false, 'ANSWER_FAULTY'],
    [one, 200, `{"result":[${'[],'.repeat(300_000)}[]],"id":1}`, true, null],
    [one, 200, `{"result":[${'[],'.repeat(300_000)}[]],"id":2}`, false, 'ANSWER_FAULTY'],
    [many, 200, [{ id: 'x' }, { id: null, error }, { id: 1 }], true, null],
    [many, 200, [{ id: 1 }], false, 'ANSWER_FAULTY'],
    [many, 200, [{ id: 1 }, { id: null, error: invalid }], true, null],
    [many, 200, [{ id: 1 }, { id: 2 }], false, 'ANSWER_FAULTY'],
    [one, 500, { id: null, error: invalid }, true, null],
    [one, 503, { id: null, error: invalid }, false, 'ANSWER_FAULTY'],
    [unusual, 200, [{ id: 1 }, { id: 2 }], true, null],
    [unusual, 200, [{ id: 1 }, { message: 'quota' }], false, 'ANSWER_FAULTY'],
    [requestOf('POST /', call('a', null)), 404, 'no such path', false, 'BACKEND_REFUSED'],
    [requestOf('POST /', call('a', null)), 404, { id: null, error }, true, null],
    [requestOf('POST /', { method: 'notified' }), 204, '', true, null],
    [rest, 404, '', true, null],
    [rest, 401, '', true, 'BACKEND_REFUSED'],
    [rest, 500, '', true, null],
    [rest, 503, '', false, 'ANSWER_FAULTY'],
  ];
  const wrong = [
    '[null]',
    'null',
    '[]',
    '[[{"id":1}]]',
    '[{"id":1},null]',
    '',
    `{"id":${DEEP}}`,
    '{"id":2,"error":null}',
  ];
  for (const body of wrong) cases.push([one, 200, body, false, 'ANSWER_FAULTY']);
  for (const [i, [{ rpc }, status, body, isAnswer, fault]] of cases.entries()) {
    assert.deepEqual(
      checkResponse(rpc, { status, headers: [], body: bytesOf(body) }),
      { isAnswer, fault },
      `case ${i}`,
    );
  }
});

test("the gateway's errors repeat each id exactly", () => {
  const idsOf = (body: string) =>
    toErrorResponse(gatewayError('GATEWAY_FULL'), requestOf('POST /', body).rpc).text.match(
      /(?<="id":).*?(?=,"error")/g,
    );
  assert.deepEqual(idsOf('{"method":"a", "id" : 18446744073709551617 }'), ['18446744073709551617']);
  assert.deepEqual(idsOf('[{"method":"a","id":"x\\"}"},{"method":"b"},{"id":0,"method":"c"}]'), ['"x\\"}"', '0']);
  assert.deepEqual(idsOf(`{"method":"a","id":${DEEP}}`), ['null']);
  assert.deepEqual(idsOf('{"id":5'), ['null']);
});

test('a link stays below the service, and a foreign one is removed', () => {
  const rebase = (value: string, name = 'Location', urlKey?: string) =>
    rebaseLinks([{ name, value }], { service: '0021', path: '/a/b?c', urlKey })[0]?.value;
  assert.deepEqual(
    ['/x?y=1', 'c', '../../../0001/x', '/%2e%2e/0001', '?page=2'].map((link) => rebase(link)),
    ['/v1/0021/x?y=1', '/v1/0021/a/c', '/v1/0021/0001/x', '/v1/0021/0001', '/v1/0021/a/b?page=2'],
  );
  for (const link of [
    'https://example.com/',
    '//example.com',
    '/\\example.com',
    '/\t/example.com',
    'javascript:1',
    'http://[',
  ]) {
    assert.equal(rebase(link), undefined, link);
  }
  assert.equal(rebase('/x#y', 'location', 'k'), '/v1/0021/x?api_key=k#y');
  assert.equal(rebase('</p/2>; rel="next", <https://example.com>; rel=x', 'link'), '</v1/0021/p/2>; rel="next"');
});

test('calls for old state are recognised, and heights are read in the formats of common chains', () => {
  const isOld = (block: unknown) =>
    needsArchive(requestOf('POST /', call('eth_getBalance', 1, ['0x0', block])).rpc, 100n);
  const old = ['0x63', 'earliest', { blockNumber: '0x1' }, { blockHash: `0x${'a'.repeat(64)}` }];
  assert.deepEqual(old.map(isOld), [true, true, true, true]);
  assert.deepEqual(['0x64', 'latest', null, {}].map(isOld), [false, false, false, false]);
  const heights = ['0x10', 16, { sync_info: { latest_block_height: '16' } }, 1.5, 'x'];
  assert.deepEqual(heights.map(parseHeight), [16n, 16n, 16n, null, null]);
});
