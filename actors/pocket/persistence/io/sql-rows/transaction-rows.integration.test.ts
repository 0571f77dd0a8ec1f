import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeTransaction } from '#chain/transactions/transaction.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { pay } from '../../testing/fixtures.ts';
import { address, draft, qcOf } from '../../testing/harness.ts';
import { suiteDatabases } from '../../testing/suite.ts';
import { ROW_COLUMNS, transactionRows } from './transaction-rows.ts';

/** Both sides of every change in the length of a varint or of a record's field. */
const HEIGHTS = [1n, 7n, 14n, 21n, 28n, 31n, 32n, 35n].flatMap((bits) => [2n ** bits - 1n, 2n ** bits]);

const rarely = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.oneof({ arbitrary: fc.constant(undefined), weight: 4 }, value);
const often = <T>(value: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> => fc.oneof(fc.constant(undefined), value);
const words = (maxLength: number) => fc.integer({ min: 1, max: maxLength }).map((length) => 'a'.repeat(length));
const transfer = fc.record({
  amount: fc.nat(38).map((digits) => 10n ** BigInt(digits)),
  nonce: words(64),
  networkId: words(32),
  validUntilHeight: fc.constantFrom(0n, ...HEIGHTS),
  memo: often(fc.oneof(words(3), words(256), fc.constantFrom('8', 'é\\€', 'a'.repeat(127), 'a'.repeat(128)))),
  maxFee: often(fc.oneof(fc.constantFrom(...HEIGHTS, 2n ** 63n - 1n, 2n ** 63n), fc.bigInt(1n, 2n ** 64n - 1n))),
  signsText: rarely(fc.constant(true)),
  error: rarely(fc.constant('insufficient amount')),
});

const databases = await suiteDatabases();

test('the rows of all forms of a transfer equal those of the general view', async () => {
  const actor = await databases.startActor();
  const samples = await fc.sample(transfer, { numRuns: 600 });
  const parties = { from: address(1), to: address(2) };
  const block = draft(await actor.ask.tip({}), { payments: [pay(2, 1n)] });
  const transactions = samples.map(({ amount, nonce, networkId, validUntilHeight, memo, maxFee, signsText }) =>
    encodeTransaction({
      message: { type: 'utility.MessageSend', ...parties, amount },
      nonce,
      networkId: validUntilHeight === 0n ? '' : networkId,
      validUntilHeight,
      publicKey: new Uint8Array(32).fill(34),
      signature: new Uint8Array(64).fill(34),
      ...(memo !== undefined && { memo }),
      ...(maxFee !== undefined && { maxFee }),
      ...(signsText && { signsText }),
    }),
  );
  const receipts = samples.map(({ validUntilHeight, error = '' }, index) => {
    const hash = Buffer.alloc(32, `${index}/`);
    return { ...block.receipts[0]!, hash, replayKey: hash, validUntilHeight, error, code: error === '' ? 0 : 41 };
  });
  const { blockHash } = await actor.ask.stage({ ...block, transactions, receipts });
  await actor.ask.commit({ blockHash, commitQc: qcOf(blockHash) });

  const sql = databases.connect();
  const read = async (rows: string) => [...(await sql.unsafe(`select t::text from (${rows}) t order by 1`))];
  const rows = await read(transactionRows('height > 0'));
  assert.equal(rows.length, samples.length);
  assert.deepEqual(rows, await read(`select ${ROW_COLUMNS} from block_transaction`));
});
