import { NETWORK_ID } from '#actors/pocket/consensus/testing/settings.ts';
import type { NextHeight, Tip } from '#actors/pocket/persistence/protocol.ts';
import { type SafetyState, UNSIGNED_STATE } from '#actors/pocket/signer/core/rules.ts';
import { beaconOf } from '#chain/blocks/beacon.ts';
import { type Block, blockHash, bodyRoot, decodeBlock, encodeBlock, type Header } from '#chain/blocks/block.ts';
import type { Validator, ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import { CodedError } from '#runtime/errors.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { hexOf, memoize } from '../../kit/memoize.ts';
import { GENESIS_MS } from '../../kit/timeline.ts';
import { Durable } from './durable.ts';
import type { HeaderRules } from './header-rules.ts';
import { applyBlock, genesisState, type LedgerState, type LedgerTerms, setHash } from './ledger.ts';
import { DEFAULT_PROTOCOL, hasRuleAt } from './protocol.ts';

const GENESIS_HASH = sha256(new TextEncoder().encode('genesis'));

interface Stored {
  readonly bytes: Uint8Array;
  readonly block: Block;
  readonly hash: Uint8Array;
}

/** A committed block, with its certificate, its validator set and the state that this node computed. */
export interface Committed extends Stored {
  readonly commitQc: Uint8Array;
  readonly voters: ValidatorSet;
  readonly state: LedgerState;
}

/** The parameters of a new block. */
export interface Plan {
  parent: Uint8Array;
  height: bigint;
  timestamp_ms: bigint;
  proposer: Uint8Array;
  quorumCertificate: Uint8Array;
  lateVotes?: Uint8Array;
}

const read = memoize((bytes: Uint8Array): Stored => {
  const block = decodeBlock(bytes);
  return { bytes, block, hash: blockHash(block.header) };
});

/**
 * The durable state of a simulated node: the signer's record, and a model of the ledger and the database. A database
 * change is a transaction. It is visible once synced, and may or may not survive a crash before that.
 */
export class Disk {
  readonly record = new Durable<SafetyState>(UNSIGNED_STATE);
  readonly committed: Committed[] = [];
  readonly #staged = new Map<string, Stored>();
  /** The staged blocks that are only in memory. */
  readonly #volatile = new Set<string>();
  readonly #genesis: LedgerState;
  readonly #terms: LedgerTerms;
  readonly #headers: HeaderRules | null;
  /** Pending transactions, in order. */
  #open: (() => void)[] = [];

  /** @param keys all possible validators, including the genesis set @param headers null for protocol version 1 */
  constructor(genesis: ValidatorSet, keys: readonly Validator[] = genesis.list, headers: HeaderRules | null = null) {
    const protocol = headers?.protocol ?? { ...DEFAULT_PROTOCOL, version: 1 };
    this.#genesis = genesisState(GENESIS_HASH, genesis, protocol);
    this.#headers = headers;
    this.#terms = { keys, protocol };
  }

  /** After the last committed block. */
  get state(): LedgerState {
    return this.committed.at(-1)?.state ?? this.#genesis;
  }

  /** The validator set of a height, up to the next one. */
  votersOf(height: bigint): ValidatorSet {
    return this.committed[Number(height) - 1]?.voters ?? this.state.validators;
  }

  nextHeight(): NextHeight {
    const { missed, epoch } = this.state;
    const validators = [...this.state.validators.list];
    const hasCounts = hasRuleAt(this.#terms.protocol, BigInt(this.committed.length), 'weightedLeaders');
    const missedBlocks = hasCounts && validators.map(({ address }) => missed.get(hexOf(address)) ?? 0);
    const hasTwoPhases = hasRuleAt(this.#terms.protocol, BigInt(this.committed.length + 1), 'twoPhases');
    return {
      validators,
      ...(hasTwoPhases && { hasTwoPhases }),
      ...(missedBlocks && { missedBlocks }),
      ...(epoch && { epoch }),
    };
  }

  tip(): Tip {
    const last = this.committed.at(-1);
    const next = this.nextHeight();
    if (!last) {
      const block = { height: 0n, blockHash: GENESIS_HASH, stateHash: GENESIS_HASH, timestamp_ms: BigInt(GENESIS_MS) };
      return { ...block, commitQc: null, voters: next.validators, ...next };
    }
    const { hash, commitQc, state } = last;
    const { height, timestamp_ms } = last.block.header;
    const voters = [...last.voters.list];
    const beacon = last.block.header.beacon && { beacon: beaconOf(last.block.header) };
    return {
      height,
      blockHash: hash,
      stateHash: state.hash,
      timestamp_ms,
      commitQc,
      voters,
      ...beacon,
      ...next,
    };
  }

  /** A block on our tip, or on a staged one. @throws PARENT_UNKNOWN */
  build(plan: Plan, transactions: Uint8Array[]): Uint8Array {
    const before = this.#stateAfter(plan.parent);
    const beaconFields = this.#headers?.beaconFields(plan, this.#headerOf(plan.parent)) ?? { version: 1 };
    const after = applyBlock(before, { header: { ...plan, ...beaconFields }, transactions }, this.#terms);
    const header: Header = {
      height: plan.height,
      networkId: NETWORK_ID,
      stateHash: after.hash,
      prevStateHash: before.hash,
      proposerAddress: plan.proposer,
      quorumCertificate: plan.quorumCertificate,
      ...(plan.lateVotes && { lateVotes: plan.lateVotes }),
      timestamp_ms: plan.timestamp_ms,
      stateTreeHashes: [{ name: 'account', root: after.hash }],
      valSetHash: setHash(before.validators),
      nextValSetHash: setHash(after.validators),
      ...beaconFields,
      parentHash: plan.parent,
      bodyRoot: bodyRoot(transactions),
    };
    return encodeBlock({ header, transactions });
  }

  /** Executes a block. @throws PARENT_UNKNOWN, BLOCK_INVALID */
  check(bytes: Uint8Array) {
    const { header, transactions } = read(bytes).block;
    const before = this.#stateAfter(header.parentHash);
    this.#headers?.check(header, this.#headerOf(header.parentHash), before);
    const after = applyBlock(before, { header, transactions }, this.#terms);
    if (!equalBytes(header.stateHash, after.hash)) throw new CodedError('BLOCK_INVALID', 'the state hash differs');
    if (!equalBytes(header.nextValSetHash, setHash(after.validators))) {
      throw new CodedError('BLOCK_INVALID', 'the next validators differ');
    }
  }

  /** @param skipsSave a new block stays only in memory */
  stage(bytes: Uint8Array, skipsSave = false) {
    const stored = read(bytes);
    const name = toHex(stored.hash);
    if (!skipsSave) this.#volatile.delete(name);
    else if (!this.#staged.has(name)) this.#volatile.add(name);
    this.#staged.set(name, stored);
  }

  /** A staged or committed block. @throws BLOCK_NOT_STAGED */
  require(hash: Uint8Array): Uint8Array {
    const bytes = this.find(hash);
    if (!bytes) throw new CodedError('BLOCK_NOT_STAGED', 'execute it first');
    return bytes;
  }

  /** True if the block would survive a crash. */
  isDurable(hash: Uint8Array): boolean {
    return !this.#volatile.has(toHex(hash)) && this.find(hash) !== null;
  }

  /** Commits a staged block and its staged ancestors. It is idempotent. @throws BLOCK_NOT_STAGED, COMMIT_CONFLICT */
  commit(hash: Uint8Array, commitQc: Uint8Array) {
    const path = this.committable(hash);
    for (const [index, stored] of path.entries()) {
      const { state } = this;
      const after = applyBlock(state, stored.block, this.#terms);
      const proof = path[index + 1]?.block.header.quorumCertificate ?? commitQc;
      this.committed.push({ ...stored, commitQc: proof, voters: state.validators, state: after });
    }
    for (const [name, { block }] of this.#staged) {
      if (block.header.height > BigInt(this.committed.length)) continue;
      this.#staged.delete(name);
      this.#volatile.delete(name);
    }
  }

  /** The staged blocks from the tip to this one. @throws BLOCK_NOT_STAGED, COMMIT_CONFLICT */
  committable(hash: Uint8Array): Stored[] {
    const tip = this.tipHash;
    const path: Stored[] = [];
    let at = hash;
    while (!equalBytes(at, tip)) {
      const staged = this.#staged.get(toHex(at));
      if (!staged && path.length === 0) throw new CodedError('BLOCK_NOT_STAGED', 'execute it first');
      if (!staged) throw new CodedError('COMMIT_CONFLICT', 'another block has this height');
      path.unshift(staged);
      at = staged.block.header.parentHash;
    }
    return path;
  }

  /** Builds a block, and stages it in memory. */
  propose(plan: Plan, transactions: Uint8Array[]): { block: Uint8Array; blockHash: Uint8Array } {
    const block = this.build(plan, transactions);
    this.stage(block, true);
    return { block, blockHash: read(block).hash };
  }

  /** Stages decided blocks in memory. @returns how many there were before the first that fails */
  executeRun(blocks: readonly Uint8Array[]): number {
    for (const [index, bytes] of blocks.entries()) {
      if (nullIfInvalid(() => this.check(bytes)) === null) return index;
      this.stage(bytes, true);
    }
    return blocks.length;
  }

  find(hash: Uint8Array): Uint8Array | null {
    const found = this.#staged.get(toHex(hash)) ?? this.committed.find((one) => equalBytes(one.hash, hash));
    return found?.bytes ?? null;
  }

  /** Begins a transaction. The returned function commits it. */
  begin(change: () => void): () => void {
    this.#open.push(change);
    return () => {
      const open = this.#open.length;
      this.#open = this.#open.filter((one) => one !== change);
      if (this.#open.length < open) change();
    };
  }

  /** Handles a crash. @param happened decides whether a pending transaction reached the database's log */
  interrupt(happened: () => boolean) {
    for (const change of this.#open) if (happened()) change();
    this.#open = [];
    for (const name of this.#volatile) this.#staged.delete(name);
    this.#volatile.clear();
  }

  #stateAfter(hash: Uint8Array): LedgerState {
    if (equalBytes(hash, this.tipHash)) return this.state;
    const staged = this.#staged.get(toHex(hash));
    if (!staged) throw new CodedError('PARENT_UNKNOWN', 'neither our tip nor staged');
    return applyBlock(this.#stateAfter(staged.block.header.parentHash), staged.block, this.#terms);
  }

  /** The header of a staged block, or else of the tip. Null for genesis. */
  #headerOf(hash: Uint8Array): Header | null {
    return (this.#staged.get(toHex(hash)) ?? this.committed.at(-1))?.block.header ?? null;
  }

  get tipHash(): Uint8Array {
    return this.committed.at(-1)?.hash ?? GENESIS_HASH;
  }
}
