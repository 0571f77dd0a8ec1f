import type { StateReply, StateRequest } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { amountsByAddress } from '#chain/state/account.ts';
import { DELEGATORS_PER_STEP } from '#chain/state/delegation/delegator.ts';
import { mergeStakeRecords, type StakeRecords, type StakeRequest } from '#chain/state/stake-records.ts';
import { relayView } from '../ledger/relays/relay-view.ts';
import type { LedgerRules } from '../ledger/rules.ts';
import { type StateView, validatorsByAddress } from '../ledger/state-view.ts';
import type { ReadPlan } from './plan-reads.ts';

/** Yields requests to persistence, and is resumed with each reply. All replies must be of one state. */
export type Reading<T> = Generator<StateRequest, T, StateReply>;

export const NO_KEYS: StateRequest = { accounts: new Uint8Array(), pools: [], replayKeys: new Uint8Array() };

/**
 * Reads a plan and these keys with one request. Only IBC's references and further pages of delegators take more.
 * @returns the first reply, and the view from all replies
 */
export function* readState(
  { ibcReader, ...plan }: ReadPlan,
  { accounts, replayKeys }: Pick<StateRequest, 'accounts' | 'replayKeys'>,
  rules: LedgerRules,
): Reading<{ reply: StateReply; view: StateView }> {
  const references = ibcReader?.read();
  let step = references?.next();
  const stakes = plan.stakes && { ...plan.stakes, delegators: plan.stakes.delegators.slice(0, DELEGATORS_PER_STEP) };
  const reply = yield { ...plan, accounts, replayKeys, stakes, ibc: step?.done ? undefined : step?.value };
  if (step?.done === false) step = references!.next(reply.ibc!);
  while (step?.done === false) step = references!.next((yield { ...NO_KEYS, ibc: step.value }).ibc!);
  const { actors = [], voters = [], epoch } = reply.validators ?? {};
  const view: StateView = {
    pools: amountsByAddress(reply.pools),
    validators: validatorsByAddress(actors),
    voters: voters.map(toHex).sort(),
    epoch,
    stakes: plan.stakes && (yield* readLaterPages(plan.stakes, reply.stakes!)),
    relays: plan.relays ? relayView(plan.relays, reply.relays!, rules) : null,
    groups: plan.groups && { request: plan.groups, found: reply.groups! },
    ibc: step?.done ? step.value : undefined,
    checkpoints: reply.checkpoints,
  };
  return { reply, view };
}

/** A block can name 10,000 delegators, which would hold up persistence if they came in one reply. */
function* readLaterPages({ delegators: all }: StakeRequest, first: StakeRecords): Reading<StakeRecords> {
  const pages = [first];
  for (let from = DELEGATORS_PER_STEP; from < all.length; from += DELEGATORS_PER_STEP) {
    const delegators = all.slice(from, from + DELEGATORS_PER_STEP);
    pages.push((yield { ...NO_KEYS, stakes: { validators: [], delegators, referenda: [], block: null } }).stakes!);
  }
  return pages.length === 1 ? first : mergeStakeRecords(pages);
}
