import { formatAmount } from '../../encoding/amounts.ts';
import { check } from '../../encoding/canonical.ts';
import { equalBytes, toHex } from '../../encoding/hex.ts';
import { isValidMemo, MAX_MEMO_BYTES } from '../../encoding/memo.ts';
import {
  MessageReferendumExecuteSchema,
  MessageReferendumSubmitSchema,
  MessageReferendumVoteSchema,
} from '../../gen/holder_pb.ts';
import { VOTE_OPTIONS, type VoteOption } from '../../state/delegation/vote-option.ts';
import { readOption, writeOption } from '../../state/delegation/vote-option-codec.ts';
import { REFERENDUM_ADDRESS, referendumKey } from '../../state/referenda/referendum.ts';
import { GOVERNANCE_ROWS, type GovernanceMessage } from './governance.ts';
import { RATE_LIMIT_ROW } from './ibc.ts';
import { MAX_PROPOSED_BYTES, mapMessages, NestedRows } from './nested.ts';
import {
  bySigner,
  checkAddress,
  checkAmount,
  DELEGATOR_WEIGHT,
  keepsPowers,
  MAX_ID,
  readAmount,
  readsNothing,
  rowsOf,
} from './row.ts';

/** Opens a vote by stake. */
export interface MessageReferendumSubmit {
  type: 'utility.MessageReferendumSubmit';
  title: string;
  /** Their signer is the referendum address. Empty for a poll. */
  messages: GovernanceMessage[];
  /** The most uPOKT that the signer deposits. The mempool requires a balance that covers it. */
  maxDeposit: bigint;
  signer: Uint8Array;
}

/** Casts or replaces a vote. */
export interface MessageReferendumVote {
  type: 'utility.MessageReferendumVote';
  id: bigint;
  option: VoteOption;
  /** The validator whose output address signs. Without it, the signer votes with its delegations. */
  validator?: Uint8Array;
  signer: Uint8Array;
}

/** Runs a referendum that has passed. */
export interface MessageReferendumExecute {
  type: 'utility.MessageReferendumExecute';
  id: bigint;
  /** As they were submitted, so that the transaction's own bytes decide what it reads. */
  messages: GovernanceMessage[];
  /** Anyone. */
  signer: Uint8Array;
}

export type ReferendumMessage = MessageReferendumSubmit | MessageReferendumVote | MessageReferendumExecute;

const row = rowsOf<ReferendumMessage>();

/** One fee pays for executing all of them. */
const MAX_MESSAGES = 16;

const ROWS = [...GOVERNANCE_ROWS, RATE_LIMIT_ROW];
const nested = new NestedRows<GovernanceMessage, (typeof ROWS)[number]>(
  ROWS,
  'TX_REFERENDUM_INVALID',
  'a referendum can hold only governance messages',
);

const referendum = {
  kind: 'referendum',
  requires: { rule: 'referenda', what: 'A referendum' },
  signer: bySigner,
  fee: () => 'message_referendum_fee',
  powerChanges: keepsPowers,
  growth: 'none',
  canFreeState: false,
} as const;

const submit = row('utility.MessageReferendumSubmit', MessageReferendumSubmitSchema, {
  ...referendum,
  reads: readsNothing,
  spends: ({ maxDeposit }) => maxDeposit,
  carries: ({ messages }) => messages,
  weight: () => 3,
  isSelfFunded: false,
  hasReceiptIds: true,
  json: ({ title, messages, maxDeposit, signer }) => ({
    title,
    messages: messages.map(nested.json),
    max_deposit: String(maxDeposit),
    signer: toHex(signer),
  }),
  wire: ({ signer, title, messages, maxDeposit }) => ({
    signer,
    title,
    messages: messages.map(nested.pack),
    maxDeposit: formatAmount(maxDeposit),
  }),
  read: ({ signer, title, messages, maxDeposit }) => ({
    signer,
    title,
    messages: mapMessages(messages, nested.unpack),
    maxDeposit: readAmount(maxDeposit),
  }),
  check({ signer, title, messages, maxDeposit }) {
    checkAddress('signer', signer);
    checkForm(
      isValidMemo(title),
      `a title must be at most ${MAX_MEMO_BYTES} bytes of UTF-8, without control characters`,
    );
    checkMessages(messages);
    checkAmount(maxDeposit);
  },
});

export const VOTE_ROW = row('utility.MessageReferendumVote', MessageReferendumVoteSchema, {
  ...referendum,
  isVoteOrExit: true,
  reads: ({ signer, validator }) => (validator ? { bonds: [validator] } : { delegators: [signer] }),
  weight: ({ validator }) => (validator ? 5 : DELEGATOR_WEIGHT),
  isSelfFunded: true,
  json: ({ id, option, validator, signer }) => ({
    id: Number(id),
    option,
    ...(validator && { validator: toHex(validator) }),
    signer: toHex(signer),
  }),
  wire: ({ signer, id, option, validator = new Uint8Array() }) => ({
    signer,
    id,
    option: writeOption(option),
    validator,
  }),
  read: ({ signer, id, option, validator }) => ({
    signer,
    id,
    option: readOption(option, 'TX'),
    ...(validator.length > 0 && { validator }),
  }),
  check({ signer, id, option, validator }) {
    checkAddress('signer', signer);
    checkId(id);
    check(VOTE_OPTIONS.includes(option), 'TX_MALFORMED', 'a vote is yes, no or abstain');
    if (validator) checkAddress('validator', validator);
  },
});

const execute = row('utility.MessageReferendumExecute', MessageReferendumExecuteSchema, {
  ...referendum,
  reads: ({ id, messages }) => ({ ...nested.reads(messages), referenda: [referendumKey(id)] }),
  carries: ({ messages }) => messages,
  runsCarried: true,
  weight: () => 3,
  isSelfFunded: false,
  hasReceiptIds: true,
  json: ({ id, messages, signer }) => ({ id: Number(id), messages: messages.map(nested.json), signer: toHex(signer) }),
  wire: ({ signer, id, messages }) => ({ signer, id, messages: messages.map(nested.pack) }),
  read: ({ signer, id, messages }) => ({ signer, id, messages: mapMessages(messages, nested.unpack) }),
  check({ signer, id, messages }) {
    checkAddress('signer', signer);
    checkId(id);
    checkMessages(messages);
  },
});

export const REFERENDUM_ROWS = [submit, VOTE_ROW, execute];

function checkMessages(messages: readonly GovernanceMessage[]): void {
  checkForm(messages.length <= MAX_MESSAGES, `a referendum has at most ${MAX_MESSAGES} messages`);
  mapMessages(messages, (message) => {
    nested.rowOf(message).check(message);
    checkForm(
      equalBytes(message.signer, REFERENDUM_ADDRESS),
      `its signer must be the referendum address, ${toHex(REFERENDUM_ADDRESS)}`,
    );
  });
  const bytes = messages.reduce((sum, message) => sum + nested.pack(message).value.length, 0);
  checkForm(bytes <= MAX_PROPOSED_BYTES, `the messages of a referendum have at most ${MAX_PROPOSED_BYTES} bytes`);
}

function checkId(id: bigint): void {
  checkForm(id > 0n && id <= MAX_ID, `the ID of a referendum is from 1 to ${MAX_ID}`);
}

function checkForm(isValid: boolean, rule: string): void {
  check(isValid, 'TX_REFERENDUM_INVALID', rule);
}
