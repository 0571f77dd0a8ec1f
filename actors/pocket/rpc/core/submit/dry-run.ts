import type { DryRunReply } from '#actors/pocket/utility/protocol.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { isInvalidData } from '#chain/encoding/invalid-data.ts';
import { MAX_TRANSACTION_BYTES } from '#chain/encoding/sizes.ts';
import { isEvidence, isSubmission } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { decodeSignBytes, encodeWithBlankSignature } from '#chain/transactions/transaction.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Serializable } from '../json.ts';
import { renderCost, renderPayments } from '../payments.ts';

/**
 * The message of a transaction that is cheap enough to run for anyone. A large IBC header has thousands of signatures,
 * and a claim makes persistence draw and cache a session.
 * @throws INVALID_REQUEST, DRY_RUN_UNSUPPORTED
 */
export function checkDryRun(signBytes: Uint8Array): Message {
  const transaction = decode(signBytes);
  const { message } = transaction;
  if (isSubmission(message) || isEvidence(message))
    throw new CodedError(
      'DRY_RUN_UNSUPPORTED',
      'Claims, reports, proofs and evidence have no dry run. Submitting one checks it at no cost.',
    );
  if (encodeWithBlankSignature(transaction).length > MAX_TRANSACTION_BYTES)
    throw new CodedError(
      'DRY_RUN_UNSUPPORTED',
      `A dry run takes at most ${MAX_TRANSACTION_BYTES} bytes, the signature included. Split the transaction.`,
    );
  return message;
}

function decode(signBytes: Uint8Array): ReturnType<typeof decodeSignBytes> {
  try {
    return decodeSignBytes(signBytes);
  } catch (error) {
    if (!isInvalidData(error)) throw error;
    throw new CodedError('INVALID_REQUEST', `sign_bytes: ${error.code}: ${error.message}`);
  }
}

export function renderDryRun(message: Message, reply: DryRunReply): Serializable<DryRunResult> {
  return {
    height: reply.height,
    accepted: reply.isAccepted,
    result_code: reply.code,
    error: reply.error,
    cost: renderCost(reply.charges),
    balance_before: String(reply.balanceBefore),
    balance_after: String(reply.balanceAfter),
    created: reply.created,
    ...(reply.execution && { execution: { result_code: reply.execution.code, error: reply.execution.message } }),
    ...renderPayments(message, reply),
  };
}
