import {
  type ConsensusMessage,
  encodeQc,
  MESSAGE_PROPOSE,
  MESSAGE_VOTE,
  type QuorumCertificate,
  STEP_COMMIT,
  STEP_DECIDE,
  STEP_PREPARE,
} from '#chain/consensus/consensus.ts';
import type { Validator } from '#chain/consensus/validators.ts';
import { encodeCanonical } from '#chain/encoding/canonical.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { QuorumCertificateSchema } from '#chain/gen/consensus_pb.ts';
import type { Behaviour, Liar } from './liar.ts';

/** A certificate without its signatures. */
type Claim = Omit<QuorumCertificate, 'signatures'>;

/**
 * Forges certificates, with invalid signatures or with its own one repeated. As the leader it uses one to justify its
 * own block, and otherwise to announce a decision.
 */
export function forge(liar: Liar): Behaviour {
  return {
    onSend(outgoing) {
      const { message } = outgoing;
      const { type, step, round } = message;
      if (type !== MESSAGE_PROPOSE || round === 0 || !liar.random.happens(0.5)) return [outgoing];
      return [step <= STEP_PREPARE ? { ...outgoing, message: withOwnBlock(liar, message) } : outgoing];
    },
    onForward: (message) => (liar.random.happens(0.5) ? altered(liar, message) : message),
    onTick() {
      const { state } = liar.node;
      const block = state && liar.random.happens(0.2) ? ownBlock(liar) : null;
      if (!state || !block) return;
      const { height, view } = state;
      const claim = { height, round: view.round, step: STEP_COMMIT, blockHash: block.blockHash };
      const content = { height, round: view.round, blockHash: block.blockHash };
      const message = { ...content, type: MESSAGE_PROPOSE, step: STEP_DECIDE, justify: certificate(liar, claim) };
      liar.send(liar.node.forge(message), liar.random.sample(liar.others, 2));
    },
  };
}

/** Alters the unsigned parts of a forwarded message: the body, the timeout certificate or the proof. */
function altered({ random }: Liar, message: ConsensusMessage): ConsensusMessage {
  const garbage = (bytes: Uint8Array) => Uint8Array.from(bytes, () => random.between(0, 256));
  const { block, timeout, proof } = message;
  if (block && random.happens(0.5)) return { ...message, block: garbage(block) };
  if (timeout && random.happens(0.5)) return { ...message, timeout: garbage(timeout) };
  return proof ? { ...message, proof: random.happens(0.5) ? garbage(proof) : null } : message;
}

/** Justifies a NEWROUND or a PREPARE with a forged prepareQC of a new block. A PREPARE also proposes that block. */
function withOwnBlock(liar: Liar, message: ConsensusMessage): ConsensusMessage {
  const block = ownBlock(liar);
  if (!block) return message;
  const { height, round, step } = message;
  const claim = { height, round: round - 1, step: STEP_PREPARE, blockHash: block.blockHash };
  return liar.node.forge({ ...message, ...(step === STEP_PREPARE && block), justify: certificate(liar, claim) });
}

/** A new block on the tip, which this node serves on request. */
function ownBlock(liar: Liar): { block: Uint8Array; blockHash: Uint8Array } | null {
  const { node, random } = liar;
  const { state } = node;
  const tip = node.disk.tip();
  if (!state || state.height !== tip.height + 1n) return null;
  const plan = {
    parent: tip.blockHash,
    height: state.height,
    timestamp_ms: tip.timestamp_ms + 1n,
    proposer: node.options.address,
    quorumCertificate: tip.commitQc ?? new Uint8Array(),
  };
  return node.disk.propose(plan, [Uint8Array.of(2, random.between(0, 256))]);
}

function certificate(liar: Liar, claim: Claim): Uint8Array {
  return liar.random.happens(0.5) ? ofOneSigner(liar, claim) : ofNobody(liar, claim);
}

/** Its own signature, once for each validator. The codec rejects that, so the fields are encoded directly. */
function ofOneSigner(liar: Liar, claim: Claim): Uint8Array {
  const vote = liar.node.forge({ ...claim, type: MESSAGE_VOTE });
  const own = { address: toHex(vote.address), signature: vote.signature };
  const signatures = validators(liar).map(() => own);
  return encodeCanonical(QuorumCertificateSchema, { ...claim, version: 1, thresholdSignature: { signatures } });
}

function ofNobody(liar: Liar, claim: Claim): Uint8Array {
  const signatures = validators(liar).map(({ address }) => ({ address, signature: new Uint8Array(64).fill(1) }));
  return encodeQc({ ...claim, signatures });
}

function validators({ node, world }: Liar): readonly Validator[] {
  return (node.state?.validators ?? world.keys.validators).list;
}
