/** Sets a parameter. Its owner signs. */
export interface MessageChangeParameter {
  type: 'utility.MessageChangeParameter';
  name: string;
  value: string;
  /** 20 bytes. In the messages below it is `acl_owner`. */
  signer: Uint8Array;
}

/** Sets every owner, `acl_owner` included. */
export interface MessageOwners {
  type: 'utility.MessageOwners';
  /** 20 bytes. */
  owner: Uint8Array;
  signer: Uint8Array;
}

/** Schedules a protocol version, replacing any pending upgrade. */
export interface MessageUpgrade {
  type: 'utility.MessageUpgrade';
  version: number;
  /** A future session start; 0 cancels the pending upgrade. */
  height: bigint;
  signer: Uint8Array;
}

/** Schedules a feature to turn on or off, replacing any pending switch of it. */
export interface MessageFeature {
  type: 'utility.MessageFeature';
  name: string;
  enabled: boolean;
  /** A future session start; 0 cancels the pending switch. */
  height: bigint;
  signer: Uint8Array;
}

/** Transfers or burns funds of the DAO pool. */
export interface MessageDaoTreasury {
  type: 'utility.MessageDaoTreasury';
  action: 'send' | 'burn';
  /** 20 bytes; empty for a burn. */
  to: Uint8Array;
  /** uPOKT, at least 1. */
  amount: bigint;
  signer: Uint8Array;
}

/** Sets or removes the rate limit of a token on an IBC channel. */
export interface MessageRateLimit {
  type: 'utility.MessageRateLimit';
  /** The ID of the channel on this chain. */
  channel: string;
  /** `upokt`, or the name of a voucher. */
  denom: string;
  /** The largest net flow in a window. Null for no limit in that direction. */
  maxInflow: bigint | null;
  maxOutflow: bigint | null;
  /** 0, with neither maximum, removes the limit. */
  windowMs: bigint;
  signer: Uint8Array;
}

export type GovernanceMessage =
  | MessageChangeParameter
  | MessageOwners
  | MessageUpgrade
  | MessageFeature
  | MessageDaoTreasury
  | MessageRateLimit;
