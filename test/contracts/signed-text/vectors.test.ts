import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { utilityMetrics } from '#actors/pocket/utility/metrics.ts';
import { Verifier } from '#actors/pocket/utility/verifier.ts';
import { joinByteList, splitByteList } from '#chain/encoding/byte-list.ts';
import { renderText } from '#chain/transactions/signed-text.ts';
import { systemClock } from '#runtime/clock.ts';
import { decodeTransaction, fromHex, type Notation, transactionText } from '#sdk/client.ts';
import { ROOT, readPage } from '#test/support/pages.ts';
import { readVectors } from '../vectors/read.ts';
import { hasSignatureOver, referenceText } from './reference.ts';

const { address_prefix, token, vectors } = readVectors(join(ROOT, 'test/contracts/signed-text/vectors.json')) as {
  address_prefix: string;
  token: string;
  vectors: { bytes: string; lines: string[] }[];
};
const NOTATION = { addressPrefix: address_prefix, token };
const transactions = vectors.map(({ bytes }) => decodeTransaction(bytes));

test('the product and the reference derive the text of each vector', () => {
  assert.equal(new Set(transactions.map(({ message }) => message.type)).size, 8);
  assert.ok(readPage('docs/protocol/signed-text.md').includes(vectors[0]!.lines.join('\n')));
  for (const { bytes, lines } of vectors) {
    const text = lines.join('\n');
    assert.equal(transactionText(decodeTransaction(bytes), NOTATION), text);
    assert.equal(referenceText(fromHex(bytes), address_prefix, token), text);
    assert.ok(hasSignatureOver(fromHex(bytes), text));
  }
});

test("a node accepts their signatures, MetaMask's included, only with that prefix and token", async () => {
  const all = [...transactions.keys()];
  const findForged = async (notation: Notation): Promise<number[]> => {
    const context = { clock: systemClock, log: pino({ level: 'silent' }) };
    const verifier = new Verifier(context, utilityMetrics(new Registry()), { networkId: 'example-1', ...notation }, 0);
    const batch = await verifier.hash(splitByteList(joinByteList(transactions.map(({ bytes }) => bytes))));
    return verifier.findForged(batch, all);
  };
  assert.deepEqual(await findForged(NOTATION), []);
  assert.deepEqual(await findForged({ ...NOTATION, token: 'POKT' }), all);
  assert.deepEqual(await findForged({ ...NOTATION, addressPrefix: 'poto' }), all);
});

test('a text can have 1,182 bytes, and no more', () => {
  const transaction = transactions.find(({ message }) => message.type === 'utility.MessageTransfer')!;
  const lengthWith = (letters: number): number => {
    const message = { ...transaction.message, memo: 'a'.repeat(letters) };
    return transactionText({ ...transaction, message }, NOTATION).length;
  };
  const most = 1_182 - lengthWith(1) + 1;
  assert.equal(lengthWith(most), 1_182);
  for (const letters of [most + 1, 8_192]) assert.throws(() => lengthWith(letters), { code: 'TX_TEXT_INVALID' });
});

test('the renderer checks each unquoted string itself, whatever the decoder allows', () => {
  const spoil = <T extends object>(fields: T, names: string[]): T[] =>
    Object.entries(fields)
      .filter(([name]) => names.includes(name))
      .flatMap(([name, value]) =>
        [`${value}\n`, `${value} To: x`, `"${value}`].map((one) => ({ ...fields, [name]: one })),
      );
  const [id, refusal] = [new Uint8Array(32), { code: 'TX_TEXT_INVALID' }];
  for (const transaction of transactions) {
    for (const message of spoil(transaction.message, ['denom', 'channel', 'option']))
      assert.throws(() => renderText({ ...transaction, message }, id, NOTATION), refusal);
    for (const notation of spoil(NOTATION, ['addressPrefix', 'token']))
      assert.throws(() => renderText(transaction, id, notation), refusal);
  }
});
