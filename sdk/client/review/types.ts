import type { Actor, Delegation, DryRun, Referendum } from '../queries/types.ts';

/** Also the code of the error with which a command refuses it. */
export type HazardCode =
  | 'ADDRESS_UNSPENDABLE'
  | 'ADDRESS_UNKNOWN'
  | 'ADDRESS_OF_VALIDATOR'
  | 'OUTPUT_NOT_OWN'
  | 'VALIDATOR_BY_NAME'
  | 'VALIDATOR_UNPROFITABLE'
  | 'VALIDATOR_COULD_HALT'
  | 'DELEGATOR_STRANDED'
  | 'VOTE_WITHOUT_STAKE'
  | 'OWNER_CHANGE'
  | 'PARAM_RISK'
  | 'IBC_TRUST_BROKEN'
  | 'ACTIVATION_UNSUPPORTED'
  | 'REFERENDUM_CONFLICT'
  | 'REFERENDUM_NOT_EXECUTABLE'
  | 'TX_REFUSED';

/** A harm that a message would do, although the ledger may accept it. */
export interface Hazard {
  readonly code: HazardCode;
  /** It begins in lower case, and has no final full stop. As in the ledger's errors, it has uPOKT and hex addresses. */
  readonly problem: string;
  /** What to do instead, without a final full stop. */
  readonly remedy: string;
  /** If `problem` says "the address": that address, as it was typed or else in hex. */
  readonly address?: string;
  /**
   * What tells it from other hazards with its code, such as a parameter and its value. Default: `address`. A hazard with
   * neither is about the transaction as a whole.
   */
  readonly subject?: string;
}

/** What only the signer knows. */
export interface SignerKnowledge {
  /** Addresses as a person wrote them, in hex or Bech32. A message does not show whether they had a checksum. */
  readonly typedAddresses?: readonly string[] | undefined;
  /** The hex addresses of the signer's other accounts. */
  readonly ownAddresses?: readonly string[] | undefined;
  /** The hex addresses of validators that were chosen by the name in their profile. */
  readonly namedValidators?: readonly string[] | undefined;
  /** The hex addresses of validator keys whose node is known to be in sync. */
  readonly runningValidators?: readonly string[] | undefined;
}

/** The parts of the chain's state that the messages touch. Addresses are in hex. */
export interface ReviewedChain {
  readonly token: string;
  readonly params: ReadonlyMap<string, string>;
  /** Those of the named addresses that have a balance or a history. */
  readonly usedAddresses: ReadonlySet<string>;
  /** Those of the named addresses that are groups. */
  readonly groups: ReadonlySet<string>;
  /** The named actors, and every validator if a message changes the voting powers. */
  readonly actors: readonly Actor[];
  /** The signer's. */
  readonly delegations: readonly Delegation[];
  /** The referenda that are open or executed, if a message executes one. */
  readonly referenda: readonly Referendum[];
  /** Present if a message is one of governance. */
  readonly governance?: ReviewedGovernance;
}

export interface ReviewedGovernance {
  readonly height: bigint;
  /** The time between blocks under load. */
  readonly blockIntervalMs: number;
  /** The highest protocol version that the node has. */
  readonly supportedVersion: number;
  readonly hasOpenChannel: boolean;
}

/** A hazard that needs a missing part is not found. On an offline machine, only the signer's knowledge is present. */
export interface ReviewState extends SignerKnowledge {
  readonly chain?: ReviewedChain;
  /** The dry run of a single message. Null if the node could not give one. */
  readonly forecast?: DryRun | null;
  /** The signer's uPOKT once all messages have run. Default: that of the forecast. */
  readonly balanceAfter?: bigint;
}
