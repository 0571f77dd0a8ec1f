import { equalBytes } from '#wasm/bytes.ts';
import { verifyAll, verifyBatch } from '#wasm/ed25519/ed25519.ts';
import { verifyPlain } from '#wasm/ed25519/plain.ts';
import type { SignedMessage } from '#wasm/ed25519/verify-format.ts';
import { type Block, headerHashInput, type MainBlock } from './block.ts';
import { merkleRoot } from './body-proof.ts';
import { blob, list, uint } from './cbor-writer.ts';
import { digests } from './hashes.ts';
import { signedByDelegate, signedByIssuer, signedByProposer, signedByVoter, signedByWitness } from './signing.ts';

/** A block with the results of all checks that need no ledger state. The ledger decides whether to accept it. */
export interface CheckedBlock {
  readonly block: Block;
  readonly hash: Uint8Array;
  /** Transaction ids. */
  readonly ids: readonly Uint8Array[];
  readonly proposalId: Uint8Array | undefined;
  /** The first part of the body that does not match the proof in the header. */
  readonly unproven: string | undefined;
  /** The block, witnesses, certificates, proposal and votes whose signatures are invalid. */
  readonly unsigned: ReadonlySet<object>;
  /** The certificates and votes whose signatures are valid only for their shortest form, which is a deviation. */
  readonly signedIfShortened: ReadonlySet<object>;
}

const NO_WITNESSES = list();

/**
 * Computes the hashes and verifies the signatures of many blocks in batches, four times faster than one by one.
 * @param isNew false verifies by ZIP-215 (wasm/ed25519/ed25519.ts), which suits historical blocks; true verifies one by
 * one, by the Haskell node's rule
 */
export function checkBlocks(blocks: readonly Block[], magic: number, isNew = false): CheckedBlock[] {
  const batch = new HashBatch();
  const plans = blocks.map((block) => planOf(block, batch));
  const hashes = digests(batch.messages);
  const signatures = new Map<SignedMessage, object>();
  const unsigned = new Set<object>();
  const signedIfShortened = new Set<object>();
  const checked = blocks.map((block, i): CheckedBlock => {
    const { header, claims } = plans[i] as Plan;
    const hash = hashes[header] as Uint8Array;
    const wrong = claims.find(({ message, proof }) => !equalBytes(hashes[message] as Uint8Array, proof));
    if (block.kind === 'boundary')
      return { block, hash, ids: [], proposalId: undefined, unproven: undefined, unsigned, signedIfShortened };
    const next = header + 1 + block.transactions.length;
    const ids = hashes.slice(header + 1, next);
    collectSignatures(block, ids, magic, signatures);
    const unproven = unprovenTransactions(block) ?? wrong?.part;
    return { block, hash, ids, proposalId: block.proposal && hashes[next], unproven, unsigned, signedIfShortened };
  });
  const messages = [...signatures.keys()];
  if (isNew || !verifyAll(messages)) {
    const verdicts = isNew ? messages.map(verifyPlain) : verifyBatch(messages);
    for (const [i, message] of messages.entries()) if (!verdicts[i]) unsigned.add(signatures.get(message) as object);
    for (const [message, carrier] of blocks.flatMap((block) => shortenedSignatures(block, magic))) {
      if (!unsigned.has(carrier) || !verifyAll([message])) continue;
      unsigned.delete(carrier);
      signedIfShortened.add(carrier);
    }
  }
  return checked;
}

/** The signatures of certificates and votes that have a signed field in a long form, over the shortest form. */
function shortenedSignatures(block: Block, magic: number): [SignedMessage, object][] {
  const signatures: [SignedMessage, object][] = [];
  if (block.kind === 'boundary') return signatures;
  for (const one of block.certificates) {
    const epochBytes = uint(one.epoch);
    if (!equalBytes(epochBytes, one.epochBytes)) signatures.push([signedByIssuer({ ...one, epochBytes }, magic), one]);
  }
  for (const one of block.votes) {
    const idBytes = blob(one.proposal);
    if (!equalBytes(idBytes, one.idBytes)) signatures.push([signedByVoter({ ...one, idBytes }, magic), one]);
  }
  return signatures;
}

/** Positions of a block's hashes in the batch. The header is followed by the transactions and the proposal. */
interface Plan {
  readonly header: number;
  readonly claims: readonly Claim[];
}

/** A part of the body, and the hash that the header gives for it. */
interface Claim {
  readonly part: string;
  readonly message: number;
  readonly proof: Uint8Array;
}

/** A batch of messages to hash. The empty parts that most blocks share are hashed once. */
class HashBatch {
  readonly messages: Uint8Array[] = [];
  readonly #short = new Map<number, number>();

  add(message: Uint8Array): number {
    return this.messages.push(message) - 1;
  }

  /** Returns the position of a message, adding it only if it is new. */
  share(message: Uint8Array): number {
    if (message.length > 4) return this.add(message);
    let name = message.length;
    for (const byte of message) name = name * 256 + byte;
    const known = this.#short.get(name);
    if (known !== undefined) return known;
    const added = this.add(message);
    this.#short.set(name, added);
    return added;
  }
}

function planOf(block: Block, batch: HashBatch): Plan {
  const isMain = block.kind === 'main';
  const header = batch.add(headerHashInput(!isMain, block.header));
  const claim = (part: string, bytes: Uint8Array, proof: Uint8Array): Claim => ({
    part,
    message: batch.share(bytes),
    proof,
  });
  if (!isMain) return { header, claims: [] };
  const { transactions, proposal, proof } = block;
  for (const { bytes } of transactions) batch.add(bytes);
  if (proposal !== undefined) batch.add(proposal.bytes);
  const witnesses = transactions.length === 0 ? NO_WITNESSES : list(...transactions.map((one) => one.witnessBytes));
  const claims = [
    claim('witnesses', witnesses, proof.witnesses),
    claim('delegation certificates', block.certificateBytes, proof.certificates),
    claim('update', block.updateBytes, proof.update),
  ];
  return { header, claims };
}

function unprovenTransactions({ proof, transactions }: MainBlock): string | undefined {
  if (proof.transactions !== transactions.length) return 'transaction count';
  const root = merkleRoot(transactions.map(({ bytes }) => bytes));
  return equalBytes(proof.merkleRoot, root) ? undefined : 'transactions';
}

/** Collects every signature in the block, with the object that carries it. */
function collectSignatures(
  block: MainBlock,
  ids: readonly Uint8Array[],
  magic: number,
  signatures: Map<SignedMessage, object>,
): void {
  signatures.set(signedByDelegate(block, magic), block);
  for (const [i, { witnesses }] of block.transactions.entries())
    for (const witness of witnesses) signatures.set(signedByWitness(witness, ids[i] as Uint8Array, magic), witness);
  for (const certificate of block.certificates) signatures.set(signedByIssuer(certificate, magic), certificate);
  if (block.proposal !== undefined) signatures.set(signedByProposer(block.proposal, magic), block.proposal);
  for (const vote of block.votes) signatures.set(signedByVoter(vote, magic), vote);
}
