import assert from 'node:assert/strict';
import { test } from 'node:test';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { CodedError } from '#runtime/errors.ts';
import { Repeats } from '../core/repeats.ts';
import { rateLimitPauseMs } from '../core/retry-after.ts';
import { Endpoints } from './endpoints.ts';

const limited = (retryAfter: string) => new CodedError('IBC_ENDPOINT_INVALID', 'limited', { status: 429, retryAfter });

/** Each host throws its errors in turn, and then returns its name. */
function endpointsWith(errors: Record<string, Error[]>) {
  const calls: string[] = [];
  const warnings: string[] = [];
  const urls = Object.keys(errors).map((host) => `http://${host}/secret`);
  const connect = (url: string) => ({ host: new URL(url).host, close: async () => undefined });
  const endpoints = new Endpoints(urls, connect, (code, message) => warnings.push(`${code}: ${message}`));
  const call = () =>
    endpoints.call(async ({ host }) => {
      calls.push(host);
      const error = errors[host]!.shift();
      if (error !== undefined) throw error;
      return host;
    });
  return { endpoints, call, calls, warnings };
}

test('Retry-After is seconds or a date, has a limit, and is guessed if it is useless', () => {
  const nowMs = Date.parse('2030-01-01T00:00:00Z');
  assert.equal(rateLimitPauseMs('7', 0, nowMs), 7_000);
  assert.equal(rateLimitPauseMs('Tue, 01 Jan 2030 00:00:09 GMT', 0, nowMs), 9_000);
  assert.equal(rateLimitPauseMs('9'.repeat(400), 0, nowMs), 3_600_000);
  for (const header of [undefined, '0', '-1', 'soon']) assert.equal(rateLimitPauseMs(header, 2, nowMs), 4_000);
  assert.equal(rateLimitPauseMs(undefined, 2_000, nowMs), 30_000);
});

test('a request waits as long as a rate limit asks, and the warning keeps the path secret', async () => {
  const { call, warnings } = endpointsWith({ a: [limited('0.05'), limited('0.05')] });
  const startMs = performance.now();
  assert.equal(await call(), 'a');
  assert.ok(performance.now() - startMs >= 100);
  assert.deepEqual(warnings, ['IBC_ENDPOINT_LIMITED: a has a rate limit; pausing for 1 s']);
});

test('a long pause fails requests without sending them, unless another endpoint is free', async () => {
  const alone = endpointsWith({ a: [limited('600')] });
  for (const _ of [1, 2]) await assert.rejects(alone.call(), { code: 'IBC_ENDPOINT_LIMITED' });
  assert.deepEqual(alone.calls, ['a']);
  assert.equal(await endpointsWith({ a: [limited('600')], b: [] }).call(), 'b');
});

test('an endpoint that has worked is given 15 s to recover, and a wrong URL or login is reported at once', () => {
  const secondsFor = (code: string, hasServed: boolean, status?: number): number => {
    const repeats = new Repeats();
    const next = () => repeats.nextPauseMs(new CodedError(code, '', { status }), hasServed);
    let totalMs = 0;
    for (let pauseMs = next(); pauseMs !== null; pauseMs = next()) totalMs += pauseMs;
    return Math.round(totalMs / 1_000);
  };
  assert.deepEqual([secondsFor('NODE_BEHIND', true), secondsFor('INTERNAL_ERROR', true, 500)], [15, 15]);
  assert.deepEqual([secondsFor('HTTP_UNREACHABLE', true), secondsFor('HTTP_UNREACHABLE', false)], [15, 0]);
  assert.deepEqual(
    [502, 200, 401].map((status) => secondsFor('IBC_ENDPOINT_INVALID', true, status)),
    [15, 1, 0],
  );
});

test('closing ends a pause', async () => {
  const { endpoints, call } = endpointsWith({ a: [limited('60')] });
  setImmediate(() => endpoints.close());
  await assert.rejects(call(), { name: 'AbortError' });
});

test('an endpoint is left when it is down, but not when it only lacks history', async () => {
  const down = endpointsWith({ a: [new CodedError('HTTP_UNREACHABLE', '')], b: [] });
  assert.deepEqual([await down.call(), await down.call()], ['b', 'b']);
  const pruned = endpointsWith({ a: [new CodedError('HEIGHT_PRUNED', '')], b: [] });
  assert.deepEqual([await pruned.call(), await pruned.call()], ['b', 'a']);
});

test('a stalled endpoint is left for one of the same chain that is further', async () => {
  const { endpoints, call } = endpointsWith({ stalled: [], foreign: [], good: [] });
  const head = await endpoints.head(async ({ host }) => ({
    chainId: host === 'foreign' ? 'other-1' : 'hub-1',
    height: { stalled: 5n, foreign: 99n }[host] ?? 9n,
    timeNs: BigInt(Date.now() - 60_000) * NS_PER_MS,
  }));
  assert.deepEqual([head.height, await call()], [9n, 'good']);
});
