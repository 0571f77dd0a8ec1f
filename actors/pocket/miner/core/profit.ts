import { tokenName } from '#api/text/amounts.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { missingProofFine, splitPayment } from '#chain/relays/payment.ts';
import type { RelayRules } from '#chain/relays/relay-rules.ts';
import { FULL_SCORE } from '#chain/state/relays/report-cards.ts';
import { submissionFees } from '#chain/transactions/fees.ts';

/** What decides the result of a claim. Amounts are in uPOKT. */
export interface Prospect {
  /** The claim's value, after the session's cap. */
  readonly amount: bigint;
  /** The part of its pay that the servicer's report card leaves it, in ppm. */
  readonly payFactor: bigint;
  /** The servicer's stake. */
  readonly stake: bigint;
}

/** What a paid claim earns the servicer's output address and its revenue shares together. */
export function servicerPay(amount: bigint, payFactor: bigint): bigint {
  return (splitPayment(amount).servicer * payFactor) / FULL_SCORE;
}

/** Why a claim's pay would not exceed its fees, or null if it would. The fee of a proof always counts. */
export function findShortfall(amount: bigint, payFactor: bigint, params: Params): string | null {
  const { submission, proof } = submissionFees('claim', params);
  const pay = servicerPay(amount, payFactor);
  if (pay > submission + proof) return null;
  const card = payFactor < FULL_SCORE ? `${describePayFactor(payFactor)}, so ` : '';
  return `${card}the claim would pay ${pay} u${tokenName()} for fees of ${submission + proof}`;
}

/**
 * Why a claim could cost at least as much as it pays, or null if it cannot.
 * @param rules those of its session
 * @param params the current parameters, which set the fees
 */
export function findLoss({ amount, payFactor, stake }: Prospect, rules: RelayRules, params: Params): string | null {
  const fine = missingProofFine(amount, rules);
  const isAlwaysProved = amount >= rules.proofThreshold || rules.proofProbabilityPpm >= FULL_SCORE;
  if (stake >= fine || isAlwaysProved) return findShortfall(amount, payFactor, params);
  return `the chain would not pay without a proof, because the stake is below the possible fine of ${fine} u${tokenName()}. Raise the stake`;
}

export function describePayFactor(payFactor: bigint): string {
  return `the report card reduced the pay to ${Number(payFactor) / 1e4} %`;
}
