import { check } from '../../encoding/canonical.ts';
import { equalBytes, toHex } from '../../encoding/hex.ts';
import { MessageBatchSchema } from '../../gen/holder_pb.ts';
import { type DelegationMessage, STAKE_DELEGATION_ROWS } from './delegation.ts';
import { mapMessages, NestedRows } from './nested.ts';
import { type MessageReferendumVote, VOTE_ROW } from './referenda.ts';
import { DELEGATION_ROWS, type MessageDelegate, type MessageUndelegate } from './relays.ts';
import { bySigner, checkAddress, keepsPowers, rowsOf } from './row.ts';
import { type MessageSend, SEND_ROW } from './send.ts';
import { type MessageRevenueShare, REVENUE_SHARE_ROW } from './services.ts';
import { STAKING_ROWS, type StakingMessage } from './staking.ts';

export type BatchedMessage =
  | MessageSend
  | StakingMessage
  | MessageDelegate
  | MessageUndelegate
  | MessageRevenueShare
  | DelegationMessage
  | MessageReferendumVote;

/** Runs 2 to 64 messages of its signer in order: all of them, or none. */
export interface MessageBatch {
  type: 'utility.MessageBatch';
  messages: BatchedMessage[];
  signer: Uint8Array;
}

const row = rowsOf<MessageBatch>();

/** This many transfers of any amount also fit into a group's proposal. */
export const MAX_BATCH_MESSAGES = 64;

const ROWS = [SEND_ROW, ...STAKING_ROWS, ...DELEGATION_ROWS, REVENUE_SHARE_ROW, ...STAKE_DELEGATION_ROWS, VOTE_ROW];
const nested = new NestedRows<BatchedMessage, (typeof ROWS)[number]>(
  ROWS,
  'TX_BATCH_INVALID',
  'a batch can hold only transfers, staking messages, delegations, profiles, revenue shares and votes',
);

export const BATCH_ROW = row('utility.MessageBatch', MessageBatchSchema, {
  kind: 'batch',
  requires: { rule: 'batches', what: 'A batch' },
  signer: bySigner,
  reads: ({ messages }) => nested.reads(messages),
  // It pays the fees of its messages, and none of its own.
  fee: () => null,
  spends: ({ messages }) => messages.reduce((sum, one) => sum + (nested.rowOf(one).spends?.(one) ?? 0n), 0n),
  carries: ({ messages }) => messages,
  runsCarried: true,
  weight: () => 0,
  powerChanges: keepsPowers,
  growth: 'none',
  canFreeState: false,
  isSelfFunded: false,
  hasReceiptIds: true,
  json: ({ messages, signer }) => ({ messages: messages.map(nested.json), signer: toHex(signer) }),
  wire: ({ signer, messages }) => ({ signer, messages: messages.map(nested.pack) }),
  read: ({ signer, messages }) => ({ signer, messages: mapMessages(messages, nested.unpack) }),
  check({ signer, messages }) {
    checkAddress('signer', signer);
    const isInRange = messages.length >= 2 && messages.length <= MAX_BATCH_MESSAGES;
    check(isInRange, 'TX_BATCH_INVALID', `a batch has 2 to ${MAX_BATCH_MESSAGES} messages, not ${messages.length}`);
    mapMessages(messages, (message) => {
      const inner = nested.rowOf(message);
      inner.check(message);
      check(equalBytes(inner.signer(message)!, signer), 'TX_BATCH_INVALID', 'it has another signer than the batch');
    });
  },
});
