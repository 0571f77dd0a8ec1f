import { merkleRoot } from './body-proof.ts';
import { blob, head, join, list, record, text, uint } from './cbor-writer.ts';
import type { Version } from './governance.ts';
import { digest } from './hashes.ts';
import { blockMessage } from './signing.ts';

const EMPTY_MAP = head(5, 0);
/** SSC is never run, so blocks carry an empty payload. */
const EMPTY_LOTTERY = record(uint(3), join(head(6, 258), head(4, 0)));
const LOTTERY_PROOF = record(uint(3), blob(digest(EMPTY_MAP)));

export interface ForgedBlock {
  /** A block in its stored form, or a transaction without its witnesses. */
  readonly bytes: Uint8Array;
  readonly hash: Uint8Array;
}

/** A transaction and its witnesses, kept separate because a block hashes them separately. */
export interface SignedTransaction extends ForgedBlock {
  readonly witnesses: Uint8Array;
}

/** The inputs for forging a block. */
export interface BlockPlan {
  readonly magic: number;
  /** Slots per epoch. */
  readonly slots: bigint;
  readonly previous: Uint8Array;
  readonly slot: bigint;
  readonly number: bigint;
  /** The genesis key that the block is issued for. */
  readonly genesisKey: Uint8Array;
  /** The delegation certificate from that key to the signer. */
  readonly delegationCertificate: Uint8Array;
  readonly version: Version;
  readonly application: { readonly name: string; readonly version: number };
  readonly transactions: readonly Pick<SignedTransaction, 'bytes' | 'witnesses'>[];
  readonly certificates: readonly Uint8Array[];
  readonly proposal: Uint8Array | undefined;
  readonly votes: readonly Uint8Array[];
}

/** Forges a main block. @param sign signs with the delegate key of the certificate */
export function makeBlock(parts: BlockPlan, sign: (message: Uint8Array) => Uint8Array): ForgedBlock {
  const { magic, slots, slot, transactions, version, application, proposal, genesisKey } = parts;
  const payments = list(...transactions.map((one) => record(one.bytes, one.witnesses)));
  const certificates = list(...parts.certificates);
  const update = record(proposal === undefined ? record() : record(proposal), list(...parts.votes));
  const root = merkleRoot(transactions.map(({ bytes }) => bytes));
  const witnesses = digest(list(...transactions.map((one) => one.witnesses)));
  const proof = record(
    record(uint(transactions.length), blob(root), blob(witnesses)),
    LOTTERY_PROOF,
    blob(digest(certificates)),
    blob(digest(update)),
  );
  const signedParts = [
    join(blob(parts.previous), proof),
    record(uint(slot / slots), uint(slot % slots)),
    record(uint(parts.number)),
    record(
      record(...version.map(uint)),
      record(text(application.name), uint(application.version)),
      EMPTY_MAP,
      blob(digest(record(EMPTY_MAP))),
    ),
  ] as const;
  const signature = sign(blockMessage(genesisKey, signedParts, magic));
  const signed = record(uint(2), record(parts.delegationCertificate, blob(signature)));
  const consensus = record(signedParts[1], blob(genesisKey), signedParts[2], signed);
  // Previous hash and proof are two fields.
  const header = join(head(4, 5), uint(magic), signedParts[0], consensus, signedParts[3]);
  const body = record(payments, EMPTY_LOTTERY, certificates, update);
  return made(1, header, record(header, body, record(EMPTY_MAP)));
}

/**
 * Creates an epoch boundary block without a leader list. That of epoch 0 starts a private network and is identical on
 * all nodes.
 * @param number the previous block's number
 */
export function makeBoundaryBlock(magic: number, previous: Uint8Array, epoch: bigint, number: bigint): ForgedBlock {
  const leaders = list();
  const consensusData = record(uint(epoch), record(uint(number)));
  const header = record(uint(magic), blob(previous), blob(digest(leaders)), consensusData, record(EMPTY_MAP));
  return made(0, header, record(header, leaders, record(EMPTY_MAP)));
}

function made(kind: number, header: Uint8Array, block: Uint8Array): ForgedBlock {
  return { bytes: record(uint(kind), block), hash: digest(record(uint(kind), header)) };
}
