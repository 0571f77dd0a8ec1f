import type { Rules, VerifiedQc } from '#actors/pocket/consensus/core/rules.ts';
import {
  type ConsensusMessage,
  encodeQc,
  MESSAGE_VOTE,
  type PartialSignature,
  type QuorumCertificate,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import { isQuorumOf, type ValidatorSet } from '#chain/consensus/validators.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { SimulatedNode } from '../node/node.ts';

/** Byzantine validators share their votes, certificates and keys. */
export class Coalition {
  readonly members: SimulatedNode[] = [];
  /** True if a member forges certificates. */
  forges = false;
  /** The prepareQCs of the current height, by block and round. */
  readonly #prepareQcs = new Map<string, VerifiedQc>();
  readonly #votes = new Map<string, PartialSignature[]>();
  #height = 0n;

  has(address: Uint8Array): boolean {
    return this.members.some((member) => equalBytes(member.options.address, address));
  }

  /** Stores the certificates that a message carries. */
  learn(rules: Rules, message: ConsensusMessage) {
    if (!message.justify) return;
    try {
      const qc = rules.decodeQc(message.justify);
      if (qc.step === STEP_PREPARE) this.#keep({ qc, bytes: message.justify });
    } catch {
      // Ignore an invalid certificate.
    }
  }

  #keep(one: VerifiedQc) {
    if (one.qc.height < this.#height) return;
    if (one.qc.height > this.#height) {
      this.#height = one.qc.height;
      this.#prepareQcs.clear();
      this.#votes.clear();
    }
    this.#prepareQcs.set(`${one.qc.round} ${toHex(one.qc.blockHash)}`, one);
  }

  /** The prepareQC of a height's earliest round, which is the most dangerous one to build on. */
  stalest(height: bigint): VerifiedQc | null {
    if (height !== this.#height) return null;
    return [...this.#prepareQcs.values()].reduce<VerifiedQc | null>(
      (worst, one) => (worst && worst.qc.round <= one.qc.round ? worst : one),
      null,
    );
  }

  /** True if the members can attack a lock of this view. */
  isReady(height: bigint, round: number): boolean {
    const stalest = this.stalest(height);
    return this.forges || (stalest !== null && stalest.qc.round < round);
  }

  /** Counts a vote, and adds the same vote from every member. Returns the certificate once there is a quorum. */
  collect(vote: ConsensusMessage, validators: ValidatorSet): VerifiedQc | null {
    const { height, round, step, blockHash } = vote;
    if (vote.type !== MESSAGE_VOTE || !blockHash) return null;
    const key = `${height}/${round}/${step} ${toHex(blockHash)}`;
    const votes = this.#votes.getOrInsertComputed(key, () => this.#own(vote));
    const wasQuorum = isQuorumOf(validators, votes);
    if (wasQuorum || votes.some(({ address }) => equalBytes(address, vote.address))) return null;
    votes.push({ address: vote.address, signature: vote.signature });
    if (!isQuorumOf(validators, votes)) return null;
    const qc: QuorumCertificate = { height, round, step, blockHash, signatures: [...votes] };
    const certified = { qc, bytes: encodeQc(qc) };
    if (step === STEP_PREPARE) this.#keep(certified);
    return certified;
  }

  #own({ height, round, step, blockHash }: ConsensusMessage): PartialSignature[] {
    return this.members.map((member) => {
      const { address, signature } = member.forge({ type: MESSAGE_VOTE, height, round, step, blockHash });
      return { address, signature };
    });
  }
}
