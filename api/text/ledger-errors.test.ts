import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  BOB,
  delegateOf,
  HolderChain,
  POKT,
  profileOf,
  submitOf,
  undelegateOf,
  voteOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { formatTokens } from './amounts.ts';
import { explainLedgerError } from './ledger-errors.ts';

const explain = (text: string): string =>
  explainLedgerError(text, { amount: formatTokens, address: (hex) => toBech32(hex, 'poto') });

test("the ledger's errors reach a holder in whole tokens and Bech32", () => {
  const chain = new HolderChain();
  assert.equal(chain.run(profileOf(A), delegateOf(ALICE, A, 100n * POKT), submitOf(ALICE)), 'ok ok ok');
  const cases: [Message, RegExp][] = [
    [delegateOf(BOB, A, POKT / 2n), /minimum delegation is 1 POKT, .* only 0\.5 POKT\.$/],
    [delegateOf(BOB, A, 2_000_000n * POKT), /balance of 999,999\.\d+ POKT does not cover 2,000,000 POKT$/],
    [sendOf(BOB, ALICE.address, 2_000_000n * POKT), /After the fee, the balance does not cover/],
    [delegateOf(BOB, B, POKT), /Validator poto1\w{38} accepts no delegations/],
    [undelegateOf(ALICE, A, 100n * POKT - 1n), /At least 1 POKT of the 100 POKT must remain/],
    [undelegateOf(ALICE, A, 101n * POKT), /worth only 100 POKT/],
    [undelegateOf(BOB, A), /Validator poto1\w+ has no delegation from poto1\w+\.$/],
    [voteOf(BOB, 1n, 'yes'), /^DELEGATION_UNKNOWN: Delegate first: only staked tokens vote\.$/],
    [voteOf(BOB, 1n, 'yes', A), /only from its output address, poto1/],
    [submitOf(BOB, [], POKT), /deposit is now 2 POKT, but the maximum deposit is 1 POKT/],
  ];
  const receipts = chain.next({ transactions: cases.map(([message]) => chain.signed(message)) });
  for (const [index, [, expected]] of cases.entries()) {
    const text = explain(receipts[index]!.error);
    assert.match(text, expected);
    assert.doesNotMatch(text, /uPOKT|[0-9a-f]{40}|\b\d{5,}\b/);
  }
});

test('a hash, a path and quoted text stay as they are', () => {
  const text = `${A.hex}${'0'.repeat(24)} payments/${A.hex}/run.json "${A.hex}" "5 uPOKT" 1.5 uPOKT`;
  assert.equal(explain(text), text);
});
