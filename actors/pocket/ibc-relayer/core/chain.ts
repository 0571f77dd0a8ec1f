import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import type { Header, SignedHeader, ValidatorSet } from '#chain/gen/ibc/cometbft_pb.ts';
import type { Header as ClientUpdate, ConsensusState } from '#chain/gen/ibc/tendermint_pb.ts';
import type { ProofSpecs } from '#chain/ibc/ics23/specs.ts';
import type { IbcMessage } from '#chain/ibc/messages.ts';
import type { IdKind } from '#chain/ibc/paths.ts';
import type { IbcHeight } from '#chain/ibc/tendermint/height.ts';

/** The latest block of a chain. */
export interface Head {
  readonly chainId: string;
  readonly height: bigint;
  readonly timeNs: bigint;
  /** The oldest block whose validators the node has, if it prunes them. */
  readonly earliestHeight?: bigint;
}

/** A header with its commit. */
export type CommittedHeader = SignedHeader & { readonly header: Header };

export interface ProvenValue {
  /** Null if the key is absent. */
  readonly value: Uint8Array | null;
  /** An encoded MerkleProof. */
  readonly proof: Uint8Array;
}

export interface Proofs {
  readonly signedHeader: CommittedHeader;
  /** In the order of the keys. If the endpoint fails or is slow, only those of the first keys. */
  readonly values: readonly ProvenValue[];
}

export interface Page<T> {
  readonly items: readonly T[];
  /** The cursor of the next page; null after the last one. */
  readonly next: string | null;
}

export interface Commitment {
  readonly sequence: bigint;
  readonly hash: Uint8Array;
}

export interface StoredState {
  readonly height: bigint;
  readonly state: ConsensusState;
}

export type CreatedIds = { readonly [Kind in IdKind]?: string };

/** The account that pays the relayer's fees. Amounts are in the smallest unit of the fee token. */
export interface Funds {
  readonly address: string;
  readonly denom: string;
  readonly balance: bigint;
  /** The usual fee for a client update with one packet. */
  readonly fee: bigint;
  /** A lower balance raises the alert. */
  readonly minBalance: bigint;
}

export interface TransactionLimits {
  readonly maxMessages: number;
  /** For the messages alone. */
  readonly maxBytes: number;
}

/**
 * A chain as the relayer sees it. Its endpoint may lie, so the relayer verifies headers and proofs before it pays for
 * them. All channels are on the port `transfer`.
 */
export interface Chain {
  /** Its name in ibc.json. */
  readonly name: string;
  readonly proofSpecs: ProofSpecs;
  readonly limits: TransactionLimits;

  head(): Promise<Head>;
  /** The present by this machine's clock. On an idle chain, the latest block is much older. */
  nowNs(): bigint;
  /** Makes an idle chain commit a block with the present time, by a transfer from the account to itself. */
  wake(): Promise<void>;
  /** How long a validator's stake stays at risk after it leaves. @throws IBC_UNBONDING_UNKNOWN */
  unbondingPeriodNs(): Promise<bigint>;
  /** The newest header at which `prove` works. */
  latestHeader(): Promise<CommittedHeader>;
  /** Null if the node does not have it. */
  header(height: bigint): Promise<CommittedHeader | null>;
  /** A header between two heights, near the middle if the node has one there. */
  headerBetween(low: bigint, high: bigint): Promise<CommittedHeader | null>;
  /** The validators that sign this height. */
  validators(height: bigint): Promise<ValidatorSet>;

  /** The latest value of an ICS-24 key, or null. */
  read(key: string): Promise<Uint8Array | null>;
  /** Proves up to 64 keys at the latest header. */
  prove(keys: readonly string[]): Promise<Proofs>;
  /** The client that does the work of this one. They differ after a recovery on Potoroo. */
  clientInUse(clientId: string): Promise<string>;
  /** Those of one revision. ibc-go keeps the old chain's states in a client that was recovered to a new chain ID. */
  consensusStates(clientId: string, revision: bigint, cursor: string | null, limit: number): Promise<Page<StoredState>>;
  /** The packets that were sent on the channel, and neither acknowledged nor timed out. */
  commitments(channel: string, cursor: string | null, limit: number): Promise<Page<Commitment>>;
  /** Adds the sent packets that it finds to `found`, and returns it. If a request fails, the caller keeps those. */
  packets(channel: string, sequences: readonly bigint[], found?: Packet[]): Promise<Packet[]>;
  /** The sequences, among these, for which the channel has a receipt. */
  received(channel: string, sequences: readonly bigint[]): Promise<Set<bigint>>;
  /** Texts among which a received packet's acknowledgement can be found by its hash. */
  acknowledgements(channel: string, sequence: bigint): Promise<readonly Uint8Array[]>;
  /** The client's updates that may hold a false header: those for this height, or else those that froze it. */
  suspectUpdates(clientId: string, height?: IbcHeight): Promise<ClientUpdate[]>;

  /**
   * Sends one transaction and waits until it is committed. It fills in the messages' `signer`.
   * @throws IBC_TX_FAILED if the messages are at fault; IBC_TX_REJECTED, IBC_TX_UNCONFIRMED. See also `mayBeTooLarge`.
   */
  submit(messages: readonly IbcMessage[], onSent?: (hash: string) => void): Promise<CreatedIds>;
  /** What an earlier transaction created. Null if it is not committed. */
  createdBy(hash: string): Promise<CreatedIds | null>;
  funds(): Promise<Funds>;
  /** Turns to the next endpoint, because the current one has returned false data. */
  failOver(): void;
  /** Reports a false header of this chain. Returns how many of its signers will be slashed. Only Potoroo takes it. */
  submitEvidence?(update: ClientUpdate): Promise<number>;
  /** Aborts requests and waits in progress. */
  close(): Promise<void>;
}
