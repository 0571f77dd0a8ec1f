import { defineProtocol, message, question } from '../../../runtime/protocol.ts';
import type { Validator } from '../chain/consensus/validators.ts';
import type { HashList } from '../chain/encoding/hash-list.ts';
import type { Actor } from '../chain/state/actor.ts';
import type { Claim, ClaimPlace } from '../chain/state/claim.ts';
import type { SessionStart } from '../chain/state/session-start.ts';
import type { StateProof } from '../chain/state/state-proof.ts';

export interface AccountRow {
  /** 20 bytes. */
  address: Uint8Array;
  /** uPOKT. */
  amount: bigint;
}

/** The result of one transaction, as it is indexed. */
export interface ReceiptRow {
  /** SHA3-256 of the transaction's bytes, 32 bytes. */
  hash: Uint8Array;
  /** SHA3-256 of its signed bytes, 32 bytes: what a replay is recognised by. */
  replayKey: Uint8Array;
  /** Last height at which it may be committed: the replay window forgets it after that. */
  validUntilHeight: bigint;
  /** 0, or the code of the failed handler (the fee was kept). */
  code: number;
  /** Empty at 0. */
  error: string;
  signer: Uint8Array;
  /** Empty where the message has no recipient. */
  recipient: Uint8Array;
  /** Full protobuf name, e.g. `utility.MessageSend`. */
  messageType: string;
}

/** What a block changes. Only rows that differ from the parent's state. */
export interface ChangeSet {
  accounts: AccountRow[];
  /** By 20-byte pool address. */
  pools: AccountRow[];
  /** Staked, or changed. */
  actors: Actor[];
  /** Paid out, and gone. */
  removedActors: ActorKey[];
  /** Sessions, claims and parameters: whatever has no list of its own here. */
  values: ValueChange[];
}

/** What a state trie holds from now on. */
export interface ValueChange {
  tree: 'session' | 'claim' | 'params';
  /** In the trie. */
  key: Uint8Array;
  /** Canonical bytes; null: nothing any more. */
  value: Uint8Array | null;
}

export interface ActorKey {
  /** ACTOR_APP … ACTOR_VALIDATOR. */
  type: number;
  /** 20 bytes. */
  address: Uint8Array;
}

/** What a block asks of the state for relays and for all staked actors but validators. */
export interface RelayRequest {
  /** Of the block: what is due then, or was before, is in the answer. */
  height: bigint;
  /** Who is paused since this height or longer, by type of actor. */
  pausedSince: { type: number; height: bigint }[];
  actors: ActorKey[];
  claims: ClaimPlace[];
}

export interface RelayAnswer {
  /** Of those asked for, and those that the block has to do with: who leaves, is paused too long, or has claims that are due. */
  actors: Actor[];
  /** How many there are, by type. */
  staked: { type: number; count: number }[];
  /** All that are not settled, ascending. */
  sessions: SessionStart[];
  /** Of those asked for the ones that are there, and all that are due. */
  claims: Claim[];
  /** Hash of the block that this is the state of. */
  blockHash: Uint8Array;
  /** For each claim that was asked for: how many servicers its session has, or 0 if its servicer is none of them. */
  seats: number[];
}

export interface SessionRequest {
  /** 20 bytes. */
  application: Uint8Array;
  /** Id of the relay chain. */
  service: string;
  /** Any of the session; 0: that of the next block. */
  height: bigint;
}

/** Who serves an application. Chains, stakes and gateways are those with which the session began. */
export interface Session {
  /** 32 bytes. */
  id: Uint8Array;
  number: bigint;
  /** Of its first block. */
  height: bigint;
  blocks: bigint;
  application: Actor;
  servicers: Actor[];
  fishermen: Actor[];
}

export interface Tip {
  height: bigint;
  blockHash: Uint8Array;
  stateHash: Uint8Array;
  timestamp_ms: bigint;
  /** Canonical bytes of the commit QC; null for genesis. */
  commitQc: Uint8Array | null;
  /**
   * Who decided this block. Of genesis, which nobody decided, those that decide height 1. Without service URLs where the
   * chain began with this block, from a snapshot.
   */
  voters: Validator[];
  /** Who decides the next height: a change that a block makes to the set counts from the block after it. */
  validators: Validator[];
}

/** What is to be proven. */
export interface ProofRequest extends Pick<StateProof, 'tree' | 'key'> {
  /** 0: the tip. */
  height: bigint;
}

/** With the request, a StateProof. */
export interface ProofParts extends Omit<StateProof, 'tree' | 'key' | 'validators'> {
  validators: Validator[];
}

export interface StoredBlock {
  /** Canonical bytes. */
  block: Uint8Array;
  commitQc: Uint8Array;
}

export interface StoredHeader {
  /** Canonical bytes. */
  header: Uint8Array;
  commitQc: Uint8Array;
  /** encodeValidatorSet of those who decide the next height, where the header names others than for its own; else empty. */
  validators: Uint8Array;
}

/**
 * The truth. Reads and stages may be repeated freely; `commit` of a height that is already committed with the
 * same block answers as the first time. Nothing told is lost silently: everything that matters is an ask.
 */
export const persistenceProtocol = defineProtocol('persistence', {
  ask: {
    /** What keeps the database from writing, as `CODE: what to do`; empty while it writes. */
    health: question<object, { fault: string }>('control', 1_000, [], ['fault']),
    tip: question<object, Tip>(
      'control',
      10_000,
      [],
      ['height', 'blockHash', 'stateHash', 'timestamp_ms', 'commitQc', 'voters', 'validators'],
    ),
    /**
     * State at a committed or staged block: balances (absent ones are left out), pools, and which of the
     * replay keys are in the window. `at` null means the tip. `stateHash` is that block's own.
     * @throws PARENT_UNKNOWN
     */
    read: question<
      { at: Uint8Array | null; accounts: Uint8Array[]; pools: Uint8Array[]; replayKeys: HashList },
      {
        height: bigint;
        timestamp_ms: bigint;
        stateHash: Uint8Array;
        accounts: AccountRow[];
        pools: AccountRow[];
        replayed: Uint8Array[];
      }
    >(
      'consensus',
      10_000,
      ['at', 'accounts', 'pools', 'replayKeys'],
      ['height', 'timestamp_ms', 'stateHash', 'accounts', 'pools', 'replayed'],
    ),
    /**
     * The validators of the state of a committed or staged block, whatever their status, by ascending address, and the
     * addresses of those that decide that block itself. `at` null means the tip.
     * @throws PARENT_UNKNOWN
     */
    validators: question<{ at: Uint8Array | null }, { actors: Actor[]; voters: Uint8Array[] }>(
      'consensus',
      10_000,
      ['at'],
      ['actors', 'voters'],
    ),
    /**
     * The state of a committed or staged block for relays. `at` null means the tip.
     * @throws PARENT_UNKNOWN, RELAYS_NOT_BEGUN
     */
    relays: question<RelayRequest & { at: Uint8Array | null }, RelayAnswer>(
      'consensus',
      10_000,
      ['at', 'height', 'pausedSince', 'actors', 'claims'],
      ['actors', 'staked', 'sessions', 'claims', 'seats', 'blockHash'],
    ),
    /** @throws RELAYS_NOT_BEGUN, SESSION_UNKNOWN, SESSION_APPLICATION_UNKNOWN, SESSION_EMPTY */
    session: question<SessionRequest, Session>(
      'sync',
      5_000,
      ['application', 'service', 'height'],
      ['id', 'number', 'height', 'blocks', 'application', 'servicers', 'fishermen'],
    ),
    /**
     * Stages an executed block on its parent, durably unless it is decided already. `header` is canonical; where its state
     * hash is empty (we propose), the hashes of the state are filled in, else they must come out equal.
     * @throws PARENT_UNKNOWN, STATE_HASH_MISMATCH, SNAPSHOT_RESTORING
     */
    stage: question<
      {
        header: Uint8Array;
        transactions: Uint8Array[];
        changes: ChangeSet;
        receipts: ReceiptRow[];
        isDecided?: boolean;
      },
      { header: Uint8Array; blockHash: Uint8Array }
    >('consensus', 10_000, ['header', 'transactions', 'changes', 'receipts', 'isDecided'], ['header', 'blockHash']),
    /**
     * Commits a staged block with its QC, and those between the tip and it, in one database transaction; drops the other
     * branches. Replies with those that decide the next height.
     * @throws BLOCK_NOT_STAGED (execute it again first), COMMIT_CONFLICT (another block has this height), SNAPSHOT_RESTORING
     */
    commit: question<{ blockHash: Uint8Array; commitQc: Uint8Array }, { height: bigint; validators: Validator[] }>(
      'consensus',
      30_000,
      ['blockHash', 'commitQc'],
      ['height', 'validators'],
    ),
    /** A staged or committed block by hash; null if unknown. */
    block: question<{ blockHash: Uint8Array }, { block: Uint8Array | null }>('sync', 10_000, ['blockHash'], ['block']),
    /**
     * Committed blocks from a height on, at most `count` and about `maxBytes`; empty past the tip, and below the first
     * block that is here (`snapshots` tells it). Genesis has no QC and is not served.
     */
    blocks: question<{ from: bigint; count: number; maxBytes: number }, { blocks: StoredBlock[] }>(
      'sync',
      10_000,
      ['from', 'count', 'maxBytes'],
      ['blocks'],
    ),
    /**
     * A value of a committed state, or its absence, with what it takes to check it elsewhere.
     * @throws PROOF_PRUNED {oldest}, BLOCK_NOT_FOUND
     */
    prove: question<ProofRequest, ProofParts>(
      'sync',
      10_000,
      ['height', 'tree', 'key'],
      ['header', 'commitQc', 'validators', 'value', 'proof'],
    ),
    /**
     * Committed headers from a height on, at most `count` and about 4 MB, for the light client: empty past the tip, and
     * below the height that this chain begins with.
     */
    headers: question<{ from: bigint; count: number }, { headers: StoredHeader[] }>(
      'sync',
      10_000,
      ['from', 'count'],
      ['headers'],
    ),
    /**
     * Headers, in order, of the blocks from a height on that changed who decides, with those that they name; and where to
     * go on asking, or null at the end.
     */
    changes: question<{ from: bigint }, { headers: StoredHeader[]; next: bigint | null }>(
      'sync',
      10_000,
      ['from'],
      ['headers', 'next'],
    ),
    /** Heights of the snapshots that are here, ascending, and of the first block that `blocks` serves. */
    snapshots: question<object, { heights: bigint[]; earliest: bigint }>('sync', 10_000, [], ['heights', 'earliest']),
    /** Canonical manifest (chain/snapshot.ts) of the snapshot of a height; null where there is none. */
    manifest: question<{ height: bigint }, { manifest: Uint8Array | null }>('sync', 10_000, ['height'], ['manifest']),
    /** A chunk of it, by its index in the manifest. */
    chunk: question<{ height: bigint; index: number }, { chunk: Uint8Array | null }>(
      'sync',
      10_000,
      ['height', 'index'],
      ['chunk'],
    ),
    /**
     * Begins to take over a snapshot, or goes on with it after a restart, and says which chunks are missing. The asker has
     * verified header and QC of the manifest; what the chunks hold is judged by the state hash of that header.
     * @throws SNAPSHOT_NOT_NEEDED, SNAPSHOT_WRONG_NETWORK, and SNAPSHOT_*, HEADER_*, QC_*, VALIDATORS_* for a malformed one
     */
    restoreBegin: question<{ manifest: Uint8Array }, { missing: number[] }>('sync', 60_000, ['manifest'], ['missing']),
    /** Keeps one chunk, durably. @throws SNAPSHOT_NOT_BEGUN, SNAPSHOT_CHUNK_MISMATCH (ask another peer) */
    restoreChunk: question<{ index: number; chunk: Uint8Array }, object>('sync', 60_000, ['index', 'chunk'], []),
    /**
     * Puts the snapshot in the place of the chain, in one database transaction, and emits `committed` of its height. Until
     * it is done, `stage` and `commit` fail with SNAPSHOT_RESTORING. An asker whose ask failed asks for the tip: if it is
     * still the old one, it begins again.
     * @throws SNAPSHOT_NOT_BEGUN, SNAPSHOT_INCOMPLETE (begin again: it says what is missing), SNAPSHOT_INVALID and
     * STATE_HASH_MISMATCH (the snapshot is a lie, and was dropped), SNAPSHOT_NOT_NEEDED, SNAPSHOT_RESTORING
     */
    restoreEnd: question<object, Tip>(
      'sync',
      // A million accounts take a minute; nobody waits for it but who asked.
      3_600_000,
      [],
      ['height', 'blockHash', 'stateHash', 'timestamp_ms', 'commitQc', 'voters', 'validators'],
    ),
    /** Makes accepted transactions durable before their sender is answered. */
    journal: question<{ transactions: Uint8Array[] }, object>('bulk', 10_000, ['transactions'], []),
    /** The journaled transactions that are neither committed nor forgotten, oldest first, with their number. */
    journaled: question<{ after: bigint; limit: number }, { transactions: Uint8Array[]; last: bigint }>(
      'bulk',
      10_000,
      ['after', 'limit'],
      ['transactions', 'last'],
    ),
    /** Forgets journaled transactions (by SHA3-256 of their bytes) that can never be committed. */
    forget: question<{ hashes: Uint8Array[] }, object>('bulk', 10_000, ['hashes'], []),
  },
  emit: {
    /**
     * A block is durable; of the heights between it and the last event nothing is told (a snapshot was restored, or events
     * were lost). Hashes and replay keys are those of its transactions, one after the other; accounts its changes; validators those
     * that decide the next height, or null where they are the same as before.
     */
    committed: message<{
      height: bigint;
      blockHash: Uint8Array;
      stateHash: Uint8Array;
      timestamp_ms: bigint;
      hashes: HashList;
      replayKeys: HashList;
      accounts: AccountRow[];
      validators: Validator[] | null;
    }>('consensus', [
      'height',
      'blockHash',
      'stateHash',
      'timestamp_ms',
      'hashes',
      'replayKeys',
      'accounts',
      'validators',
    ]),
  },
  records: [
    ['address', 'amount'],
    ['hash', 'replayKey', 'validUntilHeight', 'code', 'error', 'signer', 'recipient', 'messageType'],
    ['accounts', 'pools', 'actors', 'removedActors', 'values'],
    ['tree', 'key', 'value'],
    ['type', 'address'],
    ['type', 'height'],
    ['type', 'count'],
    [
      'type',
      'address',
      'publicKey',
      'chains',
      'serviceUrl',
      'stakedAmount',
      'pausedHeight',
      'unstakingHeight',
      'output',
      'missedBlocks',
      'punishedHeight',
      'terms',
      'gateways',
    ],
    ['until', 'chains', 'stake', 'gateways'],
    ['servicer', 'application', 'service', 'sessionHeight'],
    ['servicer', 'application', 'service', 'sessionHeight', 'root', 'amount', 'proved', 'settleHeight'],
    ['height', 'number', 'blocks', 'seed', 'proofSeed'],
    ['address', 'publicKey', 'serviceUrl', 'power'],
    ['block', 'commitQc'],
    ['header', 'commitQc', 'validators'],
  ],
});
export type PersistenceProtocol = typeof persistenceProtocol;
