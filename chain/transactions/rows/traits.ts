import type { ProtocolRule } from '../../governance/versions.ts';
import type { ClaimId } from '../../state/relays/claim.ts';
import type { ReportId } from '../../state/relays/report.ts';

/** The rows define the union `Message`, so they cannot name it. */
export interface AnyMessage {
  readonly type: string;
}

export type MessageKind =
  | 'send'
  | 'staking'
  /** Sets who may relay, at what price, or who is paid for it. */
  | 'relayTerms'
  /** Bound to a window of a session. It has no memo, and pays for neither its size nor the state's growth. */
  | 'submission'
  /** Succeeds only for an owner. */
  | 'governance'
  /** Of stake, to a validator. */
  | 'delegation'
  | 'referendum'
  | 'batch'
  | 'ibc'
  | 'groupPolicy'
  /** Carries a message whose signer is a group. */
  | 'member'
  /** Has no signer and no fee. */
  | 'evidence';

/** The rule of a protocol version. `what` names the message or field in the error. */
export interface RuleRequirement {
  readonly rule: ProtocolRule;
  readonly what: string;
}

/** What a network must have for a message type to be valid. */
export type Requirement = RuleRequirement | 'relays' | 'ibc' | 'nothing';

/** A staked actor that a message refers to. */
interface ActorRef {
  readonly type: number;
  readonly address: Uint8Array;
}

/**
 * The state that is loaded for a message before its block runs. The signer's account, the pools, the parameters and the
 * validators always are. IBC's keys depend on the state, so the ledger follows them itself.
 */
export interface Reads {
  accounts: Uint8Array[];
  actors: ActorRef[];
  services: string[];
  claims: ClaimId[];
  reports: ReportId[];
  groups: Uint8Array[];
  /** As `proposalKey` gives them. */
  proposals: Uint8Array[];
  /** By validator, each with its profile. */
  bonds: Uint8Array[];
  /** Each with the bonds of its positions. */
  delegators: Uint8Array[];
  /** As `referendumKey` gives them. */
  referenda: Uint8Array[];
}

/** What a message that succeeds does to the voting powers. Addresses are those of validators. */
export type PowerChange =
  /** `stake`: it joins. `raise`: it is already staked. In both cases `amount` is its own stake afterwards. */
  | { readonly kind: 'stake' | 'raise'; readonly validator: Uint8Array; readonly amount: bigint }
  | { readonly kind: 'leave' | 'resume'; readonly validator: Uint8Array }
  /** Of the signer's delegated tokens. At most `amount` leaves `from`, and at most that arrives at `to`. */
  | {
      readonly kind: 'delegation';
      readonly from: Uint8Array | null;
      readonly to: Uint8Array | null;
      readonly amount: bigint | 'all';
    }
  /** Who may vote, or what a vote weighs. */
  | { readonly kind: 'rules' };

/**
 * The most state that a message pays for: one account, a validator's profile and bond, one position of a delegator, or
 * a few fixed entries and `perByte` for each of its own bytes. `none`: it adds nothing, or is exempt.
 */
export type Growth = 'none' | 'account' | 'profile' | 'position' | { readonly perByte: number };

/**
 * What the node and its clients need to know about a message type, apart from its effect. A trait describes the message
 * itself, without those that it carries, unless it says otherwise. The ledger simulator's `rows.test.ts` compares the
 * traits with what the ledger does.
 */
export interface MessageTraits<M, J> {
  readonly kind: MessageKind;
  readonly requires: Requirement;
  /** The rules that its optional fields need, for those that are set and came after the type. */
  fieldsRequire?(message: M): RuleRequirement[];
  /** The address that signs and pays. Null for evidence. */
  signer(message: M): Uint8Array | null;
  /** It includes the reads of the messages that it may execute. */
  reads(message: M): Partial<Reads>;
  /** The parameter that holds its fee. Null if it is free. */
  fee(message: M): string | null;
  /**
   * Its work on its worst state, in transfers, without the messages that it carries. It is the policy of mempools and
   * proposers, and never decides validity. `bench state --only messages` compares it with the CPU time.
   */
  weight(message: M): number;
  /** A message that omits one bypasses the quorum check, and the client's review. */
  powerChanges(message: M): PowerChange[];
  /** The client's default maximum fee and the mempool's forecast follow from it. */
  readonly growth: Growth;
  /** True if it can shrink the state. The rest of its batch may use that room without paying. */
  readonly canFreeState: boolean;
  /**
   * True if its fee, its growth and `spends` are all that it needs from its signer, so that it cannot depend on a pending
   * transfer. Gossip may then admit it before earlier transfers. False is always safe, and right for a rare message.
   */
  readonly isSelfFunded: boolean;
  /** The amount in its event, in uPOKT unless it moves a voucher. */
  amount?(message: M): bigint;
  /** The uPOKT that it takes from its signer, as far as its bytes tell. The mempool reserves them. */
  spends?(message: M): bigint;
  /** The messages inside it. */
  carries?(message: M): readonly AnyMessage[];
  /** True if it may execute those. */
  readonly runsCarried?: boolean;
  /** True if a group can propose it in a full state. It must be small, and add nothing to the state itself. */
  readonly isVoteOrExit?: boolean;
  /** True if its receipt can list IDs, such as that of a new proposal. The API reads them only for these types. */
  readonly hasReceiptIds?: boolean;
  /** The addresses that it pays, now or later. None may be a pool. */
  payees?(message: M): Uint8Array[];
  /** The second address that its transaction is indexed by, beside the signer. */
  recipient?(message: M): Uint8Array;
  /** Its form in the API: V1's field names, or our own for a type that V1 lacks. */
  json(message: M): J;
}

/** One message type in the table of `message-codecs.ts`. */
export interface MessageRow<M extends AnyMessage, J, K extends MessageKind = MessageKind> extends MessageTraits<M, J> {
  readonly kind: K;
  readonly type: M['type'];
  encode(message: M): Uint8Array;
  decode(bytes: Uint8Array): M;
  check(message: M): void;
}
