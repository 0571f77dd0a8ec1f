import type { Message } from '#chain/transactions/messages.ts';

/**
 * The results of queries. They have the fields of the HTTP API in camel case. Amounts and heights are bigint, and
 * addresses, hashes and keys are lower-case hex.
 */

export type ActorType = 'application' | 'servicer' | 'fisherman' | 'validator' | 'gateway';

export interface Health {
  /** True if the node follows the chain and serves every route. */
  readonly ready: boolean;
  /** Why the node is degraded or not ready. */
  readonly reasons: readonly string[];
  /** -1 while the node's database is unavailable. */
  readonly height: bigint;
  /** How far ahead the last valid height of a transaction may be. A node of 2.0.0 omits it if that is 1,000 blocks. */
  readonly txWindowBlocks?: number | undefined;
  /** The time between blocks under load. A node of 2.0.0 omits it if that is 500 ms. */
  readonly blockIntervalMs?: number | undefined;
  /** From protocol version 4 on. */
  readonly stateSize?: StateSize | undefined;
}

/** The size of the state, its limit, and the uPOKT for each byte that a message adds. */
export interface StateSize {
  readonly bytes: number;
  readonly maxBytes: number;
  readonly bytePrice: bigint;
}

export interface Block {
  readonly height: bigint;
  readonly networkId: string;
  readonly blockHash: string;
  readonly parentHash: string;
  /** The state hash after the block. */
  readonly stateHash: string;
  readonly proposerAddr: string;
  /** RFC 3339. */
  readonly timestamp: string;
  /** Canonical bytes, hex. `decodeTransaction` reads them. */
  readonly transactions: readonly string[];
}

/** A transfer or treasury payment on this chain that has taken place. */
export interface Payment {
  /** An account, a group or the DAO pool. */
  readonly from: string;
  readonly to: string;
  readonly amount: bigint;
  /** `upokt`, or the name of an IBC voucher. */
  readonly denom: string;
}

/** Who a transaction has paid. */
export interface Paid {
  /** In order, also from a batch or an executed proposal or referendum. Empty if the transaction failed. */
  readonly payments: readonly Payment[];
  /** The accounts that its inner messages paid. */
  readonly payees: readonly string[];
}

export interface CommittedTransaction extends Paid {
  readonly hash: string;
  readonly height: bigint;
  /** The index in its block. */
  readonly index: number;
  /** The time of its block, in milliseconds since 1970. */
  readonly timestampMs: number;
  /** 0 on success. A failed transaction still pays its fee. */
  readonly resultCode: number;
  /** Empty on success. */
  readonly error: string;
  /** uPOKT. It is only the fixed part of `cost`. */
  readonly fee: bigint;
  /** Absent if the node did not record it. */
  readonly cost?: TransactionCost;
  /** Absent if the signer has set no limit. */
  readonly maxFee?: bigint;
  /** Present and true if it was signed as text. */
  readonly signsText?: boolean;
  /** Text from the signer, if any. */
  readonly memo?: string;
  readonly signerAddr: string;
  /** Empty if the message has no recipient. */
  readonly recipientAddr: string;
  /** The full protobuf name, such as `utility.MessageSend`. */
  readonly messageType: string;
  /** The fields that the API lists for this message type. */
  readonly message: {
    readonly amount?: bigint;
    readonly denom?: string;
    /** What a MessageVoucherSend moves. It has no `amount`. */
    readonly voucher?: { readonly denom: string; readonly amount: bigint };
    readonly [field: string]: unknown;
  };
  readonly nonce: string;
  /** The IBC IDs that it created, `channel-0/7` for the packet that it sent, or `proposal-3`, `referendum-3` and so on. */
  readonly created: readonly string[];
}

/** All uPOKT that a signer pays for a transaction, apart from the amounts, stakes and deposits that it moves. */
export interface TransactionCost {
  /** The sum of the other fields. */
  readonly total: bigint;
  readonly fee: bigint;
  /** The price of the bytes that it adds to the state. */
  readonly stateGrowth: bigint;
  /** `add_service_fee`, if the signer adds a service. */
  readonly serviceFee: bigint;
}

/** What a transaction would do as the first of the next block. */
export interface DryRun extends Paid, Pick<CommittedTransaction, 'resultCode' | 'error' | 'created'> {
  /** Of the state that it ran on. */
  readonly height: bigint;
  /** False if it could not enter a block. It would then cost nothing. */
  readonly accepted: boolean;
  readonly cost: TransactionCost;
  /** The signer's uPOKT. */
  readonly balanceBefore: bigint;
  /** After the cost, and after all that the message moves. */
  readonly balanceAfter: bigint;
  /** For a referendum's submission or execution: the result of its messages today. */
  readonly execution?: Pick<CommittedTransaction, 'resultCode' | 'error'>;
}

/** An account that M of N members control. */
export interface Group {
  readonly address: string;
  readonly members: readonly string[];
  /** The number of approvals that a proposal needs. */
  readonly threshold: number;
  /** How long a proposal must hold the threshold before it can be executed. */
  readonly delayBlocks: bigint;
  /** A proposal expires this many blocks, plus the delay, after it was made. */
  readonly votingBlocks: bigint;
  /** The ID of its latest proposal; 0 before the first. */
  readonly lastProposal: bigint;
}

/** An open proposal of a group. */
export interface Proposal {
  readonly group: string;
  readonly id: bigint;
  readonly proposer: string;
  /** Decoded from the bytes that an approval signs. Check it before you approve. */
  readonly message: Message;
  readonly approvals: readonly string[];
  /** The first height at which it can be executed. Null while the approvals are below the threshold. */
  readonly executableHeight: bigint | null;
  /** The last height at which it can be approved or executed. */
  readonly lastHeight: bigint;
}

export interface TokenBalance {
  /** `upokt`, or the name of an IBC voucher: `ibc/` and a hash. */
  readonly denom: string;
  /** Where the token came from, such as `transfer/channel-0/uatom`. */
  readonly path: string;
  readonly amount: bigint;
}

/** One change of a uPOKT balance. The amounts of an account add up to its balance. */
export interface BalanceEntry {
  /** Identifies the change on every node. Pass it as `cursor` to continue after it. */
  readonly cursor: string;
  readonly height: bigint;
  readonly timestampMs: number;
  readonly address: string;
  /** uPOKT. Negative for a debit. */
  readonly amount: bigint;
  /** Such as `transfer`, `fee`, `block_reward` or `ibc_receive`. Later releases may add reasons. */
  readonly reason: string;
  /** The other account or the actor, depending on the reason. May be empty. */
  readonly counterparty: string;
  /** For an IBC transfer: the account on the other chain. */
  readonly foreignAddress?: string;
  /** The service, channel, actor type, offence or referendum. May be empty. */
  readonly detail: string;
  /** uPOKT of stake that a slash destroyed. */
  readonly burned: bigint;
  /** The transaction's memo, or empty. For an IBC transfer, the packet's: null if the node did not record it. */
  readonly memo: string | null;
  /** Of its transaction. All three are null if the block itself caused the change. */
  readonly hash: string | null;
  readonly index: number | null;
  readonly messageType: string | null;
}

export interface BalanceChange {
  /** The height from which the balance applies. */
  readonly height: bigint;
  /** uPOKT. */
  readonly amount: bigint;
}

export interface Supply {
  readonly pools: readonly { readonly name: string; readonly address: string; readonly amount: bigint }[];
  /** The sum of all accounts, without the pools. */
  readonly accounts: bigint;
}

export interface Actor {
  readonly address: string;
  readonly actorType: ActorType;
  readonly publicKey: string;
  /** Service IDs. */
  readonly chains: readonly string[];
  readonly serviceUrl: string;
  readonly stakedAmount: bigint;
  /** Null if the actor is not paused. */
  readonly pausedHeight: bigint | null;
  /** The height at which the stake is returned. Null if the actor is not unstaking. */
  readonly unstakingHeight: bigint | null;
  readonly outputAddr: string;
  /** Consecutive blocks that a validator did not sign. */
  readonly missedBlocks: number;
  /** The height of the last double-signing for which a validator was slashed, or 0. */
  readonly punishedHeight: bigint;
  /** The gateways that may sign the relays of an application. */
  readonly gateways: readonly string[];
  readonly geoZone: string;
  readonly revenueShares: readonly { readonly address: string; readonly basisPoints: number }[];
  /** `stakedAmount` plus what is delegated. Only validators have this and the next fields. */
  readonly totalStake?: bigint;
  /** In the next block. 0 outside the validator set. */
  readonly votingPower?: bigint;
  /** The value of `missedBlocks` at which it is slashed and paused. */
  readonly missedBlocksLimit?: number;
  /** Its weights in this epoch and the next, from protocol version 5. */
  readonly leaderWeight?: bigint;
  readonly nextLeaderWeight?: bigint;
  /** The first coming height at which it has turns, if nothing changes. Absent without voting power. */
  readonly leadsFrom?: bigint;
  /** The last height at which a slash bars raising its stake. Absent if none does. */
  readonly slashedUntil?: bigint;
  /** From its profile, if it has one. Names are not unique, and nobody checks the website. */
  readonly name?: string;
  readonly website?: string;
  /** In the next block, in basis points. */
  readonly commission?: number;
  /** An announced rise, and the first block that it applies to. */
  readonly pendingCommission?: number;
  readonly pendingCommissionHeight?: bigint;
  /** What is delegated to it now, rewards included. `totalStake` follows at the end of an epoch. */
  readonly delegatedTokens?: bigint;
  readonly delegatedShares?: bigint;
  /** The accounts that have shares or unbonding tokens with it. */
  readonly delegators?: number;
}

/** Tokens that have left a validator, and can still be slashed. */
export interface UnbondingEntry {
  readonly amount: bigint;
  /** The part that a slash for evidence burns. */
  readonly atRisk: bigint;
  /** It can be withdrawn after this block. */
  readonly releaseHeight: bigint;
  /** True if `atRisk` is lost. */
  readonly slashed: boolean;
}

/** What an account has with one validator. */
export interface Position {
  readonly validator: string;
  readonly shares: bigint;
  /** The uPOKT that the shares are worth, rewards included. */
  readonly value: bigint;
  readonly entries: readonly UnbondingEntry[];
}

export interface Delegation extends Position {
  readonly delegator: string;
  readonly validatorName?: string;
  /** A retired validator has been paid out, and everything can be withdrawn at once. */
  readonly validatorStatus: 'active' | 'paused' | 'unstaking' | 'retired';
  /** The uPOKT that a withdrawal in the next block pays. */
  readonly withdrawable: bigint;
  /** The delegator's own votes on the referenda that are not tallied yet. */
  readonly votes: readonly { readonly id: bigint; readonly option: VoteOption }[];
}

export type VoteOption = 'yes' | 'no' | 'abstain';

/** A passed referendum awaits its execution, unless it is a poll. */
export type ReferendumStatus = 'voting' | 'passed' | 'rejected' | 'no_quorum' | 'executed' | 'expired';

/** What is fixed when a referendum is submitted. */
export interface ReferendumTerms {
  readonly id: bigint;
  /** The submitter's text. Only `messages` says what the referendum does. */
  readonly title: string;
  /** Empty for a poll. */
  readonly messages: readonly Message[];
  readonly submitter: string;
  readonly deposit: bigint;
  readonly submitHeight: bigint;
  /** The last blocks for a validator's vote and for a delegator's. */
  readonly validatorEndHeight: bigint;
  readonly endHeight: bigint;
  /** The first and the last block that can execute it. */
  readonly executableHeight: bigint;
  readonly lastHeight: bigint;
  /** The percentage of all stake that must vote yes. */
  readonly quorum: number;
  /** Yes must exceed this percentage of yes and no together. */
  readonly threshold: number;
}

export interface Referendum extends ReferendumTerms {
  readonly status: ReferendumStatus;
  /** In uPOKT. During the vote, it is the result if the vote ended now. */
  readonly tally: Readonly<Record<VoteOption | 'total', bigint> & { hasQuorum: boolean; passes: boolean }>;
  /** Only from `client.referendum`, and only during the vote. */
  readonly validatorVotes?: readonly {
    readonly validator: string;
    readonly name: string;
    readonly option: VoteOption;
  }[];
}

export interface ValidatorWeight {
  readonly address: string;
  readonly weight: bigint;
}

/** A run of blocks whose leaders are drawn from the same weights and seed. Each list is ordered by address. */
export interface Epoch {
  /** The height of the state that was read. */
  readonly height: bigint;
  readonly number: bigint;
  readonly lastHeight: bigint;
  /** Empty in epoch 0, like `leaders`. */
  readonly seed: string;
  readonly leaders: readonly ValidatorWeight[];
  readonly nextLeaders: readonly ValidatorWeight[];
  /** The uPOKT that count towards each validator's stake, beside its own. */
  readonly delegated: readonly ValidatorWeight[];
}

/** Prices in compute units per call. */
export interface ServicePrices {
  /** The price of a call whose method is not listed. */
  readonly computeUnits: bigint;
  readonly methods: readonly { readonly name: string; readonly units: bigint }[];
}

export interface Service extends ServicePrices {
  readonly id: string;
  readonly name: string;
  /** Empty if nobody has added the service. */
  readonly owner: string;
}

/** The actors and prices are those from when the session began. */
export interface Session {
  readonly sessionId: string;
  /** Its first block. */
  readonly sessionHeight: bigint;
  readonly numSessionBlocks: bigint;
  readonly application: Actor;
  readonly servicers: readonly Actor[];
  readonly fishermen: readonly Actor[];
  readonly service: ServicePrices;
}

export interface Claim {
  readonly servicer: string;
  readonly application: string;
  readonly service: string;
  readonly sessionHeight: bigint;
  readonly root: string;
  readonly amount: bigint;
  readonly proved: boolean;
  readonly settleHeight: bigint;
}

export interface Governance {
  readonly height: bigint;
  readonly protocolVersion: number;
  /** The pending upgrade. */
  readonly upgrade: { readonly version: number; readonly height: bigint } | null;
  readonly features: readonly {
    readonly name: string;
    readonly enabled: boolean;
    /** The height at which it switches to the other state. */
    readonly switchHeight: bigint | null;
  }[];
  /** From protocol version 4 on. */
  readonly stateSize?: StateSize | undefined;
  readonly parameters: readonly {
    readonly name: string;
    readonly value: string;
    /** The height of its last change. */
    readonly height: bigint;
    /** The address that can change it. */
    readonly owner: string | null;
  }[];
}

/** The heights that a node has. */
export interface Retention {
  /** True if it lacks the first blocks, because it deleted them or started from a snapshot. */
  readonly pruned: boolean;
  readonly stateFrom: bigint;
  readonly blocksFrom: bigint;
  readonly latest: bigint;
}

/** A block was committed. It is the last event of its height. */
export interface BlockEvent {
  readonly event: 'block';
  readonly height: bigint;
  readonly blockHash: string;
  readonly stateHash: string;
  readonly timestampMs: number;
  readonly proposer: string;
  /** The number of transactions. */
  readonly transactions: number;
}

/** A transaction was committed. */
export interface TransactionEvent extends Paid {
  readonly event: 'transaction';
  readonly height: bigint;
  readonly index: number;
  /** The time of its block, in milliseconds since 1970. */
  readonly timestampMs: number;
  readonly hash: string;
  /** The full protobuf name of its message. */
  readonly type: string;
  readonly sender: string;
  /** Empty if the message has no recipient. */
  readonly recipient: string;
  /** uPOKT of a transfer or stake. Null for a voucher. */
  readonly amount: bigint | null;
  /** The IBC voucher that a transfer moves. */
  readonly voucher: { readonly denom: string; readonly amount: bigint } | null;
  /** Text from the signer, if any. */
  readonly memo?: string;
  /** 0 on success. */
  readonly code: number;
  readonly error: string;
}

export interface ValidatorStake {
  readonly address: string;
  readonly stakedAmount: bigint;
  /** With what is delegated. Absent if nothing is. */
  readonly totalStake?: bigint;
}

/** The validator set changed for the next height. */
export interface ValidatorsEvent {
  readonly event: 'validators';
  readonly height: bigint;
  readonly joined: readonly ValidatorStake[];
  readonly left: readonly string[];
  readonly changed: readonly ValidatorStake[];
}

/** The node's consensus entered a step. These events are not repeated after an outage. */
export interface ConsensusEvent {
  readonly event: 'consensus';
  readonly height: bigint;
  readonly round: number;
  /** 1 NEWROUND, 2 PREPARE, 3 PRECOMMIT, 4 COMMIT, 5 DECIDE. */
  readonly step: number;
  readonly leader: string;
}

export interface BalanceChangeEvent extends BalanceEntry {
  readonly event: 'balance_change';
}

export type ChainEvent = BlockEvent | TransactionEvent | BalanceChangeEvent | ValidatorsEvent | ConsensusEvent;
