import { toHex } from '#wasm/bytes.ts';
import type { SignedMessage } from '#wasm/ed25519/verify-format.ts';
import type { MainBlock } from './block.ts';
import { blob, join, uint } from './cbor-writer.ts';
import type { Certificate, Proposal, Vote } from './governance.ts';
import { ED25519_BYTES } from './hashes.ts';
import type { Witness } from './transaction.ts';

/** Signed messages start with a purpose tag and the network magic, so a signature cannot be reused in another role. */
const TRANSACTION = 1;
const REDEMPTION = 2;
const PROPOSAL = 4;
const VOTE = 6;
const BLOCK = 9;
const CERTIFICATE = 10;
const ARRAY_OF_2 = Uint8Array.of(0x82);
const ARRAY_OF_5 = Uint8Array.of(0x85);
const TRUE = Uint8Array.of(0xf5);
/** Order of the Ed25519 base point. */
const ORDER = 2n ** 252n + 27742317777372353535851937790883648493n;
/** These two prefixes start with ASCII digits. */
const BLOCK_PREFIX = Uint8Array.of(0x30, 0x31);
const CERTIFICATE_PREFIX = Uint8Array.of(0x30, 0x30);

export function signedByWitness({ type, key, signature }: Witness, id: Uint8Array, magic: number): SignedMessage {
  return signed(key, witnessMessage(type, id, magic), signature);
}

/** @param type the key type, as in the address */
export function witnessMessage(type: number, id: Uint8Array, magic: number): Uint8Array {
  return join(purpose(type === 0 ? TRANSACTION : REDEMPTION, magic), blob(id));
}

export function signedByDelegate(block: MainBlock, magic: number): SignedMessage {
  const { delegate, genesisKey, signedParts, signature } = block;
  return signed(delegate, blockMessage(genesisKey, signedParts, magic), signature);
}

/** @param parts previous hash and proof, slot, number and extra data, in their header encoding */
export function blockMessage(genesisKey: Uint8Array, parts: readonly Uint8Array[], magic: number): Uint8Array {
  return join(BLOCK_PREFIX, genesisKey, purpose(BLOCK, magic), ARRAY_OF_5, ...parts);
}

export function signedByIssuer({ epochBytes, issuer, delegate, signature }: Certificate, magic: number): SignedMessage {
  return signed(issuer, delegationMessage(delegate, epochBytes, magic), signature);
}

export function certificateMessage(delegate: Uint8Array, epoch: bigint, magic: number): Uint8Array {
  return delegationMessage(delegate, uint(epoch), magic);
}

function delegationMessage(delegate: Uint8Array, epochBytes: Uint8Array, magic: number): Uint8Array {
  return join(purpose(CERTIFICATE, magic), blob(join(CERTIFICATE_PREFIX, delegate, epochBytes)));
}

export function signedByProposer({ proposer, signedBytes, signature }: Proposal, magic: number): SignedMessage {
  return signed(proposer, join(purpose(PROPOSAL, magic), ARRAY_OF_5, signedBytes), signature);
}

export function signedByVoter({ voter, idBytes, signature }: Vote, magic: number): SignedMessage {
  return signed(voter, join(purpose(VOTE, magic), ARRAY_OF_2, idBytes, TRUE), signature);
}

function purpose(number: number, magic: number): Uint8Array {
  return join(Uint8Array.of(number), uint(magic));
}

/** Ed25519 uses the key without its chain code. */
function signed(key: Uint8Array, message: Uint8Array, signature: Uint8Array): SignedMessage {
  return { publicKey: key.subarray(0, ED25519_BYTES), message, signature: reduced(signature) };
}

/**
 * Cardano nodes reduce a signature's scalar modulo the order if it has fewer than 254 bits. Other implementations,
 * including our kernels, reject a scalar that is not below the order. Only a deliberately crafted signature has one.
 */
function reduced(signature: Uint8Array): Uint8Array {
  // A genesis file may contain a shorter signature.
  const highest = signature[63] ?? 0;
  if (highest < 0x10 || highest >= 0x20) return signature;
  const number = BigInt(`0x${toHex(signature.slice(32).reverse())}`);
  if (number < ORDER) return signature;
  const hex = (number - ORDER).toString(16).padStart(64, '0');
  return join(signature.subarray(0, 32), new Uint8Array(Buffer.from(hex, 'hex').reverse()));
}
