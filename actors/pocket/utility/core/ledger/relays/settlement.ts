import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { computeDraw, needsProof } from '#chain/relays/claim-draw.ts';
import { reprice } from '#chain/relays/difficulty.ts';
import { missingProofFine, splitEarnings, splitPayment, UNSTAKE_DIVISOR } from '#chain/relays/payment.ts';
import { ACTOR_APP, ACTOR_FISHERMAN, ACTOR_SERVICER, type Actor, NO_HEIGHT, termAt } from '#chain/state/actor.ts';
import { POOL_APP_STAKE, POOL_DAO, POOL_PROPOSER_REWARD } from '#chain/state/pools.ts';
import type { Claim } from '#chain/state/relays/claim.ts';
import type { Report } from '#chain/state/relays/report.ts';
import { needsReportProof, reportPay } from '#chain/transactions/report-proof.ts';
import { invariant } from '#runtime/errors.ts';
import { actorsOfType, type BlockState } from '../block-state.ts';
import { takeDue } from '../overlays/record-overlay.ts';
import { stakingRules } from '../rules.ts';
import { beginUnstaking } from '../staking.ts';
import { addReport, currentCards } from './cards.ts';
import type { RelayOverlay } from './relay-overlay.ts';

const [APP_STAKES, DAO, REWARDS] = [toHex(POOL_APP_STAKE), toHex(POOL_DAO), toHex(POOL_PROPOSER_REWARD)];

/** Deducts a claim's amount from the application's stake. It stays in the stake pool until the claim is settled. */
export function reserve(state: BlockState, { application, amount }: Claim): void {
  lowerStake(state, partyOf(state, ACTOR_APP, application), amount);
}

/** At the end of a block, settles due reports and claims. Reports go first, so they affect these claims. */
export function settleDue(state: BlockState, relays: RelayOverlay): void {
  for (const report of takeDue(relays.reports, state.height)) settleReport(state, relays, report);
  for (const claim of takeDue(relays.claims, state.height)) settleClaim(state, relays, claim);
  relays.dropSettled(state.height);
}

function settleReport(state: BlockState, relays: RelayOverlay, report: Report): void {
  const session = relays.session(report.sessionHeight)!;
  const rules = relays.rulesOf(session);
  const fisherman = partyOf(state, ACTOR_FISHERMAN, report.fisherman);
  const isNeeded = needsReportProof(report, session.proofSeed, rules);
  if (!acceptOrFine(state, fisherman, { isNeeded, ...report }, missingProofFine(reportPay(report), rules))) return;
  const pay = min(reportPay(report), state.pools.get(DAO));
  state.pools.add(DAO, -pay);
  const source = { counterparty: toHex(report.fisherman), detail: report.service };
  state.accounts.add(toHex(fisherman.output), pay, { reason: 'report_pay', ...source });
  addReport(state, relays, report);
}

function settleClaim(state: BlockState, relays: RelayOverlay, claim: Claim): void {
  const session = relays.session(claim.sessionHeight)!;
  const rules = relays.rulesOf(session);
  const servicer = partyOf(state, ACTOR_SERVICER, claim.servicer);
  const isNeeded = needsProof(claim.amount, computeDraw(claim, session.proofSeed), rules);
  if (acceptOrFine(state, servicer, { isNeeded, ...claim }, missingProofFine(claim.amount, rules)))
    payClaim(state, relays, claim, servicer);
  else refundClaim(state, claim);
}

/** Burns the fine if a required proof is missing. Returns true if the claim or report is accepted. */
function acceptOrFine(
  state: BlockState,
  actor: Actor,
  { isNeeded, proved }: { isNeeded: boolean; proved: boolean },
  fine: bigint,
): boolean {
  // What is not proved is accepted only if its author could have paid the fine for a false one.
  if (!isNeeded) return actor.stakedAmount >= fine;
  if (proved) return true;
  const burned = min(fine, actor.stakedAmount);
  state.pools.add(stakingRules(state.rules, actor.type).pool, -burned);
  state.accounts.recordSlash(toHex(actor.address), burned, 'missing_proof');
  lowerStake(state, actor, burned);
  return false;
}

function payClaim(state: BlockState, relays: RelayOverlay, claim: Claim, servicer: Actor): void {
  const { dao, proposer, owner, servicer: earned } = splitPayment(claim.amount);
  const service = relays.service(claim.service);
  const source = { counterparty: toHex(claim.servicer), detail: claim.service };
  state.pools.add(APP_STAKES, -claim.amount);
  state.pools.add(DAO, dao);
  state.pools.add(REWARDS, proposer);
  if (service.owner === null) state.pools.add(DAO, owner);
  else state.accounts.add(toHex(service.owner), owner, { reason: 'owner_pay', ...source });
  const card = currentCards(state, relays, claim.servicer)?.cards.find((one) => one.service === claim.service);
  // This block's writes do not affect past sessions.
  const before = actorsOfType(state, ACTOR_SERVICER).before(toHex(claim.servicer))!;
  const { revenueShares = [] } = termAt(before, claim.sessionHeight);
  for (const { address, amount } of splitEarnings(earned, card, revenueShares, servicer.output)) {
    state.accounts.add(toHex(address), amount, { reason: 'relay_pay', ...source });
  }
  if (hasRule(state.rules.version, 'relayMining')) {
    const paid = min(service.paid + countedAmount(state, relays, claim), MAX_AMOUNT);
    relays.services.put({ ...service, paid }, relays.serviceKey(service.id));
  }
}

/** A payment's addition to its service's traffic, which the next session start divides by the current price. */
function countedAmount({ rules }: BlockState, relays: RelayOverlay, { amount, service, sessionHeight }: Claim): bigint {
  if (!hasRule(rules.version, 'sessionPricedDifficulty')) return amount;
  const [own, current] = [relays.session(sessionHeight)!, relays.sessions.at(-1)!];
  return reprice(amount, relays.priceOf(service, own), relays.priceOf(service, current));
}

function refundClaim(state: BlockState, { application, amount }: Claim): void {
  const actor = partyOf(state, ACTOR_APP, application);
  actorsOfType(state, ACTOR_APP).put({ ...actor, stakedAmount: actor.stakedAmount + amount });
}

function lowerStake(state: BlockState, actor: Actor, amount: bigint): void {
  const lowered = { ...actor, stakedAmount: actor.stakedAmount - amount };
  actorsOfType(state, actor.type).put(lowered);
  const isTooLow = lowered.stakedAmount * UNSTAKE_DIVISOR < stakingRules(state.rules, actor.type).minimumStake;
  if (isTooLow && actor.unstakingHeight === NO_HEIGHT) beginUnstaking(state, lowered);
}

function partyOf(state: BlockState, type: number, address: Uint8Array): Actor {
  const actor = actorsOfType(state, type).get(toHex(address));
  invariant(actor, 'a stake is paid out only after its last claim or report is settled');
  return actor;
}
