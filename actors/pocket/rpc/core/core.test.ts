import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { VirtualClock } from '#runtime/testing/virtual-clock.ts';
import { cached } from './cached.ts';
import { toJson } from './json.ts';
import { Limiter } from './limiter.ts';
import { paginate, rangeOf } from './paging.ts';

test('JSON output matches JSON.stringify for values without a bigint', async () => {
  await fc.assert(
    fc.property(fc.jsonValue(), (value) => {
      assert.equal(toJson(value), JSON.stringify(value));
      for (const large of [2n ** 53n - 1n, 2n ** 53n + 1n])
        assert.equal(toJson([value, large]), `[${JSON.stringify(value)},${large}]`);
    }),
  );
  assert.equal(toJson({ a: undefined, b: [undefined], c: Number.NaN }), '{"b":[null],"c":null}');
});

test('a bigint of any size is encoded as an exact JSON integer', async () => {
  await fc.assert(
    fc.property(fc.bigInt(), (value) => {
      assert.equal(toJson({ value, list: [value] }), `{"value":${value},"list":[${value}]}`);
    }),
  );
});

test('pages cover every item once', async () => {
  await fc.assert(
    fc.property(fc.nat(5_000), fc.integer({ min: 1, max: 1_000 }), (total, perPage) => {
      const { total_pages } = paginate({ page: 1, per_page: perPage }, total);
      let next = 0;
      for (let page = 1; page <= total_pages; page++) {
        assert.equal(rangeOf({ page, per_page: perPage }).offset, next);
        next += Math.min(perPage, total - next);
      }
      assert.equal(next, total);
      assert.throws(
        () => paginate({ page: total_pages + 1, per_page: perPage }, total),
        (error) => hasCode(error, 'PAGE_NOT_FOUND'),
      );
    }),
  );
});

test('a limiter never exceeds its limit, except for a single oversized item', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.nat(12), fc.boolean()), { maxLength: 60 }), (steps) => {
      const gate = new Limiter(10, 'some.limit');
      const held: { cost: number; leave: () => void }[] = [];
      for (const [cost, leaveFirst] of steps) {
        if (leaveFirst) {
          const first = held.shift();
          first?.leave();
          first?.leave();
        }
        try {
          held.push({ cost, leave: gate.acquire(cost) });
        } catch (error) {
          assert.ok(hasCode(error, 'RPC_BUSY'));
        }
        const sum = held.reduce((total, one) => total + one.cost, 0);
        assert.equal(gate.used, sum);
        assert.ok(sum <= 10 || held.filter((one) => one.cost > 0).length === 1);
      }
    }),
  );
});

test('a limiter slot is released even when the work fails', async () => {
  const gate = new Limiter(1, 'some.limit');
  await assert.rejects(gate.run(() => Promise.reject(new Error('no'))));
  assert.equal(await gate.run(async () => 1), 1);
});

test('a cached response is fetched once for all callers, and again after it expires or fails', async () => {
  const clock = new VirtualClock();
  let fetches = 0;
  let fails = false;
  const ask = cached(clock, 100, async () => {
    fetches++;
    if (fails) throw new Error('away');
    return fetches;
  });
  assert.deepEqual(await Promise.all([ask(), ask(), ask()]), [1, 1, 1]);
  clock.moveTo(99);
  assert.equal(await ask(), 1);
  clock.adjust(-3_600_000);
  clock.moveTo(100);
  fails = true;
  await assert.rejects(ask());
  fails = false;
  assert.equal(await ask(), 3);
});

test('a costly fetch that fails is not repeated at once', async () => {
  const clock = new VirtualClock();
  let fetches = 0;
  const ask = cached(
    clock,
    (tookMs, hasFailed) => (hasFailed ? 10 * tookMs : 0),
    async () => {
      clock.moveTo(clock.monotonicMs() + 5);
      throw new Error(`failure ${++fetches}`);
    },
  );
  await assert.rejects(ask(), /failure 1/);
  clock.moveTo(54);
  await assert.rejects(ask(), /failure 1/);
  clock.moveTo(55);
  await assert.rejects(ask(), /failure 2/);
});
