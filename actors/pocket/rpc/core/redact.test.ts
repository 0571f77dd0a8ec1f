import assert from 'node:assert/strict';
import { test } from 'node:test';
import { redactText, redactValue } from './redact.ts';

test('possible passwords and keys are redacted from text, and nothing else is', () => {
  const cases = {
    'postgresql://me:hunter2@db:5432/x is away': 'postgresql://me@db:5432/x is away',
    'https://eth.example/v3/0123456789abcdef0123456789abcdef says 502': 'https://eth.example/… says 502',
    'wss://otter.example.com/brave-mango?id=x, then (http://[::1]:1).': 'wss://….example.com/…, then (http://[::1]:1).',
    'redis://otter@cache:6379/2?auth=mango': 'redis://cache:6379/2?***',
    'postgresql://me@db/x?sslmode=require&key=mango': 'postgresql://me@db/x?sslmode=require&***',
    'http://host:port/mango': 'http://***',
    'Authorization: Bearer abc.def-ghijk': 'Authorization: Bearer ***',
    'password: hunter2, then': 'password: ***, then',
    '{"api_key": "hunter 2"}': '{"api_key": ***}',
    [`key ${'a0'.repeat(32)}`]: 'key a0a0a0a0…',
    'key MC4CAQAwBQYDK2VwBCIEIAbcdefghijklmnopqrstuvwxyz012345/6789+A= ends': 'key MC4CAQAw… ends',
  };
  for (const [text, shown] of Object.entries(cases)) assert.equal(redactText(text), shown);
  for (const text of [
    '    at open (file:///home/potoroo/app/dist/threads/chunk-ABCD1234.js:10:5)',
    '    at /Users/Shared/node26/potoroo/node_modules/fastify/lib/Route2.js:1:2',
    'no answer from http://127.0.0.1:8545/ within 5000 ms',
  ]) {
    assert.equal(redactText(text), text);
  }
});

test('a field named as a secret is redacted, whatever its value', () => {
  const value = { privateKey: [1, 2], list: [{ token: 7, text: 'secret=x' }], height: 3 };
  assert.deepEqual(redactValue(value), { privateKey: '***', list: [{ token: '***', text: 'secret=***' }], height: 3 });
});
