/** The miner's configuration: the keys of the `servicer` section that concern claims. */
export interface MinerStart {
  /** True if the miner runs inside a node, which keeps running if the miner cannot start. */
  readonly isBesideNode: boolean;
  readonly node_url: string | readonly string[];
  readonly password_file: string;
  readonly claim_below_fee: boolean;
  /** Empty if the logs are not shared. */
  readonly valkey_url?: string;
  /** The file that contains the node's URL. Used if `node_url` is empty. */
  readonly nodeAddressFile: string;
  /** Directory of the keys. */
  readonly keys: string;
  /** Directory of the logs. */
  readonly logs: string;
}
