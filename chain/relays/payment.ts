import { min } from '../encoding/bigint.ts';
import { BASE_TARGET, claimedAmount } from '../pricing/relay-mining.ts';
import type { RevenueShare } from '../state/actor-options.ts';
import { FULL_SCORE, payFactor, type ReportCard } from '../state/relays/report-cards.ts';
import type { RelayRules } from './relay-rules.ts';

/** In basis points. */
const DAO_SHARE = 450n;
const PROPOSER_SHARE = 1_400n;
const OWNER_SHARE = 250n;
const WHOLE = 10_000n;

/** Claims and fines can take a stake below the minimum. The actor is unstaked below the minimum divided by this. */
export const UNSTAKE_DIVISOR = 10n;

/** The split of a paid claim. The shares add up to its amount. */
export interface Shares {
  readonly dao: bigint;
  readonly proposer: bigint;
  /** The share of the service's owner. */
  readonly owner: bigint;
  readonly servicer: bigint;
}

/**
 * The most uPOKT that one servicer can claim for one session. All services and servicers share a quarter of the stake.
 * That covers every claim, because when a session starts only the previous session's claims are still to come.
 */
export function claimCap(stake: bigint, services: number, servicers: number): bigint {
  return stake / (4n * BigInt(services) * BigInt(servicers));
}

/**
 * The value of compute units in uPOKT.
 * @param target the service's difficulty target; with the base target every relay counts
 */
export function priceOfUnits(
  units: bigint,
  { multiplier, granularity }: Pick<RelayRules, 'multiplier' | 'granularity'>,
  target = BASE_TARGET,
): bigint {
  return claimedAmount(units, target, { multiplier, granularity });
}

export function splitPayment(amount: bigint): Shares {
  const dao = (amount * DAO_SHARE) / WHOLE;
  const proposer = (amount * PROPOSER_SHARE) / WHOLE;
  const owner = (amount * OWNER_SHARE) / WHOLE;
  return { dao, proposer, owner, servicer: amount - dao - proposer - owner };
}

/** The fine in uPOKT for a missing proof. */
export function missingProofFine(
  amount: bigint,
  { proofThreshold, missingProofPenalty }: Pick<RelayRules, 'proofThreshold' | 'missingProofPenalty'>,
): bigint {
  return (min(amount, proofThreshold) * missingProofPenalty) / proofThreshold;
}

/**
 * Divides a servicer's share of a claim. The report card applies first, then the revenue shares.
 * @returns the recipients, with the output address last. What they do not receive is burned.
 */
export function splitEarnings(
  earned: bigint,
  card: ReportCard | undefined,
  shares: readonly RevenueShare[],
  output: Uint8Array,
): { address: Uint8Array; amount: bigint }[] {
  const kept = (earned * payFactor(card)) / FULL_SCORE;
  const shared = shares.map(({ address, basisPoints }) => ({ address, amount: (kept * BigInt(basisPoints)) / WHOLE }));
  return [...shared, { address: output, amount: shared.reduce((left, { amount }) => left - amount, kept) }];
}
