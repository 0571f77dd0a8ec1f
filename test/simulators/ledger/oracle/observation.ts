import type { HolderRecords } from '#actors/pocket/utility/testing/model/holders/compare.ts';
import type { Message } from '#chain/transactions/messages.ts';

/** What the oracle sees. It is plain data, and addresses are in hex. */

/** By ascending address. */
export type Weights = ReadonlyMap<string, bigint>;

export interface ValidatorFacts {
  readonly stake: bigint;
  readonly output: string;
  readonly missedBlocks: number;
  readonly isPaused: boolean;
  /** Null unless it is unstaking. */
  readonly payoutHeight: bigint | null;
}

export interface EpochFacts {
  readonly number: bigint;
  readonly lastHeight: bigint;
  /** In hex. */
  readonly seed: string;
  readonly leaders: Weights;
  readonly nextLeaders: Weights;
  readonly delegated: Weights;
}

/** The state after a block. A part that the block did not change is the same object as before. */
export interface StateFacts {
  readonly timestampMs: bigint;
  readonly params: ReadonlyMap<string, string>;
  readonly accounts: ReadonlyMap<string, bigint>;
  readonly pools: ReadonlyMap<string, bigint>;
  readonly validators: ReadonlyMap<string, ValidatorFacts>;
  /** The validator set of the next height, with its powers. */
  readonly set: Weights;
  readonly epoch: EpochFacts | null;
  readonly records: HolderRecords;
  /** The stakes of all servicers. */
  readonly servicers: ReadonlyMap<string, bigint>;
  readonly groups: ReadonlySet<string>;
  /** In hex. */
  readonly beacon: string;
}

export interface TransactionFacts {
  readonly hash: string;
  /** For a member's message that executed a proposal: the proposed message. */
  readonly message: Message;
  /** The key or group behind `message`. Null for evidence. */
  readonly signer: string | null;
  /** The error code, or null if it succeeded. */
  readonly error: string | null;
}

export interface SubmissionFacts {
  readonly hash: string;
  readonly sender: string;
  readonly message: Message;
  readonly validUntilHeight: bigint;
}

/**
 * - `goal`: the message is right, so it must succeed.
 * - `careful`: it may be a mistake, and is sent only if its dry run sees no problem.
 * - `careless`: it is sent in any case, by a user who has no funds to spare.
 */
export type Intent = 'goal' | 'careful' | 'careless';

/** The answer to a dry run. */
export interface Forecast {
  readonly isAccepted: boolean;
  /** Of the transaction, or of the referendum that it submits. */
  readonly error: string | null;
  /** The uPOKT that leave the sender's account. */
  readonly spent: bigint;
  /** The fees and prices among them. */
  readonly charges: bigint;
}

/** What an honest user wants. It has nothing else pending. */
export interface RequestFacts extends SubmissionFacts {
  readonly intent: Intent;
  readonly forecast: Forecast;
}

export interface Answers {
  /** For each submission, its error code or null. */
  readonly refusals: readonly (string | null)[];
  /** The hashes of the proposed transactions. */
  readonly proposal: readonly string[];
}

/** What a real node did at one height. */
export interface NodeFacts extends Answers {
  /** The price of growth. */
  readonly bytePrice: bigint;
  readonly requests: readonly RequestFacts[];
  readonly submissions: readonly SubmissionFacts[];
  /** The most submissions that it answered in one turn of its event loop. */
  readonly longestTurn: number;
  /** The hashes in its mempool after the block. */
  readonly pending: ReadonlySet<string>;
  /** From a node that never had the flood. Null until the time for recovery is over. */
  readonly twin: Answers | null;
}

/** Numbers of records. */
type Work = Readonly<Record<'bonds' | 'delegators', number>>;

/** One committed block. */
export interface Observation {
  readonly height: bigint;
  readonly before: StateFacts;
  readonly after: StateFacts;
  /** The leaders of the first rounds, at least up to one that is honest and running. */
  readonly leaders: readonly string[];
  readonly proposer: string;
  /** The validator set of the parent. */
  readonly voters: Weights;
  /** The validators that the header proves present. */
  readonly signers: ReadonlySet<string>;
  readonly transactions: readonly TransactionFacts[];
  /** What the proposer would have included, but the ledger refused. */
  readonly refused: readonly Message[];
  readonly read: Work;
  readonly written: Work;
  /** Null in a network without a node. */
  readonly node: NodeFacts | null;
  /** Asks the schedule under test who would lead round 0 with another set. */
  leaderWith(set: Weights): string;
}

/** What is true of a run, and cannot be read from its chain. */
export interface Truth {
  readonly networkId: string;
  /** The most validators in a set. */
  readonly setLimit: number;
  /** Null unless the run upgrades. */
  readonly activation: { readonly version: number; readonly height: bigint } | null;
  /** Its height, if it upgrades from version 4. */
  readonly upgradeHeight: bigint | null;
  /** The keys and groups of the adversary. */
  readonly hostile: ReadonlySet<string>;
  /** Honest validators whose nodes have stopped permanently. */
  readonly dead: ReadonlySet<string>;
  /** Honest validators that have signed an abandoned branch. */
  readonly guilty: ReadonlySet<string>;
}
