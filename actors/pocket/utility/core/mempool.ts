import { CodedError } from '../../../../runtime/errors.ts';
import { type ByteList, joinByteList } from '../../chain/encoding/byte-list.ts';
import { toHex } from '../../chain/encoding/hex.ts';
import { type BlockLimits, BlockSpace } from './block-space.ts';
import { getEvidence, type PreparedTransaction } from './prepared-transaction.ts';
import { claimSlotOf, type FilledSlots, hasSlot } from './slots.ts';

/** A full mempool refuses new transactions. Only unfunded ones are evicted. */
export interface MempoolLimits {
  readonly max_transactions: number;
  readonly max_bytes: number;
  readonly max_per_sender: number;
}

/** Above CROWDED, unfunded transactions are evicted until the mempool is down to ROOMY. */
const CROWDED = 0.9;
const ROOMY = 0.75;
/** A validator can sign evidence against itself for every height of the evidence age; one piece is enough to pause it. */
const MAX_EVIDENCE_PER_OFFENDER = 16;

interface Entry {
  readonly prepared: PreparedTransaction;
  /** Amount plus fee. */
  readonly cost: bigint;
  /** True once it is in this node's journal. Only then is the client told that it is accepted. */
  journaled: boolean;
  readonly account: Sender;
}

interface Sender {
  readonly entries: Set<string>;
  /** How many of its entries are claims or proofs, which do not count against the limits. */
  claims: number;
  /** Sum of the costs of its entries. */
  pending: bigint;
  /** The last known committed balance. */
  balance: bigint;
}

/** A transaction that was removed and can be deleted from the journal. */
export interface Dropped {
  readonly hash: Uint8Array;
  readonly journaled: boolean;
}

/** Accepted transactions in order of arrival. It has no clock and does no I/O. */
export class Mempool {
  readonly #limits: MempoolLimits;
  /** By hex hash; a Map iterates in order of insertion, which is the order of arrival. */
  readonly #entries = new Map<string, Entry>();
  readonly #byReplayKey = new Map<string, string>();
  readonly #senders = new Map<string, Sender>();
  /** Hex hashes of the evidence by offender. It goes ahead of everything. */
  readonly #evidence = new Map<string, Set<string>>();
  /** Hex hashes of claims and proofs by slot. They follow the evidence and do not count against the limits. */
  readonly #claims = new Map<string, string>();
  #claimBytes = 0;
  /** Hex hashes by last valid height, so that expiry does not scan the mempool. Height 0 never expires. */
  readonly #byLastHeight = new Map<bigint, Set<string>>();
  #bytes = 0;
  #journaledCount = 0;

  constructor(limits: MempoolLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#entries.size;
  }

  get bytes(): number {
    return this.#bytes;
  }

  /** True if a claim, a proof or evidence is pending. */
  get hasSlotted(): boolean {
    return this.#claims.size > 0 || this.#evidence.size > 0;
  }

  /** The transaction with this hex hash. */
  get(hash: string): PreparedTransaction | undefined {
    return this.#entries.get(hash)?.prepared;
  }

  /** The hex hash of the pending transaction with this replay key. */
  sameAs(replayKey: string): string | undefined {
    return this.#byReplayKey.get(replayKey);
  }

  isJournaled(hash: string): boolean {
    return this.#entries.get(hash)?.journaled ?? false;
  }

  markJournaled(hash: string): void {
    const entry = this.#entries.get(hash);
    if (entry === undefined || entry.journaled) return;
    entry.journaled = true;
    this.#journaledCount++;
  }

  get journaledCount(): number {
    return this.#journaledCount;
  }

  /** The transactions in this node's journal, oldest first. */
  journaled(): ByteList {
    return joinByteList(this.oldestJournaled(this.size).map(({ bytes }) => bytes));
  }

  /** What the sender's pending transactions cost together. */
  pendingOf(sender: string): bigint {
    return this.#senders.get(sender)?.pending ?? 0n;
  }

  /**
   * Checks the limits. A full mempool must not block slashing or payment for relays, so these have their own: one piece
   * of evidence per offender and height, up to MAX_EVIDENCE_PER_OFFENDER, and one claim and one proof per seat in a
   * session.
   * @throws CodedError MEMPOOL_FULL, SENDER_LIMIT
   */
  checkRoom(prepared: PreparedTransaction): void {
    const offender = offenderOf(prepared);
    if (offender !== null) this.#checkEvidence(prepared, offender);
    else if (prepared.claim !== null) this.#checkClaim(prepared);
    else this.#checkAll(prepared);
  }

  #checkAll(prepared: PreparedTransaction): void {
    const { max_transactions, max_bytes, max_per_sender } = this.#limits;
    const { transactions, bytes } = this.#shared;
    if (transactions >= max_transactions || bytes + prepared.bytes.length > max_bytes) {
      throw new CodedError('MEMPOOL_FULL', 'The mempool is full. Retry in a few seconds.', {
        ...{ transactions, bytes },
      });
    }
    this.#checkSender(prepared, max_per_sender);
  }

  #checkEvidence(prepared: PreparedTransaction, offender: string): void {
    this.#checkSender(prepared, 1);
    const limit = MAX_EVIDENCE_PER_OFFENDER;
    if ((this.#evidence.get(offender)?.size ?? 0) < limit) return;
    const message = `${limit} pieces of evidence against ${offender} are already pending. Retry after they are committed.`;
    throw new CodedError('SENDER_LIMIT', message, { sender: offender, limit });
  }

  #checkClaim(prepared: PreparedTransaction): void {
    const hash = this.#claims.get(claimSlotOf(prepared));
    if (hash === undefined) return;
    const message = `Transaction ${hash} is already pending for this claim. Retry only if it expires.`;
    throw new CodedError('SENDER_LIMIT', message, { hash });
  }

  #checkSender({ sender }: PreparedTransaction, limit: number): void {
    const account = this.#senders.get(sender);
    if (account === undefined || account.entries.size - account.claims < limit) return;
    throw new CodedError(
      'SENDER_LIMIT',
      `Too many pending transactions for ${sender} (limit ${limit}). Retry after some are committed.`,
      { sender, limit },
    );
  }

  /**
   * Adds a transaction. The caller has checked limits, duplicates and funds.
   * @param balance the sender's committed balance
   */
  add(prepared: PreparedTransaction, cost: bigint, balance: bigint, journaled: boolean): void {
    const { hashHex, replayHex, sender, transaction, bytes } = prepared;
    const account = this.#senders.get(sender) ?? { entries: new Set(), claims: 0, pending: 0n, balance };
    this.#senders.set(sender, account);
    this.#entries.set(hashHex, { prepared, cost, journaled, account });
    if (journaled) this.#journaledCount++;
    this.#byReplayKey.set(replayHex, hashHex);
    const offender = offenderOf(prepared);
    if (offender !== null) addTo(this.#evidence, offender, hashHex);
    if (prepared.claim !== null) {
      this.#claims.set(claimSlotOf(prepared), hashHex);
      account.claims++;
      this.#claimBytes += bytes.length;
    }
    this.#bytes += bytes.length;
    account.entries.add(hashHex);
    account.pending += cost;
    account.balance = balance;
    addTo(this.#byLastHeight, transaction.validUntilHeight, hashHex);
  }

  /** Removes a committed transaction, even if the block has it with a different signature. */
  removeCommitted(replayKey: string): Dropped | undefined {
    const hash = this.#byReplayKey.get(replayKey);
    return hash === undefined ? undefined : this.#remove(hash);
  }

  /** Drops the claims, proofs and evidence whose slots a committed block has filled. */
  dropFilled({ claims, offences }: FilledSlots): Dropped[] {
    const hashes = claims.flatMap((slot) => this.#claims.get(slot) ?? []);
    for (const { offender, height } of offences) {
      for (const hash of this.#evidence.get(offender) ?? []) {
        if (getEvidence(this.get(hash)!)!.first.height <= height) hashes.push(hash);
      }
    }
    return this.drop(hashes);
  }

  /** Drops those of the hex hashes that are still pending. */
  drop(hashes: readonly string[]): Dropped[] {
    return hashes.flatMap((hash) => (this.#entries.has(hash) ? this.#remove(hash) : []));
  }

  /** Drops transactions whose last valid height is below `nextHeight`. */
  expire(nextHeight: bigint): Dropped[] {
    const dropped: Dropped[] = [];
    for (const [last, hashes] of this.#byLastHeight) {
      if (last === 0n || last >= nextHeight) continue;
      for (const hash of hashes) dropped.push(this.#remove(hash));
    }
    return dropped;
  }

  /**
   * Records a sender's committed balance, and drops its newest transactions if it cannot pay all their fees.
   * Transactions whose fees are covered stay and wait for funds.
   */
  dropUnpayable(sender: string, balance: bigint, feeOf: (prepared: PreparedTransaction) => bigint): Dropped[] {
    const account = this.#senders.get(sender);
    if (account === undefined) return [];
    account.balance = balance;
    // Costs include fees.
    if (account.pending <= balance) return [];
    let left = balance;
    const dropped: Dropped[] = [];
    for (const hash of account.entries) {
      const fee = feeOf(this.#entries.get(hash)!.prepared);
      if (fee > left) dropped.push(this.#remove(hash));
      else left -= fee;
    }
    return dropped;
  }

  /**
   * If the mempool is nearly full, drops transactions whose senders can pay only the fee: the newest first, starting
   * with the sender that has the most. Unfunded transfers therefore cannot keep others out, but are kept while there is
   * room.
   */
  dropUnfunded(): Dropped[] {
    const dropped: Dropped[] = [];
    if (this.#fullness <= CROWDED) return dropped;
    const short = [...this.#senders.values()].filter(({ pending, balance }) => pending > balance);
    short.sort((a, b) => b.entries.size - a.entries.size);
    for (const account of short) {
      let left = account.balance;
      const unfunded = [...account.entries].filter((hash) => {
        const { cost } = this.#entries.get(hash)!;
        if (cost > left) return true;
        left -= cost;
        return false;
      });
      for (const hash of unfunded.reverse()) {
        if (this.#fullness <= ROOMY) return dropped;
        dropped.push(this.#remove(hash));
      }
    }
    return dropped;
  }

  /** From 0, empty, to 1. */
  get #fullness(): number {
    const { max_transactions, max_bytes } = this.#limits;
    const { transactions, bytes } = this.#shared;
    return Math.max(transactions / max_transactions, bytes / max_bytes);
  }

  /** What counts against the limits: everything except claims and proofs. */
  get #shared(): { transactions: number; bytes: number } {
    return { transactions: this.#entries.size - this.#claims.size, bytes: this.#bytes - this.#claimBytes };
  }

  /**
   * The candidates for a proposal: evidence, then claims and proofs, then the oldest of the rest. A transaction that its sender
   * cannot pay at the tip uses none of the limits.
   * @param excluded transactions that the ledger has already rejected for this proposal
   */
  candidates(limits: BlockLimits, excluded?: ReadonlySet<PreparedTransaction>): PreparedTransaction[] {
    const chosen: PreparedTransaction[] = [];
    const space = new BlockSpace(limits);
    /** The remaining balance of senders that cannot pay for all their transactions. */
    const short = new Map<Sender, bigint>();
    for (const { prepared, cost, account } of this.#inOrder()) {
      const fit = space.fit(prepared);
      if (fit === 'skip' || excluded?.has(prepared)) continue;
      if (account.pending > account.balance) {
        const left = (short.get(account) ?? account.balance) - cost;
        if (left < 0n) continue;
        short.set(account, left);
      }
      if (fit === 'full') break;
      space.take(prepared);
      chosen.push(prepared);
    }
    return chosen;
  }

  *#inOrder(): Generator<Entry> {
    for (const hashes of this.#evidence.values()) for (const hash of hashes) yield this.#entries.get(hash)!;
    for (const hash of this.#claims.values()) yield this.#entries.get(hash)!;
    for (const entry of this.#entries.values()) if (!hasSlot(entry.prepared)) yield entry;
  }

  /** The oldest transactions in this node's journal. */
  oldestJournaled(limit: number): PreparedTransaction[] {
    const oldest: PreparedTransaction[] = [];
    for (const { prepared, journaled } of this.#entries.values()) {
      if (oldest.length >= limit) break;
      if (journaled) oldest.push(prepared);
    }
    return oldest;
  }

  /** Transactions from a position on, oldest first. */
  page(offset: number, limit: number): PreparedTransaction[] {
    const page: PreparedTransaction[] = [];
    let position = 0;
    for (const { prepared } of this.#entries.values()) {
      if (position >= offset + limit) break;
      if (position >= offset) page.push(prepared);
      position++;
    }
    return page;
  }

  #remove(hash: string): Dropped {
    const { prepared, cost, journaled, account } = this.#entries.get(hash)!;
    this.#entries.delete(hash);
    if (journaled) this.#journaledCount--;
    const offender = offenderOf(prepared);
    if (offender !== null) deleteFrom(this.#evidence, offender, hash);
    this.#byReplayKey.delete(prepared.replayHex);
    this.#bytes -= prepared.bytes.length;
    if (prepared.claim !== null) {
      this.#claims.delete(claimSlotOf(prepared));
      account.claims--;
      this.#claimBytes -= prepared.bytes.length;
    }
    account.entries.delete(hash);
    account.pending -= cost;
    if (account.entries.size === 0) this.#senders.delete(prepared.sender);
    deleteFrom(this.#byLastHeight, prepared.transaction.validUntilHeight, hash);
    return { hash: prepared.hash, journaled };
  }
}

/** The hex address that evidence is against; null for other transactions. */
function offenderOf(prepared: PreparedTransaction): string | null {
  const evidence = getEvidence(prepared);
  return evidence === null ? null : toHex(evidence.address);
}

function addTo<K>(index: Map<K, Set<string>>, key: K, hash: string): void {
  const hashes = index.get(key);
  if (hashes === undefined) index.set(key, new Set([hash]));
  else hashes.add(hash);
}

function deleteFrom<K>(index: Map<K, Set<string>>, key: K, hash: string): void {
  const hashes = index.get(key)!;
  hashes.delete(hash);
  if (hashes.size === 0) index.delete(key);
}
