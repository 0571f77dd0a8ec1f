import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from '#runtime/testing/fast-check.ts';
import { nearlyJson, validJson } from '../testing/json-texts.ts';
import { countComputeUnits, MAX_COMPUTE_UNITS, type Prices } from './price.ts';

const TABLES: readonly Prices[] = [
  { computeUnits: 3n, methods: [] },
  {
    computeUnits: 3n,
    methods: [
      { name: 'dear', units: 400_000n },
      { name: 'cheap', units: 1n },
    ],
  },
];

/** The rule, in terms of `JSON.parse`. Every release must compute these prices. */
function priceByParsing(body: Buffer, { computeUnits, methods }: Prices): bigint {
  if (methods.length === 0 && !/^[\t\n\r ]*\[/.test(body.toString('latin1'))) return computeUnits;
  let json: unknown;
  try {
    json = JSON.parse(new TextDecoder().decode(body));
  } catch {
    return computeUnits;
  }
  let total = 0n;
  for (const call of Array.isArray(json) && json.length > 0 ? json : [json]) {
    const readings = Object.entries(call ?? {})
      .filter(([key]) => key.toLowerCase() === 'method')
      .map(([, method]) => Number(methods.find(({ name }) => name === method)?.units ?? computeUnits));
    total += readings.length === 0 ? computeUnits : BigInt(Math.max(...readings));
  }
  return total < MAX_COMPUTE_UNITS ? total : MAX_COMPUTE_UNITS;
}

function check(body: Buffer): void {
  for (const prices of TABLES)
    assert.equal(countComputeUnits(body, prices), priceByParsing(body, prices), body.toString('utf8', 0, 200));
}

test('a body has the price that parsing it gives', async () => {
  const batch = fc.array(fc.oneof(validJson, validJson, nearlyJson), { maxLength: 5 }).map((calls) => `[${calls}]`);
  const body = fc.tuple(fc.constantFrom('', '', '', '\ufeff', '\ufeff\ufeff'), fc.oneof(nearlyJson, batch));
  await fc.assert(
    fc.property(body, (parts) => check(Buffer.from(parts.join('')))),
    { numRuns: 3_000 },
  );
});

test('so has a body with a byte that is not UTF-8', () => {
  const text = '[{"method":"dear","a":"xy"},{"method":"cheap"}]';
  for (let at = 0; at < text.length; at++)
    for (const byte of [0x80, 0xc3, 0xe2, 0xf0, 0xff]) check(Buffer.from(text).fill(byte, at, at + 1));
});

test('a batch that reaches the highest price is still one call if its end is invalid', () => {
  for (const end of ['1]', '1', ']', '1]]']) check(Buffer.from(`[${'{"method":"dear"},'.repeat(9)}${end}`));
});

test('no body is parsed for its price', (t) => {
  const parse = t.mock.method(JSON, 'parse');
  const body = Buffer.from(`[{"method":"dear","params":${'['.repeat(100_000)}${']'.repeat(100_000)}},1]`);
  assert.deepEqual(
    TABLES.map((prices) => countComputeUnits(body, prices)),
    [6n, 400_003n],
  );
  assert.equal(parse.mock.callCount(), 0);
});
