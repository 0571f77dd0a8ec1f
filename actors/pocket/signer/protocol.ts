import { defineProtocol, request } from '#runtime/messaging/protocol.ts';

/** The fields of a consensus message. The signer encodes the signed bytes itself, so they cannot differ from these. */
export interface SignRequest {
  /** MESSAGE_PROPOSE or MESSAGE_VOTE of chain/. */
  type: number;
  height: bigint;
  round: number;
  /** STEP_NEWROUND … STEP_DECIDE of chain/. */
  step: number;
  /** 32 bytes, or null at NEWROUND. */
  blockHash: Uint8Array | null;
  /** Canonical bytes of the QC that the message carries, or null. */
  justify: Uint8Array | null;
}

/** The part of the safety record from which consensus restores its lock. */
export interface SafetyRecord {
  /** The position of the last signature. All three are 0 if nothing was signed. */
  height: bigint;
  round: number;
  step: number;
  /** Canonical bytes of the highest prepareQC and of the lockedQC, or null. */
  prepareQc: Uint8Array | null;
  lockedQc: Uint8Array | null;
}

/** A member of the validator set of a height. */
export interface Voter {
  /** 20 bytes. */
  address: Uint8Array;
  /** 32 bytes. */
  publicKey: Uint8Array;
  /** Voting power. */
  power: bigint;
}

/** A committed header with its commit QC. */
export interface ShownHeader {
  /** Canonical bytes of the header. */
  header: Uint8Array;
  /** Canonical bytes of its commit QC. */
  commitQc: Uint8Array;
  /** The validator set from the next height on. It must match the header's `nextValSetHash`. */
  validators: Voter[];
}

/** What a node tells its remote signer, which uses it only to choose the node that it serves. */
export interface NodeReport {
  /** The height being decided: the last committed height + 1. */
  height: bigint;
  /** True if the node knows that it lacks more than a few blocks. */
  isSyncing: boolean;
  /** True if it reaches a quorum of the validators and, if it is active, has not missed four blocks in a row. */
  hasQuorum: boolean;
  /** True if a block has been due for longer than a round takes. */
  isStalled: boolean;
  /** True if the key leads the node's current round. */
  isLeader: boolean;
  /** True if the node believes that it is the active one. */
  wasActive: boolean;
  wantsHandover: boolean;
}

/** How often a node reports if the signer allows several. It also reports each new height. */
export const REPORT_MS = 250;
/** A handover waits this long for a gap between two heights. A halted chain has none. */
export const HANDOVER_WAIT_MS = 5_000;

/**
 * - `active`: the signer serves it.
 * - `ready`, `behind`, `no_quorum`: a standby that can take over, lacks blocks, or reaches too few validators.
 * - `absent`: it is not connected, or has stopped reporting.
 */
export const NODE_STATES = ['active', 'ready', 'behind', 'no_quorum', 'absent'] as const;
export type NodeState = (typeof NODE_STATES)[number];

/** A node's place among those that its remote signer allows. */
export interface Role {
  /** 0 on a standby. On the active node, it changes if another node may have signed in the meantime. */
  term: number;
  state: NodeState;
  /** The number of nodes in each state, including this one. */
  nodes: Record<NodeState, number>;
}

export interface ReportReply {
  readonly role: Role | null;
  /** The commit QC of the node's height, if it is a standby that has not learned of that decision from its peers. */
  readonly commitQc?: Uint8Array | undefined;
}

/** The number of nodes that the signer allows. */
export function countNodes({ nodes }: Pick<Role, 'nodes'>): number {
  return NODE_STATES.reduce((sum, state) => sum + nodes[state], 0);
}

/** The nodes other than the active one, such as `1 behind, 1 absent`. */
export function describeStandbys({ nodes }: Pick<Role, 'nodes'>): string {
  return NODE_STATES.filter((state) => state !== 'active' && nodes[state] > 0)
    .map((state) => `${nodes[state]} ${state === 'no_quorum' ? 'without a quorum' : state}`)
    .join(', ');
}

/**
 * The messages of the signer. A repeated request returns the same signature, so a caller retries if a response is lost.
 * With a remote signer, any request can fail with the transient error SIGNER_UNREACHABLE.
 */
export const signerProtocol = defineProtocol('signer', {
  ask: {
    /** The validator's public key (32 bytes) and address (20 bytes). */
    identity: request<object, { publicKey: Uint8Array; address: Uint8Array }>('control', 5_000),
    /**
     * Signs a consensus message. If this throws, nothing was signed.
     * @throws SIGN_CONFLICT, SIGN_BEHIND, SIGN_LOCKED, SIGN_BELOW_FLOOR if the request breaks a safety rule
     * @throws SIGNER_RECORD_STALE, SIGNER_RECORD_EXPORTED, SIGNER_RECORD_INCOMPLETE until an operator steps in
     * @throws SIGNER_STANDBY if a remote signer serves another node
     */
    sign: request<SignRequest, { signature: Uint8Array }>('high', 5_000),
    /**
     * Computes this validator's VRF proof (80 bytes, RFC 9381) for the leader election of a round. A proof is not a
     * commitment, so it is not recorded. From protocol version 5, `parentHash` carries the epoch's seed.
     * @throws SORTITION_INVALID
     */
    prove: request<{ height: bigint; round: number; parentHash: Uint8Array }, { proof: Uint8Array }>('high', 5_000),
    /**
     * Computes this validator's beacon proof (80 bytes) for a block that it may propose. It is not recorded either, so a
     * leader can request it in advance.
     * @throws HEADER_MALFORMED
     */
    beacon: request<{ height: bigint; previous: Uint8Array }, { proof: Uint8Array }>('high', 5_000),
    /** Tells a remote signer how far this node is, and returns the node's role. The role is null for a local key. */
    report: request<NodeReport, ReportReply>('control', 5_000),
    /** Returns the safety record, from which consensus restores its lock. */
    record: request<object, SafetyRecord>('control', 5_000),
    /**
     * Checks a quorum certificate of the chain (canonical bytes) for a vote by this key that the record lacks. Such a
     * vote means that the record is an old copy or that another signer uses the key, and signing stops. A new record
     * takes the chain height from the first certificate. A certificate with nothing new costs no verification and no
     * write. Certificates can be repeated and sent in any order.
     * @returns `ok: false` once the signer has stopped signing because of this or an earlier check
     * @throws QC_* if the bytes are not a certificate, or if a new record cannot verify it
     */
    witness: request<{ qc: Uint8Array }, { ok: boolean }>('normal', 5_000),
    /**
     * Like `witness`, for a message that the node's journal shows this validator to have sent. Every signature is
     * recorded before it is released, so a valid one that the record lacks proves that the record is stale.
     * @returns `ok` as for `witness`
     * @throws SIGN_INVALID, QC_* if the message could never have been signed
     */
    recognize: request<SignRequest & { signature: Uint8Array }, { ok: boolean }>('high', 5_000),
    /**
     * Applies a header that changes the validator set, so that the signer can verify later certificates. Send all such
     * headers in order. Repeats and headers without a change are harmless. Verified sets survive restarts, and a signer
     * that has lost them starts again from genesis.
     * @returns `from`, the first height of the newest known set. Changes at or after it must still be sent.
     * @throws LIGHT_*, QC_*, HEADER_*, VALIDATORS_INVALID, SIGNER_VOTERS_FOREIGN if the header cannot be verified
     */
    trust: request<ShownHeader, { from: bigint }>('normal', 5_000),
    /**
     * Signs the IBC checkpoint of a decided header. `validators` is the next height's set if the header changes it, and
     * otherwise empty. A height has one decided block, so nothing is recorded.
     * @throws LIGHT_*, QC_*, HEADER_*, SIGNER_VOTERS_* if the header cannot be verified
     */
    checkpoint: request<ShownHeader, { signature: Uint8Array }>('bulk', 5_000),
    /** Returns the height from which validator set changes must be sent with `trust`. */
    voters: request<object, { from: bigint }>('control', 5_000),
    /**
     * Issues a consensus stream certificate (canonical bytes) for this node's libp2p peer id. While a remote signer is
     * unreachable, the last certificate is returned, and it can expire earlier than requested.
     */
    certify: request<{ peerId: string; expires_ms: number }, { certificate: Uint8Array; expires_ms: number }>(
      'control',
      5_000,
    ),
    /** Issues such a certificate for a sentry. It is not cached, because a node cannot vote without its signer. */
    certifySentry: request<{ peerId: string; expires_ms: number }, { certificate: Uint8Array; expires_ms: number }>(
      'control',
      5_000,
    ),
  },
});
export type SignerProtocol = typeof signerProtocol;
