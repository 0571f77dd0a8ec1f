/** `SEED=7 RUNS=100 npm test -- signed-text/properties` tries a hundred times as many transactions. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { isValidMemo } from '#chain/encoding/memo.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { type Notation, transactionText } from '#chain/transactions/signed-text.ts';
import { signedBytes, type UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { hasCode } from '#runtime/errors.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { referenceText } from './reference.ts';

const RUNS = { numRuns: 100 * Number(process.env.RUNS ?? 1) };
const TRICKS = [
  ...'":% \n\r\t\0\\\u0085\u00a0\u200b\u2028\u202e\ufeff：”é😀',
  '   ',
  '%22',
  '%20',
  '"\nTo: acme1',
  'Pay: 1 ACME',
  '<b>',
  '[a](b)',
];

const piece = fc.oneof(
  fc.constantFrom(...TRICKS),
  fc.string({ maxLength: 3 }),
  fc.string({ unit: 'binary', maxLength: 1 }),
);
const textOf = (unit: fc.Arbitrary<string>, maxLength: number) =>
  fc.array(unit, { maxLength, size: 'max' }).map((pieces) => pieces.join(''));
const ascii = fc.string({ minLength: 1, maxLength: 64 });
/** A redelegation needs two different addresses, which shrinking would make equal. */
const address = fc.noShrink(fc.noBias(fc.uint8Array({ minLength: 20, maxLength: 20 })));
const uint64 = fc.bigInt(1n, 2n ** 64n - 1n);
const round = fc.tuple(fc.bigInt(1n, 9_999n), fc.bigInt(0n, 8n)).map(([digits, zeros]) => digits * 10n ** zeros);
const amount = fc.oneof(round, fc.bigInt(1n, MAX_AMOUNT));
const leaving = { signer: address, validator: address, amount: fc.oneof(amount, fc.constant('all')) };
const voucher = fc.stringMatching(/^ibc\/[0-9A-F]{64}$/);
const MESSAGES = {
  Send: { from: address, to: address, amount },
  VoucherSend: { from: address, to: address, amount, denom: voucher },
  Transfer: {
    from: address,
    channel: fc.constantFrom('channel-0', 'channel-1', 'channel-27', `channel-${2n ** 64n}`, '<b>channel-0'),
    denom: fc.oneof(voucher, fc.constant('upokt')),
    amount,
    receiver: textOf(piece, 20).filter(Boolean),
    timeoutNs: uint64,
    memo: textOf(piece, 100),
  },
  StakeDelegate: { ...leaving, amount },
  StakeUndelegate: leaving,
  StakeRedelegate: { ...leaving, destination: address },
  StakeWithdraw: { signer: address, delegator: address, validator: address },
  ReferendumVote: {
    signer: address,
    id: fc.bigInt(1n, 2n ** 32n),
    option: fc.constantFrom('yes', 'no', 'abstain'),
    validator: fc.option(address, { nil: undefined }),
  },
};
const byType = Object.entries(MESSAGES).map(
  ([name, fields]): fc.Arbitrary<UnsignedTransaction> =>
    fc.record({
      message: fc.record<object>({ type: fc.constant(`utility.Message${name}`), ...fields }) as fc.Arbitrary<Message>,
      nonce: ascii,
      networkId: fc.stringMatching(/^[!-~]{1,64}$/),
      validUntilHeight: uint64,
      maxFee: fc.oneof(round, uint64),
      memo: textOf(piece.filter(isValidMemo), 40).filter(isValidMemo),
      signsText: fc.constant(true),
    }),
);
const notations = fc.record({
  addressPrefix: fc.stringMatching(/^[a-z]{2,16}$/),
  token: fc.stringMatching(/^[A-Z]{3,8}$/),
});

function render(transaction: UnsignedTransaction, notation: Notation): string | null {
  try {
    return transactionText(transaction, notation);
  } catch (error) {
    if (hasCode(error, 'TX_TEXT_INVALID')) return null;
    throw error;
  }
}

test('the product and the reference agree on every text, and on which transactions have none', async () => {
  const agree = (transaction: UnsignedTransaction, notation: Notation): void =>
    assert.equal(
      render(transaction, notation),
      referenceText(signedBytes(transaction), notation.addressPrefix, notation.token),
    );
  await fc.assert(fc.property(fc.oneof(...byType), notations, agree), RUNS);
});

test('free text adds no line and no label, and is recovered exactly even if a wallet joins the lines', async () => {
  const property = fc.property(fc.oneof(...byType), notations, (transaction, notation) => {
    const text = render(transaction, notation);
    fc.pre(text !== null);
    const { message, networkId, memo } = transaction;
    const inPacket = message.type === 'utility.MessageTransfer' ? [message.receiver, message.memo] : [];
    for (const line of text.split('\n').slice(1)) assert.match(line, /^[A-Za-z ]+: ("?)[A-Za-z0-9 .,/%-]+\1$/);
    const shown = [...text.replace(/\s+/g, ' ').matchAll(/"([^"]*)"/g)].map(([, one]) => decodeURIComponent(one!));
    assert.deepEqual(shown, [...inPacket, networkId, memo].filter(Boolean));
  });
  await fc.assert(property, RUNS);
});

test('a change of any one field changes the text, and only a change of the nonce is confined to the ID', async () => {
  const pairs = fc.oneof(...byType.map((one) => fc.tuple(one, one)));
  const withEachFieldOf = <T extends object>(base: T, other: T): T[] =>
    Object.entries(other).map(([name, value]) => ({ ...base, [name]: value }));
  const readable = (text: string | null) => text?.replace(/\nID: .*$/, '');
  const property = fc.property(pairs, notations, ([base, other], notation) => {
    const text = render(base, notation);
    fc.pre(text !== null);
    const ofMessage = withEachFieldOf(base.message, other.message).map((message) => ({ ...base, message }));
    for (const changed of [...withEachFieldOf(base, other), ...ofMessage]) {
      const [isSame, changedText] = [equalBytes(signedBytes(changed), signedBytes(base)), render(changed, notation)];
      assert.equal(changedText === text, isSame);
      assert.equal(readable(changedText) === readable(text), isSame || changed.nonce !== base.nonce);
    }
  });
  await fc.assert(property, RUNS);
});
