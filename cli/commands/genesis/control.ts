import { allowListInForce } from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { isActive } from '#chain/state/actor.ts';
import { describeTakeover, isAnyOwnedByReferenda, sumStakes, takeoverCost } from '../../client/takeover.ts';
import { usageError } from '../../terminal/terminal.ts';
import type { Risk } from './review/hazard.ts';

function stakesOf({ validators, delegatedTokens }: Genesis): ReturnType<typeof sumStakes> {
  const delegated = new Map(delegatedTokens.map(({ address, weight }) => [toHex(address), weight]));
  return sumStakes(
    validators.map((one) => ({
      stake: one.stakedAmount + (delegated.get(toHex(one.address)) ?? 0n),
      isActive: isActive(one),
    })),
  );
}

/** Says what control of a new network costs. */
export function describeControl(genesis: Genesis): string[] {
  return describeTakeover(takeoverCost(genesis.params, stakesOf(genesis)));
}

export function allowListRisk({ params }: Genesis): Risk {
  return [
    allowListInForce(params) !== '' && isAnyOwnedByReferenda(params),
    'referenda-beside-allow-list',
    'referenda own parameters of this network, and an allow list does not limit who votes in them: excluded validators and any delegator can',
    'Make a group or a key the owner',
  ];
}

export function quorumRisk(genesis: Genesis): Risk {
  const { active, all } = stakesOf(genesis);
  const quorum = BigInt(genesis.params.get('referendum_quorum') ?? 0);
  return [
    isAnyOwnedByReferenda(genesis.params) && 100n * active < quorum * all,
    `no-quorum:${(100n * active) / all}-percent-active`,
    `the active validators have ${(100n * active) / all}% of all stake, and a referendum needs ${quorum}%. The paused ones count until they are paid out`,
    'If they will not vote, name another --owner',
  ];
}

/** For an export that keeps validators out. @throws USAGE if they could take the new chain by a referendum */
export function refuseInheritedReferenda(genesis: Genesis): void {
  const [applies, , problem] = allowListRisk(genesis);
  if (applies) throw usageError(`${problem}. Pass --owner with a group or a key, or --owner keep to accept that`);
}
