import { getValidatorStake } from '#api/routes/holders/explorer.ts';
import { tokenName } from '#api/text/amounts.ts';
import { VOTE_WEIGHT } from '#chain/consensus/voting-rules.ts';
import { divideUp, max } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { ownerParamsIn } from '#chain/state/params.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';

/** What it costs an outsider to control a network. An allow list does not raise it, because anyone can delegate. */

const UPOKT_PER_POKT = 1_000_000n;

/** A validator's own and delegated uPOKT. */
export interface StakeHolding {
  readonly stake: bigint;
  readonly isActive: boolean;
}

interface StakeSums {
  readonly active: bigint;
  readonly all: bigint;
}

/** New stake in whole POKT, rounded up, base 10. Null if no amount is enough. `status --json` prints it. */
export interface TakeoverCost {
  readonly third_of_votes_pokt: string | null;
  readonly unopposed_referendum_pokt: string | null;
  readonly opposed_referendum_pokt: string | null;
}

export function sumStakes(holdings: readonly StakeHolding[]): StakeSums {
  const sum = (some: readonly StakeHolding[]): bigint => some.reduce((total, { stake }) => total + stake, 0n);
  return { active: sum(holdings.filter(({ isActive }) => isActive)), all: sum(holdings) };
}

export function isAnyOwnedByReferenda(params: Params): boolean {
  return ownerParamsIn(params).some((name) => params.get(name) === toHex(REFERENDUM_ADDRESS));
}

/** Null before protocol version 5. */
export function takeoverCost(params: Params, { active, all }: StakeSums): TakeoverCost | null {
  if (!params.has('referendum_quorum')) return null;
  const [quorum, threshold] = [BigInt(params.get('referendum_quorum')!), BigInt(params.get('referendum_threshold')!)];
  const unopposed = quorum < 100n ? divideUp(quorum * all, 100n - quorum) : null;
  const opposed =
    unopposed !== null && threshold < 100n ? max(unopposed, (threshold * all) / (100n - threshold) + 1n) : null;
  const inPokt = (upokt: bigint | null) => (upokt === null ? null : String(divideUp(upokt, UPOKT_PER_POKT)));
  return {
    third_of_votes_pokt: inPokt(params.get(VOTE_WEIGHT) === 'stake' ? divideUp(active, 2n) : null),
    unopposed_referendum_pokt: inPokt(unopposed),
    opposed_referendum_pokt: inPokt(opposed),
  };
}

export async function readTakeoverCost(client: NodeClient): Promise<TakeoverCost | null> {
  const [params, sums] = await Promise.all([client.params(), client.call(getValidatorStake)]);
  return takeoverCost(params, { active: BigInt(sums.active), all: BigInt(sums.total) });
}

export function describeTakeover(cost: TakeoverCost | null): string[] {
  if (cost === null) return [];
  const format = (pokt: string): string => BigInt(pokt).toLocaleString('en-US');
  const { third_of_votes_pokt: third, unopposed_referendum_pokt: unopposed, opposed_referendum_pokt: opposed } = cost;
  const against = opposed === null ? '' : `, and ${format(opposed)} ${tokenName()} even if all others vote no`;
  return [
    ...(third === null ? [] : [`${format(third)} ${tokenName()} of new stake buy a third of the votes`]),
    ...(unopposed === null
      ? []
      : [`${format(unopposed)} ${tokenName()} of new stake pass a referendum alone${against}`]),
  ];
}
