import type { Claim } from '#chain/state/relays/claim.ts';
import type { Report } from '#chain/state/relays/report.ts';
import type { Submission } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { quotaOf } from '../block-space.ts';
import type { BlockState } from '../block-state.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { validateClaim, validateProof } from './claims.ts';
import type { RelayOverlay } from './relay-overlay.ts';
import { validateReport, validateReportProof } from './reports.ts';
import { reserve } from './settlement.ts';

/**
 * Submissions are claims, reports and their proofs. Like evidence, an invalid one makes its block invalid, so failing
 * ones cannot use up a block's quota.
 */

/**
 * Validates a submission for a block at this height, and returns the resulting claim or report.
 * @throws CLAIMS_TOO_MANY, and the errors of the four validators
 */
export function validateSubmission(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  height: bigint,
): Claim | Report {
  const message = prepared.transaction.message as Submission;
  const { taken, rules } = relays.quotaOf(message.sessionHeight);
  const quota = quotaOf(prepared)!;
  const most =
    quota === 'claims' ? rules.claimsPerBlock : quota === 'proofs' ? rules.proofsPerBlock : rules.reportsPerBlock;
  if (taken[quota] >= most) {
    throw new CodedError('CLAIMS_TOO_MANY', `a block holds at most ${most} messages of this type`, { most });
  }
  switch (message.type) {
    case 'utility.MessageClaim':
      return validateClaim(relays, prepared, message, height);
    case 'utility.MessageProof':
      return validateProof(relays, prepared, message, height);
    case 'utility.MessageReport':
      return validateReport(relays, prepared, message, height);
    case 'utility.MessageReportProof':
      return validateReportProof(relays, prepared, message, height);
  }
}

/** @param result what validateSubmission returned for the transaction */
export function applySubmission(state: BlockState, prepared: PreparedTransaction, result: Claim | Report): void {
  const relays = state.relays!;
  relays.quotaOf(result.sessionHeight).taken[quotaOf(prepared)!]++;
  if ('fisherman' in result) {
    relays.reports.put(result);
    return;
  }
  if (!result.proved) reserve(state, result);
  relays.claims.put(result, prepared.claim!);
}
