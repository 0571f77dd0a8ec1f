import { fromBinary, toBinary } from '@bufbuild/protobuf';
import type { SignRequest } from '#actors/pocket/signer/protocol.ts';
import { bodyRoot } from '#chain/blocks/block.ts';
import { MESSAGE_VOTE, type SignedView, STEP_COMMIT, STEP_NEWROUND, STEP_PREPARE } from '#chain/consensus/consensus.ts';
import type { ValidatorSet } from '#chain/consensus/validators.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { BlockHeaderSchema, BlockSchema } from '#chain/gen/block_pb.ts';
import { QuorumCertificateSchema } from '#chain/gen/consensus_pb.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import { hexOf, memoize } from '../kit/memoize.ts';
import type { Committed } from './node/disk.ts';

/** What must hold at every step of every run. */
export type Invariant =
  /** Two honest nodes never commit different blocks at one height. */
  | 'agreement'
  /** A block that an honest node commits has votes from more than two thirds of the voting power. */
  | 'quorum'
  /** An honest key signs one block for each height, round, step and type. */
  | 'double_vote'
  /** An honest node votes against its lock only if a quorum has since prepared the other block. */
  | 'lock'
  /** An honest node votes for a block of an undecided height only when the block is on its disk. */
  | 'durability'
  /** An honest node executes only the transactions that a header commits to. The ledger does not check that. */
  | 'body'
  /** Honest nodes have one state at one height. */
  | 'state'
  /** Honest nodes find the same scheduled leader for a view, whether they voted, synced or restarted. */
  | 'leader'
  /** An honest node accuses only Byzantine nodes, because the accused is disconnected. */
  | 'accusation'
  /** After the faults, all honest nodes make progress, and the validators among them vote. */
  | 'liveness'
  /** Within a stated time after a passing trouble, a node behaves like one that never had it. */
  | 'recovery'
  /** A remote signer leaves a broken node in time, and stays with a healthy one. */
  | 'lease'
  /** A connected validator votes again within ten blocks. */
  | 'rejoin'
  /** A chain resumes within a few rounds of having a quorum. */
  | 'resume'
  /** A transfer that waits with a connected quorum is committed within a few rounds, whatever the empty interval. */
  | 'latency'
  /** Blocks keep the limit on their rate, and an early one costs no round. */
  | 'rate'
  /** Every validator that can be dialled is connected, and no full node loses its slot. */
  | 'connections'
  /** A transfer reaches every validator, and crosses its links about twice at most. */
  | 'gossip'
  /** Messages and journal bytes are bounded for each block. */
  | 'traffic'
  /** They fall to a trickle during a halt. */
  | 'trickle'
  /** The status of every node names the cause of a halt. */
  | 'status'
  /** A compact proposal is restored to the bytes that were sent, with at most one request. */
  | 'compact'
  /** A node executes one draft per height, only a leader's, and uses it only for the same block. */
  | 'preview'
  /** No `invariant()` of the consensus core or the signer rules fails. */
  | 'assertion'
  /** No input crashes a core. */
  | 'crash';

/** An invariant does not hold. */
export class Violation extends Error {
  readonly invariant: Invariant;

  constructor(invariant: Invariant, message: string, options?: ErrorOptions) {
    super(`${invariant}: ${message}`, options);
    this.name = 'Violation';
    this.invariant = invariant;
  }
}

/** The part of a simulated node that the checker reads. */
interface CheckedNode {
  readonly name: string;
  readonly options: { readonly address: Uint8Array; readonly liar: boolean };
  readonly disk: { readonly committed: readonly Committed[]; isDurable(hash: Uint8Array): boolean };
}

/** A view, and the hex address of the validator that the schedule names for it. */
export interface LedView {
  readonly height: bigint;
  readonly round: number;
  readonly leader: string;
}

export type CastVote = Pick<SignRequest, 'height' | 'round' | 'step' | 'blockHash'>;

interface Lock {
  readonly height: bigint;
  readonly round: number;
  readonly blockHash: string;
}

/**
 * Observes every signature and commit. It shares no code with the rules that it checks: it decodes certificates field
 * by field, and accepts a signature only if it has seen it being made.
 */
export class InvariantChecker {
  /** The validator set of each height, as the first honest node computed it. The index is height - 1. */
  readonly #sets: ValidatorSet[];
  /** All vote signatures, by position and block, then by validator. */
  readonly #votes = new Map<string, Map<string, string>>();
  /** The blocks that honest keys signed, through any node, by key and position. */
  readonly #contents = new Map<string, string>();
  /** Each key's last COMMIT vote. */
  readonly #locks = new Map<string, Lock>();
  /** The height of each node's last vote. */
  readonly #voted = new Map<CheckedNode, bigint>();
  /** The block that each checked certificate proves. Most nodes commit the very same objects. */
  readonly #proven = new WeakMap<Uint8Array, Uint8Array>();
  readonly #leaders = new Map<string, string>();
  readonly #blocks: string[] = [];
  readonly #states: string[] = [];

  /** @param validators the genesis set */
  constructor(validators: ValidatorSet) {
    this.#sets = [validators];
  }

  /** Heights that an honest node has committed. */
  get height(): number {
    return this.#blocks.length;
  }

  /** Records a signature by any key, honest or not. */
  made(address: Uint8Array, view: SignedView, signature: Uint8Array) {
    if (view.type !== MESSAGE_VOTE || !view.blockHash) return;
    const position = positionOf(view.height, view.round, view.step, toHex(view.blockHash));
    const votes = this.#votes.get(position) ?? new Map<string, string>();
    this.#votes.set(position, votes);
    votes.set(toHex(address), toHex(signature));
  }

  /** Checks a signature that a node's signer has released. */
  released(node: CheckedNode, request: SignRequest) {
    if (node.options.liar || request.step === STEP_NEWROUND || !request.blockHash) return;
    const blockHash = toHex(request.blockHash);
    const { height, round, step, type } = request;
    const key = hexOf(node.options.address);
    const position = `${height}/${round}/${step}/${type}`;
    const earlier = this.#contents.get(`${key} ${position}`);
    if (earlier !== undefined && earlier !== blockHash) {
      throw new Violation('double_vote', `${node.name} ${position} signs ${short(blockHash)} after ${short(earlier)}`);
    }
    this.#contents.set(`${key} ${position}`, blockHash);
    if (type !== MESSAGE_VOTE) return;
    // A PREPARE vote is signed ahead of its block, and checked when the core uses it.
    if (step === STEP_PREPARE) this.#checkLock(node, { height, round, blockHash });
    else this.cast(node, request);
    if (step === STEP_COMMIT) this.#locks.set(key, { height, round, blockHash });
  }

  /** Checks a node's own vote when it is sent, or counted towards a QC. */
  cast(node: CheckedNode, vote: CastVote) {
    if (node.options.liar || !vote.blockHash) return;
    const blockHash = toHex(vote.blockHash);
    if (!node.disk.isDurable(vote.blockHash) && !this.#isDecided(node, vote, blockHash)) {
      const position = `${node.name} ${vote.height}/${vote.round}/${vote.step}`;
      throw new Violation('durability', `${position} votes for ${short(blockHash)}, which a crash would lose`);
    }
    this.#voted.set(node, vote.height);
  }

  /** Checks a block that a node's core passes to its ledger. */
  executing(node: CheckedNode, block: Uint8Array) {
    if (node.options.liar || hasOwnBody(block)) return;
    throw new Violation('body', `${node.name} executes transactions that are not those of their header`);
  }

  /** Checks a view that a node has entered. */
  entered(node: CheckedNode, { height, round, leader }: LedView) {
    if (node.options.liar) return;
    const view = `${height}/${round}`;
    const known = this.#leaders.get(view) ?? leader;
    if (known !== leader)
      throw new Violation('leader', `${node.name} follows ${short(leader)} in ${view}, others ${short(known)}`);
    this.#leaders.set(view, leader);
  }

  /** True if the node has voted above this height, or is not a validator now. */
  takesPart(node: CheckedNode, height: number): boolean {
    const isValidator = this.#sets.at(-1)?.byAddress(toHex(node.options.address)) !== undefined;
    return !isValidator || (this.#voted.get(node) ?? 0n) > BigInt(height);
  }

  /** A signer with a slow disk can release a vote after its node has committed another block. */
  #isDecided(node: CheckedNode, { height, round }: CastVote, blockHash: string): boolean {
    const voters = this.#votes.get(positionOf(height, round, STEP_COMMIT, blockHash))?.keys() ?? [];
    return node.disk.committed.length >= height || this.#isQuorum(height, voters);
  }

  #checkLock(node: CheckedNode, vote: Lock) {
    const lock = this.#locks.get(hexOf(node.options.address));
    if (!lock || lock.height !== vote.height || lock.blockHash === vote.blockHash) return;
    for (let round = lock.round + 1; round < vote.round; round++) {
      const voters = this.#votes.get(positionOf(vote.height, round, STEP_PREPARE, vote.blockHash));
      if (voters && this.#isQuorum(vote.height, voters.keys())) return;
    }
    const { height, round, blockHash } = vote;
    throw new Violation(
      'lock',
      `${node.name} votes in ${height}/${round} for ${short(blockHash)}, locked on ${short(lock.blockHash)} since round ${lock.round}`,
    );
  }

  /** Checks a block that a node has committed. */
  committed(node: CheckedNode, height: number) {
    const last = node.disk.committed[height - 1]!;
    if (node.options.liar) return;
    const hash = toHex(last.hash);
    this.#blocks[height - 1] ??= hash;
    if (this.#blocks[height - 1] !== hash) {
      const other = short(this.#blocks[height - 1]!);
      throw new Violation('agreement', `${node.name} commits ${short(hash)} at height ${height}, others ${other}`);
    }
    if (this.#proven.get(last.commitQc) !== last.bytes) this.#checkQuorum(node.name, height, last);
    this.#proven.set(last.commitQc, last.bytes);
    const { hash: stateHash, validators } = last.state;
    const members = validators.list.map(({ address, power }) => `${hexOf(address)} ${power}`);
    const state = `${toHex(stateHash)} ${members}`;
    this.#sets[height] ??= validators;
    this.#states[height - 1] ??= state;
    if (this.#states[height - 1] !== state) {
      throw new Violation('state', `${node.name} has another state than the others at height ${height}`);
    }
  }

  #checkQuorum(name: string, height: number, { bytes, commitQc }: Committed) {
    const header = fromBinary(BlockSchema, bytes).blockHeader!;
    const hash = toHex(sha256(toBinary(BlockHeaderSchema, header)));
    const qc = fromBinary(QuorumCertificateSchema, commitQc);
    const genuine = this.#votes.get(positionOf(BigInt(height), qc.round, STEP_COMMIT, hash));
    const voters = new Set<string>();
    for (const { address, signature } of qc.thresholdSignature?.signatures ?? []) {
      if (genuine?.get(address) === toHex(signature)) voters.add(address);
    }
    const fits = qc.height === BigInt(height) && qc.step === STEP_COMMIT && toHex(qc.blockHash) === hash;
    if (fits && this.#isQuorum(qc.height, voters)) return;
    throw new Violation(
      'quorum',
      `${name} commits ${short(hash)} at height ${height} on ${voters.size} genuine votes of ${this.#sets[height - 1]?.list.length} validators`,
    );
  }

  /** True if the distinct voters hold more than two thirds of the height's voting power. */
  #isQuorum(height: bigint, voters: Iterable<string>): boolean {
    const names = new Set(voters);
    let all = 0n;
    let agreed = 0n;
    for (const { address, power } of this.#sets[Number(height) - 1]?.list ?? []) {
      all += power;
      if (names.has(toHex(address))) agreed += power;
    }
    return 3n * agreed > 2n * all;
  }
}

const hasOwnBody = memoize((block: Uint8Array): boolean => {
  const { blockHeader, transactions } = fromBinary(BlockSchema, block);
  return toHex(bodyRoot(transactions)) === toHex(blockHeader!.bodyRoot);
});

function positionOf(height: bigint, round: number, step: number, blockHash: string): string {
  return `${height}/${round}/${step}/${blockHash}`;
}

function short(blockHash: string): string {
  return blockHash.slice(0, 6);
}
