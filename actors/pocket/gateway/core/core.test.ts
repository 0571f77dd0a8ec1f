import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ServicerBackoff } from './backoff.ts';
import { Clients } from './clients.ts';
import { classifyRequest, findResponseFault } from './json-rpc.ts';

const request = (method: string, body: unknown = '') => ({
  ...{ method, path: '/', headers: [] },
  body: Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)),
});
const response = (status: number, body: unknown) => ({ status, headers: [], body: Buffer.from(JSON.stringify(body)) });

test('write calls are identified by their method', () => {
  const repeatable: [boolean, string, unknown?][] = [
    [true, 'GET'],
    [false, 'DELETE'],
    [false, 'POST', '{"no":"call"}'],
    [true, 'POST', { id: 1, method: 'eth_call' }],
    [true, 'POST', { id: 1, method: 'getSignaturesForAddress' }],
    [false, 'POST', { id: 1, method: 'eth_sendRawTransaction' }],
    [false, 'POST', { id: 1, method: 'broadcast_tx_sync' }],
    [
      false,
      'POST',
      [
        { id: 1, method: 'eth_call' },
        { id: 2, method: 'eth_sendRawTransaction' },
      ],
    ],
  ];
  for (const [expected, method, body] of repeatable) {
    assert.equal(classifyRequest(request(method, body)).isRepeatable, expected, `${method} ${JSON.stringify(body)}`);
  }
});

test('a response must match the calls in the request', () => {
  const call = (id: unknown) => ({ id, method: 'a' });
  const one = classifyRequest(request('POST', call(1)));
  const many = classifyRequest(request('POST', [call(1), call('x'), { method: 'notified' }]));
  assert.equal(findResponseFault(one, response(200, { id: 1, result: 0 })), null);
  assert.equal(findResponseFault(one, response(404, 'whatever')), null);
  assert.equal(findResponseFault(one, response(200, { id: null, error: {} })), null);
  assert.equal(findResponseFault(many, response(200, [{ id: 'x' }, { id: 1 }])), null, 'in any order');
  assert.match(findResponseFault(one, response(200, { id: 2, result: 0 }))!, /other calls/);
  assert.match(findResponseFault(one, response(200, 'text'))!, /not JSON-RPC/);
  assert.match(findResponseFault(many, response(200, [{ id: 1 }]))!, /other calls/);
  assert.match(findResponseFault(classifyRequest(request('GET')), response(503, ''))!, /503/);
});

test('no JSON from a client or a servicer makes the validation throw', () => {
  const kind = classifyRequest(request('POST', { id: 1, method: 'a' }));
  const raw = (text: string) => ({ status: 200, headers: [], body: Buffer.from(text) });
  const deep = `${'['.repeat(100_000)}${']'.repeat(100_000)}`;
  const wrong = ['[null]', 'null', '[]', '[[{"id":1}]]', '[{"id":1},null]', '[1]', '', `{"id":${deep}}`];
  for (const text of [...wrong, '{"id":2,"error":null}'])
    assert.notEqual(findResponseFault(kind, raw(text)), null, text.slice(0, 30));
  assert.notEqual(findResponseFault(kind, { ...raw(''), status: 204 }), null);
  assert.match(
    findResponseFault(kind, { ...raw('{"id":1}'), headers: [{ name: 'Content-Encoding', value: 'br' }] })!,
    /compressed/,
  );
  assert.equal(classifyRequest(request('POST', '{"id":1,"method":{"toString":1}}')).isRepeatable, false);
  assert.equal(classifyRequest(request('POST', `{"id":${deep},"method":"a"}`)).ids?.length, 1);
  assert.equal(classifyRequest(request('POST', '[null]')).ids, null);
  assert.equal(
    findResponseFault(kind, raw(`[${'{},'.repeat(1_100_000)}{}]`)),
    null,
    'too many values: forwarded unparsed',
  );
});

test('a failed servicer is skipped with increasing backoff, and is used when no other is left', () => {
  const standing = new ServicerBackoff();
  const choose = (nowMs: number, chance = 0) => standing.choose(['a', 'b'], (one) => one, nowMs, chance);
  assert.deepEqual([choose(0), choose(0, 0.9)], ['a', 'b']);
  standing.recordFailure('a', 0);
  assert.deepEqual([choose(999), choose(1_000)], ['b', 'a']);
  standing.recordFailure('a', 1_000);
  assert.deepEqual([choose(2_999), choose(3_000)], ['b', 'a']);
  standing.recordFailure('b', 3_000);
  standing.recordFailure('a', 3_000);
  assert.equal(choose(3_100), 'b', 'the first that is done with its rest');
  standing.recordSuccess('a');
  assert.equal(choose(3_100), 'a');
});

test('an API key is charged to its own application, within its rate limit', () => {
  const [alice, bob] = ['a'.repeat(40), 'b'.repeat(40)];
  const clients = new Clients([
    { address: alice, api_keys: [], requests_per_s: 0 },
    { address: bob, api_keys: ['key-of-bob-customer'], requests_per_s: 2 },
  ]);
  assert.equal(clients.admit(undefined, 0), alice);
  const take = (nowMs: number) => clients.admit('key-of-bob-customer', nowMs);
  assert.deepEqual([take(0), take(0)], [bob, bob]);
  assert.throws(() => take(100), { code: 'GATEWAY_RATE_EXCEEDED' });
  assert.equal(take(600), bob);
  assert.throws(() => clients.admit('another', 0), { code: 'GATEWAY_KEY_UNKNOWN' });
  assert.throws(() => new Clients([]).admit(undefined, 0), { code: 'GATEWAY_KEY_UNKNOWN' });
});
