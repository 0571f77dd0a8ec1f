import assert from 'node:assert/strict';
import { test } from 'node:test';
import { getAccount, getBalance } from '#api/routes/holders/accounts.ts';
import { broadcastTxCommit } from '#api/routes/transactions/broadcast.ts';
import { getTx } from '#api/routes/transactions/transactions.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { toJson } from './json.ts';
import { parseRequest } from './parse-request.ts';
import { parsePlainAddress, parsePlainHash, parsePlainTransaction } from './plain-requests.ts';

const hex = (bytes: number) => fc.uint8Array({ minLength: bytes, maxLength: bytes }).map(toHex);
const integer = fc.constantFrom(undefined, 1, 7, 10_000, 999_999_999_999_999);
const address = fc.record({
  address: hex(20).chain((one) => fc.constantFrom(one, toBech32(one, 'test'))),
  height: integer,
});
const edit = fc.tuple(fc.nat(100), fc.nat(1), fc.constantFrom('', ...'09aAgx-.e ,:"\\{}\n\xe9'));

for (const [route, parsePlain, request] of [
  [getBalance, parsePlainAddress, address],
  [getAccount, parsePlainAddress, address],
  [getTx, parsePlainHash, fc.record({ hash: hex(32) })],
  [broadcastTxCommit, parsePlainTransaction, fc.record({ raw_hex_bytes: hex(4), wait_ms: integer })],
] as const) {
  test(`the plain reader of ${route.path} takes the usual JSON, and never differs from the schema`, async () => {
    const bySchema = (json: string) => toJson(parseRequest<unknown>(route.request!, JSON.parse(json), 'test'));
    const property = fc.property(request, fc.array(edit, { minLength: 20 }), (value, edits) => {
      const compact = JSON.stringify(value);
      for (const json of [compact, `${compact}\n`, compact.replace(/[:,]/g, '$& ')]) {
        assert.equal(toJson(parsePlain(json, 'test')), bySchema(json));
      }
      for (const [at, removed, added] of edits) {
        const json = compact.slice(0, at) + added + compact.slice(at + removed);
        const plain = parsePlain(json, 'test');
        if (plain !== null) assert.equal(toJson(plain), bySchema(json));
      }
    });
    await fc.assert(property);
  });
}
