import { allowListInForce } from '../../../actors/pocket/chain/consensus/voting-rules.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { Genesis } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { isActive } from '../../../actors/pocket/chain/state/actor.ts';
import {
  describeTakeover,
  isAnyOwnedByReferenda,
  type StakeHolding,
  sumStakes,
  takeoverCost,
} from '../../client/takeover.ts';
import { usageError } from '../../terminal/terminal.ts';

const LIST_DOES_NOT_BIND =
  'referenda own parameters of this network, and an allow list does not limit who votes in them: excluded validators and any delegator can';

/** Says what control of a new network costs, and warns if its referenda are unsafe or cannot pass. */
export function describeControl(
  { params, validators, delegatedTokens }: Genesis,
  format?: (pokt: string) => string,
): string[] {
  const delegated = new Map(delegatedTokens.map(({ address, weight }) => [toHex(address), weight]));
  const holdings = validators.map(
    (one): StakeHolding => ({
      stake: one.stakedAmount + (delegated.get(toHex(one.address)) ?? 0n),
      isActive: isActive(one),
    }),
  );
  const cost = takeoverCost(params, sumStakes(holdings));
  const lines = describeTakeover(cost, format);
  if (cost === null || !isAnyOwnedByReferenda(params)) return lines;
  if (allowListInForce(params) !== '') lines.push(`warning: ${LIST_DOES_NOT_BIND}.`);
  const { active, all } = sumStakes(holdings);
  const quorum = BigInt(params.get('referendum_quorum')!);
  if (100n * active < quorum * all) {
    lines.push(
      `warning: the active validators have ${(100n * active) / all}% of all stake, and a referendum needs ${quorum}%. The paused ones count until they are paid out. If they will not vote, name another --owner.`,
    );
  }
  return lines;
}

/** For an export that is meant to keep validators out. @throws USAGE if they could take the new chain by a referendum */
export function refuseInheritedReferenda({ params }: Genesis): void {
  if (allowListInForce(params) === '' || !isAnyOwnedByReferenda(params)) return;
  throw usageError(`${LIST_DOES_NOT_BIND}. Pass --owner with a group or a key, or --owner keep to accept that`);
}
