import type { RoleStart } from '#actors/pocket/relay/chain/role-config.ts';

/** The miner's configuration: the keys of the `servicer` section that concern claims. */
export interface MinerStart extends RoleStart {
  readonly node_url: string | readonly string[];
  readonly password_file: string;
  readonly claim_below_fee: boolean;
  /** Empty if the logs are not shared. */
  readonly valkey_url?: string;
  /** Directory of the logs. */
  readonly logs: string;
}
