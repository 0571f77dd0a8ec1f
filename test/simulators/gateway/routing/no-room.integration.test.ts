import assert from 'node:assert/strict';
import { mock, test } from 'node:test';
import { Reputation } from '#actors/pocket/gateway/core/reputation.ts';
import { ScriptedWorld } from './scripted-world.ts';

const { run } = ScriptedWorld;
const FULL = { failure: { reason: 'GATEWAY_FULL', mayBeDone: true } };
const NO_ROOM = { failure: { reason: 'RELAY_NO_ROOM', mayBeDone: true } };
const DOWN = { failure: { reason: 'RELAY_BACKEND_DOWN', mayBeDone: false } };

test(
  'a full gateway says that it is full, and blames no backend',
  run({ hedge: false, fallback_url: 'http://fallback.invalid' }, async (net) => {
    for (let i = 0; i < 100; i++) await net.ask('a');
    const failures = mock.method(Reputation.prototype, 'recordFailure');
    const latencies = mock.method(Reputation.prototype, 'recordLatency');
    net.script = ({ method }) => method === 'getBalance' && { ...FULL, delayMs: 3_000 };
    const { status, code, message, header } = await net.send('a', 'getBalance');
    mock.restoreAll();
    assert.deepEqual([status, code, header('retry-after')], [503, 'GATEWAY_FULL', '1']);
    assert.match(message, /raise gateway\.max_buffered_bytes/);
    assert.equal(failures.mock.callCount(), 0);
    assert.equal(latencies.mock.calls.filter(({ arguments: [, isSlow] }) => isSlow).length, 0);
  }),
);

test(
  'the failures of other tries do not hide that the gateway was full',
  run({}, async (net) => {
    const steps = [{ status: 429, error: 'slow down' }, FULL, DOWN];
    net.script = ({ method }) => method === 'getBalance' && steps.shift()!;
    assert.equal((await net.send('a', 'getBalance')).code, 'GATEWAY_FULL');
  }),
);

test(
  'a read for which no servicer has room names their limit and a retry',
  run({}, async (net) => {
    net.script = ({ method }) => method === 'getBalance' && NO_ROOM;
    const { code, message } = await net.send('a', 'getBalance');
    assert.equal(code, 'GATEWAY_NO_ANSWER');
    assert.match(message, /RELAY_NO_ROOM.*servicer\.max_buffered_bytes.*Retry/);
  }),
);

test(
  'a write whose response has found no room invites no repeat, unlike one that was not sent',
  run({}, async (net) => {
    for (const step of [FULL, NO_ROOM]) {
      net.arrivals = [];
      net.script = () => step;
      const { status, message, header } = await net.send('a', 'eth_sendRawTransaction');
      assert.deepEqual([status, header('retry-after'), net.arrivals.length], [502, undefined, 1]);
      assert.match(message, /max_buffered_bytes.*may have been executed\.$/);
      assert.doesNotMatch(message, /retry/i);
    }
    net.script = () => ({ failure: { reason: 'GATEWAY_FULL', mayBeDone: false } });
    const { code, message } = await net.send('a', 'eth_sendRawTransaction');
    assert.equal(code, 'GATEWAY_FULL');
    assert.doesNotMatch(message, /executed/);
  }),
);
