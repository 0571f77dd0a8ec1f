import type { ValueChange } from '#actors/pocket/persistence/protocol.ts';
import { withChanges } from '#chain/activation/activation.ts';
import { firstEpoch, nextDelegated, nextEpoch } from '#chain/consensus/epochs.ts';
import { activeValidators } from '#chain/consensus/validators.ts';
import { voteWeightInForce } from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { EPOCH_KEY, type Epoch, encodeEpoch } from '#chain/state/epoch.ts';
import { integerParam } from '#chain/state/param-value.ts';
import type { BlockState } from './block-state.ts';
import type { LedgerRules } from './rules.ts';
import type { StateView } from './state-view.ts';

/** The epoch that a block belongs to. The block of an upgrade to version 5 finds none, and is epoch 0. */
export function epochOfBlock({ epoch, validators }: StateView, rules: LedgerRules, height: bigint): Epoch | null {
  if (!hasRule(rules.version, 'epochs')) return null;
  if (epoch !== undefined) return epoch;
  const weight = voteWeightInForce(rules.params, rules.genesisVoteWeight);
  return firstEpoch(height, activeValidators(validators.values(), weight, rules.validatorLimit));
}

/** The last step of a block. It drops the delegated amounts of paid-out validators, and ends the epoch if it is due. */
export function epochChanges(state: BlockState): ValueChange[] {
  const { epoch, height, validators } = state;
  if (epoch === null) return [];
  const delegated = epoch.delegated.filter(({ address }) => validators.get(toHex(address)) !== undefined);
  const isLastBlock = height === epoch.lastHeight;
  if (!isLastBlock && delegated.length === epoch.delegated.length) return [];
  const kept = { ...epoch, delegated };
  return [{ tree: 'epoch', key: EPOCH_KEY, value: encodeEpoch(isLastBlock ? endEpoch(state, kept) : kept) }];
}

function endEpoch({ rules, changedParams, validators, stakes, relays }: BlockState, epoch: Epoch): Epoch {
  const actors = validators.list();
  const members = activeValidators(actors, 'stake', rules.validatorLimit, epoch.delegated);
  const setStake = members.reduce((sum, { power }) => sum + power, 0n);
  const tokens = actors.map(({ address }) => ({ address, weight: stakes.bond(address).tokens }));
  const delegated = nextDelegated(epoch.delegated, tokens, setStake);
  const weight = voteWeightInForce(withChanges(rules.params, changedParams), rules.genesisVoteWeight);
  const end = {
    seed: relays!.parentBeacon,
    validators: activeValidators(actors, weight, rules.validatorLimit, delegated),
    blocks: integerParam(rules.params, 'validator_epoch_blocks'),
  };
  return nextEpoch({ ...epoch, delegated }, end);
}
