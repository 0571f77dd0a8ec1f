import { hasRule } from '#chain/governance/versions.ts';
import { settlementHeight } from '#chain/relays/windows.ts';
import { ACTOR_FISHERMAN } from '#chain/state/actor.ts';
import { type Report, reportedFields } from '#chain/state/relays/report.ts';
import type { MessageReport, MessageReportProof } from '#chain/transactions/messages.ts';
import { needsReportProof, requireDrawnSample } from '#chain/transactions/report-proof.ts';
import { CodedError } from '#runtime/errors.ts';
import type { PreparedTransaction } from '../prepared-transaction.ts';
import { requireAuthorizedActor } from '../staking.ts';
import { requireOpenWindow } from './open-window.ts';
import { checkProof, verifyProofRecord } from './proof-records.ts';
import type { RelayOverlay } from './relay-overlay.ts';

/**
 * Validates a report and returns its state value.
 * @throws SESSION_UNKNOWN, WINDOW_CLOSED, ACTOR_UNKNOWN, TX_SIGNER_INVALID, NOT_IN_SESSION, REPORT_EXISTS
 */
export function validateReport(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  message: MessageReport,
  height: bigint,
): Report {
  const key = prepared.claim!;
  const session = requireOpenWindow(relays, 'reports', message.sessionHeight, prepared, height);
  requireFisherman(relays, message);
  // A session of version 1 seats the fishermen of the genesis file without asking the allow list.
  if (!relays.canReport(key) || !hasRule(relays.rulesOf(session).version, 'reports')) {
    const text = `the fisherman and the servicer were not both assigned to this application in the session at height ${session.height}`;
    throw new CodedError('NOT_IN_SESSION', text, { session: session.height });
  }
  if (relays.reports.get(key) !== undefined) {
    throw new CodedError('REPORT_EXISTS', 'the fisherman has already reported on this servicer and session', { key });
  }
  return {
    ...reportedFields(message),
    proved: false,
    settleHeight: settlementHeight(height, relays.windowsOf(session)),
  };
}

/**
 * Validates the proof of a report and returns the proved report.
 * @throws REPORT_UNKNOWN, PROOF_NOT_NEEDED, WINDOW_CLOSED, ACTOR_UNKNOWN, TX_SIGNER_INVALID, PROOF_INVALID
 */
export function validateReportProof(
  relays: RelayOverlay,
  prepared: PreparedTransaction,
  message: MessageReportProof,
  height: bigint,
): Report {
  const key = prepared.claim!;
  const report = relays.reports.get(key);
  if (report === undefined) {
    throw new CodedError('REPORT_UNKNOWN', 'the report does not exist or is already settled', { key });
  }
  if (report.proved) throw new CodedError('PROOF_NOT_NEEDED', 'the report is already proved', { key });
  const session = requireOpenWindow(relays, 'proofs', report.sessionHeight, prepared, height);
  requireFisherman(relays, message);
  if (!needsReportProof(report, session.proofSeed, relays.rulesOf(session))) {
    throw new CodedError('PROOF_NOT_NEEDED', 'the report was not selected for a proof', { key });
  }
  checkProof(key, () => {
    requireDrawnSample(report, message, session.proofSeed);
    verifyProofRecord(relays, prepared, message, session);
  });
  return { ...report, proved: true };
}

function requireFisherman(relays: RelayOverlay, { fisherman, signer }: MessageReport | MessageReportProof): void {
  requireAuthorizedActor(relays.actors.get(ACTOR_FISHERMAN)!, { type: ACTOR_FISHERMAN, address: fisherman }, signer);
}
