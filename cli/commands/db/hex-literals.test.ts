import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { checkHexLiterals } from './hex-literals.ts';

const HEX = 'ab'.repeat(20);
const FORMS = [toBech32(HEX, 'poto'), toBech32(HEX, 'gem').toUpperCase(), `0x${HEX}`, HEX.toUpperCase()];

const check = (query: string, text: string) => () => checkHexLiterals(query.replaceAll('?', `'${text}'`));

test('an address or hash that would match no row is refused, with the form to write', () => {
  for (const query of [
    'select * from v_accounts where address = ?',
    'select * from v_accounts where ? = address',
    `select * from v_accounts where address in ('${HEX}', ?)`,
    'select * from account_at(?, 7)',
    'select address_bech32(signer), memo from v_transactions where signer <> ?',
    'select 1 from v_transactions where signer = address_hex(?) or recipient = ?',
    "select 1 as \"it's\" from v_transactions -- Bob's\n where memo = 'it''s' and signer = ?",
  ]) {
    for (const text of FORMS)
      assert.throws(check(query, text), { code: 'SQL_QUERY_FAILED', message: new RegExp(`Write '${HEX}'`) }, query);
    assert.doesNotThrow(check(query, HEX));
  }
  assert.throws(check('select * from transaction_by_hash(?)', 'AB'.repeat(32)), /Write '(ab){32}'/);
});

test('any form is accepted where it can match', () => {
  for (const query of [
    'select * from v_accounts where address = (select address_hex(?))',
    'select ADDRESS_BECH32( ? )',
    'select * from v_accounts a where address_bech32(a.address) in (?, ?)',
    'select * from v_transactions where memo = ? or "memo" not like ?',
    'select * from v_ibc_transfers where receiver = any(array[?])',
    'select * from (select address_bech32(address) as shown from v_accounts) a where shown = ?::text',
    'select 1 /* ? */ -- ?',
  ]) {
    for (const text of FORMS) assert.doesNotThrow(check(query, text), query);
  }
});
