import type { DevnetPlan } from '#config/devnet.ts';
import { CodedError } from '#runtime/errors.ts';
import type { NodePorts } from '../ports.ts';

/** Two weeks at the default block interval. A client is trusted for half of the unstaking time. */
const UNSTAKING_BLOCKS = '2419200';

/** What a network needs as one of the two of `localnet --ibc`. */
export interface IbcSide {
  /** The name of one funded account's key, for examples. */
  readonly user: string;
  /** The relayer's address. */
  readonly relayer: string;
  /** The other network's ports. */
  readonly reservedPorts: readonly NodePorts[];
}

/** Turns IBC on from genesis, funds the relayer, and lets the owner recover clients. @throws LOCALNET_GENESIS */
export function withIbc(plan: DevnetPlan, { relayer }: IbcSide): DevnetPlan {
  if (plan.owner === undefined) throw new CodedError('LOCALNET_GENESIS', 'IBC needs protocol version 2 or later.');
  const { features = [], params, ...entries } = plan.entries ?? {};
  return {
    ...plan,
    funded: [...plan.funded, relayer],
    entries: {
      ...entries,
      // The genesis parser reports a value that is not a list.
      features: Array.isArray(features) ? [...new Set([...features, 'ibc'])] : features,
      params: {
        validator_unstaking_blocks: UNSTAKING_BLOCKS,
        ibc_recovery_address: plan.owner,
        ...(params as object | undefined),
      },
    },
  };
}
