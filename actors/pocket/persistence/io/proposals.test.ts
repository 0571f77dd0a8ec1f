import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Packr } from 'msgpackr/pack';
import { address, draft } from '../testing/harness.ts';
import { decodeExecutionResult, type ExecutionResult, encodeExecutionResult } from './proposals.ts';

const payments = [
  { to: address(2), balance: 2n ** 127n, validUntil: 9n },
  { to: address(3), balance: 5n, validUntil: 0n, code: 41 },
];
const { transactions, changes, receipts } = draft({ height: 3n, blockHash: new Uint8Array(32) }, { payments });

/** Removes the difference between a Buffer and the equivalent Uint8Array. */
function read(stored: Uint8Array): ExecutionResult | null {
  return structuredClone(decodeExecutionResult(stored, transactions));
}

test("a block's execution result is read back as stored", () => {
  assert.deepEqual(read(encodeExecutionResult({ changes, receipts })), structuredClone({ changes, receipts }));
});

test('proposals stored by earlier versions are readable, because no other node may have the block that was voted for', () => {
  for (const [version, useRecords] of [false, true].entries()) {
    const former = new Packr({ useRecords, mapsAsObjects: true, useBigIntExtension: true }).pack({ changes, receipts });
    const stored = Buffer.concat([Uint8Array.of(version + 1), former]);
    assert.deepEqual(read(stored), structuredClone({ changes, receipts }));
  }
  assert.equal(read(Uint8Array.of(4)), null);
});
