import { hasRule, LATEST_VERSION, type ProtocolRule } from '#chain/governance/versions.ts';

/** The protocol versions of a simulated chain. */
export interface Protocol {
  readonly version: number;
  /** The blocks below `height` have the earlier version `from`, which is at least 2. */
  readonly upgrade?: { readonly from: number; readonly height: bigint } | undefined;
  /** `validator_epoch_blocks`. */
  readonly epochBlocks: bigint;
}

/** Epochs are as short as they can be, so that every test crosses some. */
export const DEFAULT_PROTOCOL: Protocol = { version: LATEST_VERSION, epochBlocks: 4n };

export function hasRuleAt({ version, upgrade }: Protocol, height: bigint, rule: ProtocolRule): boolean {
  return hasRule(upgrade && height < upgrade.height ? upgrade.from : version, rule);
}
