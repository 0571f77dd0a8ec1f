import { minAmount } from '../../../chain/encoding/amounts.ts';
import { toHex } from '../../../chain/encoding/hex.ts';
import { computeDraw, needsProof } from '../../../chain/relays/claim-draw.ts';
import { missingProofFine, splitPayment } from '../../../chain/relays/payment.ts';
import { ACTOR_APP, ACTOR_SERVICER, type Actor, NO_HEIGHT } from '../../../chain/state/actor.ts';
import type { Claim } from '../../../chain/state/claim.ts';
import { POOL_APP_STAKE, POOL_DAO, POOL_PROPOSER_REWARD, POOL_SERVICER_STAKE } from '../../../chain/state/pools.ts';
import { actorsOfType, type BlockState } from '../block-state.ts';
import { stakingRules } from '../rules.ts';
import { beginUnstaking } from '../staking.ts';
import type { RelayOverlay } from './relay-overlay.ts';

const [APP_STAKES, SERVICER_STAKES] = [toHex(POOL_APP_STAKE), toHex(POOL_SERVICER_STAKE)];
const [DAO, REWARDS] = [toHex(POOL_DAO), toHex(POOL_PROPOSER_REWARD)];

/** Claims and fines can take a stake below the minimum. The actor is unstaked below the minimum divided by this. */
const LEAST_PART = 10n;

/** Deducts a claim's amount from the application's stake. It stays in the stake pool until the claim is settled. */
export function reserve(state: BlockState, { application, amount }: Claim): void {
  lowerStake(state, partyOf(state, ACTOR_APP, application), amount);
}

/** At the end of a block, pays the proposer its share of the reward pool. */
export function rewardProposer(state: BlockState, book: RelayOverlay, proposer: string): void {
  const reward = state.pools.get(REWARDS) / book.sessions.at(-1)!.blocks;
  state.pools.add(REWARDS, -reward);
  state.accounts.add(proposer, reward);
}

/** At the end of a block, settles the claims that are due. */
export function settleClaims(state: BlockState, book: RelayOverlay): void {
  for (const claim of book.takeDue(state.height)) settle(state, book, claim);
  book.dropSettled(state.height);
}

function settle(state: BlockState, book: RelayOverlay, claim: Claim): void {
  const session = book.session(claim.sessionHeight)!;
  const rules = book.rulesOf(session);
  const isNeeded = needsProof(claim.amount, computeDraw(claim, session.proofSeed), rules);
  const servicer = partyOf(state, ACTOR_SERVICER, claim.servicer);
  const fine = missingProofFine(claim.amount, rules);
  if (isNeeded && !claim.proved) {
    giveBack(state, claim);
    const burned = minAmount(fine, servicer.stakedAmount);
    state.pools.add(SERVICER_STAKES, -burned);
    lowerStake(state, servicer, burned);
  } else if (!isNeeded && servicer.stakedAmount < fine) {
    // An unproved claim is paid only if the servicer could have paid the fine for a false one.
    giveBack(state, claim);
  } else {
    const { dao, proposer, owner, servicer: earned } = splitPayment(claim.amount);
    state.pools.add(APP_STAKES, -claim.amount);
    // Services have no owners, so the DAO gets that share.
    state.pools.add(DAO, dao + owner);
    state.pools.add(REWARDS, proposer);
    state.accounts.add(toHex(servicer.output), earned);
  }
}

function giveBack(state: BlockState, { application, amount }: Claim): void {
  const actor = partyOf(state, ACTOR_APP, application);
  actorsOfType(state, ACTOR_APP).put({ ...actor, stakedAmount: actor.stakedAmount + amount });
}

function lowerStake(state: BlockState, actor: Actor, amount: bigint): void {
  const lowered = { ...actor, stakedAmount: actor.stakedAmount - amount };
  actorsOfType(state, actor.type).put(lowered);
  const isTooLow = lowered.stakedAmount * LEAST_PART < stakingRules(state.rules, actor.type).minimumStake;
  if (isTooLow && actor.unstakingHeight === NO_HEIGHT) beginUnstaking(state, lowered);
}

/** The actor always exists, because a stake is paid out only after the last claim is settled. */
function partyOf(state: BlockState, type: number, address: Uint8Array): Actor {
  return actorsOfType(state, type).get(toHex(address))!;
}
