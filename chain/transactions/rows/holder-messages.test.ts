import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf, sendOf } from '#actors/pocket/utility/testing/fixtures.ts';
import {
  A,
  ALICE,
  B,
  batchMessageOf,
  delegateOf,
  executionOf,
  profileOf,
  REFERENDUM,
  redelegateOf,
  submitOf,
  undelegateOf,
  voteOf,
  withdrawOf,
} from '#actors/pocket/utility/testing/holders.ts';
import { fromHex, toHex } from '../../encoding/hex.ts';
import { checkMessage, decodeMessage, encodeMessage } from '../message-codecs.ts';
import type { Message } from '../messages.ts';

const CHANGE = changeOf('message_send_fee', 1, REFERENDUM);
const SEND = sendOf(ALICE, B.address);
const SIGNER = `0a14${ALICE.hex}`;

const field = (tag: string, hex: string) => tag + toHex(Uint8Array.of(hex.length / 2)) + hex;
const text = (tag: string, value: string) => field(tag, toHex(Buffer.from(value)));
const nested = (tag: string, one: Message) => field(tag, text('0a', one.type) + field('12', toHex(encodeMessage(one))));

test('the messages of token holders have fixed encodings', () => {
  const cases: [Message, string][] = [
    [
      { ...profileOf(A, 5, ALICE), website: 'https://a' },
      `1214${A.hex}${text('1a', 'Test')}${text('22', 'https://a')}2805`,
    ],
    [delegateOf(ALICE, A, 7n), `1214${A.hex}1a0137`],
    [undelegateOf(ALICE, A), `1214${A.hex}2001`],
    [redelegateOf(ALICE, A, B, 7n), `1214${A.hex}1a01372a14${B.hex}`],
    [withdrawOf(B, A, ALICE), `1214${B.hex}1a14${A.hex}`],
    [submitOf(ALICE, [CHANGE], 7n), `${text('12', 'Test')}${nested('1a', CHANGE)}220137`],
    [voteOf(ALICE, 9n, 'abstain'), '10091803'],
    [voteOf(ALICE, 9n, 'yes', A), `100918012214${A.hex}`],
    [executionOf(ALICE, 9n, [CHANGE]), `1009${nested('1a', CHANGE)}`],
    [batchMessageOf(ALICE, [SEND, SEND]), nested('12', SEND).repeat(2)],
  ];
  for (const [message, fields] of cases) {
    checkMessage(message);
    assert.equal(toHex(encodeMessage(message)), SIGNER + fields);
    assert.deepEqual(decodeMessage(message.type, fromHex(SIGNER + fields)), message);
  }
});

test('bytes that no message has are refused', () => {
  for (const [code, type, fields] of [
    ['TX_MALFORMED', 'StakeUndelegate', `1214${A.hex}`],
    ['TX_MALFORMED', 'StakeUndelegate', `1214${A.hex}1a01372001`],
    ['TX_MALFORMED', 'ReferendumVote', '10091804'],
    ['TX_REFERENDUM_INVALID', 'ReferendumExecute', `1009${nested('1a', SEND)}`],
    ['TX_BATCH_INVALID', 'Batch', nested('12', batchMessageOf(ALICE, []))],
  ]) {
    assert.throws(() => decodeMessage(`utility.Message${type}`, fromHex(SIGNER + fields)), { code });
  }
});

test('each stateless rule has its code', () => {
  const websites = ['http://a', 'https://a b', 'https://a\n', 'https://é', `https://${'a'.repeat(121)}`];
  const cases: Record<string, Message[]> = {
    TX_PROFILE_INVALID: [
      profileOf(A, 10_001),
      ...['é'.repeat(33), 'a\u202e'].map((name) => ({ ...profileOf(A), name })),
      ...websites.map((website) => ({ ...profileOf(A), website })),
    ],
    TX_MALFORMED: [redelegateOf(ALICE, A, A)],
    TX_AMOUNT_INVALID: [undelegateOf(ALICE, A, 0n), batchMessageOf(ALICE, [SEND, { ...SEND, amount: 0n }])],
    TX_REFERENDUM_INVALID: [
      { ...submitOf(ALICE), title: '\0' },
      submitOf(ALICE, Array(17).fill(CHANGE)),
      submitOf(ALICE, Array(16).fill({ ...CHANGE, value: '1'.repeat(800) })),
      executionOf(ALICE, 1n, [{ ...CHANGE, signer: ALICE.address }]),
      voteOf(ALICE, 0n, 'yes'),
    ],
    TX_BATCH_INVALID: [[SEND], Array(65).fill(SEND), [SEND, sendOf(B, A.address)], [SEND, submitOf(ALICE)]].map(
      (list) => batchMessageOf(ALICE, list),
    ),
  };
  for (const [code, messages] of Object.entries(cases)) {
    for (const message of messages) assert.throws(() => checkMessage(message), { code });
  }
});
