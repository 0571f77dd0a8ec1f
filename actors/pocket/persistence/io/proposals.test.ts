import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Packr } from 'msgpackr/pack';
import { decodeHeader } from '#chain/blocks/block.ts';
import { joinBlock } from '#chain/blocks/body.ts';
import { address, draft } from '../testing/harness.ts';
import { packStage } from '../testing/rows.ts';
import { decodeProposal } from './proposals.ts';

test('proposals stored by earlier versions are readable, because no other node may have the block that was voted for', () => {
  const payments = [
    { to: address(2), balance: 2n ** 127n, validUntil: 9n },
    { to: address(3), balance: 5n, validUntil: 0n, code: 41 },
  ];
  const rows = draft({ height: 3n, blockHash: new Uint8Array(32) }, { payments });
  const { header, body, receipts, balances, changes } = packStage(rows);
  const block = joinBlock(header, body);
  const expected = { header: decodeHeader(header), body, receipts, balances, changes };
  const all = { changes: rows.changes, receipts: rows.receipts };
  const failed = { changes: rows.changes, failures: [{ index: 1, code: 41, error: 'insufficient amount' }] };
  for (const [index, stored] of [all, all, failed].entries()) {
    const packed = new Packr({ useRecords: index > 0, mapsAsObjects: true, useBigIntExtension: true }).pack(stored);
    const outcome = Buffer.concat([Uint8Array.of(index + 1), packed]);
    // Cloning removes the difference between a Buffer and the equivalent Uint8Array.
    assert.deepEqual(structuredClone(decodeProposal({ block, outcome }, [])), structuredClone(expected));
  }
  assert.equal(decodeProposal({ block, outcome: Uint8Array.of(6) }, []), null);
});
