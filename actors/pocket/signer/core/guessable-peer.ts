import { base58 } from '@scure/base';
import { CodedError } from '#runtime/errors.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';

const SEED_BYTES = 32;
/** The identity multihash of libp2p's protobuf for an Ed25519 key, up to the key itself. */
const PEER_ID_PREFIX = [0x00, 0x24, 0x08, 0x01, 0x12, 0x20];

export function peerIdOfSeed(seed: Uint8Array): string {
  return base58.encode(Uint8Array.of(...PEER_ID_PREFIX, ...publicKeyOf(seed)));
}

/** The keys that examples and tests use: a number below 256 in either byte order, or one repeated byte. */
export function guessableSeeds(): Uint8Array[] {
  return Array.from({ length: 256 }, (_, byte) => [
    new Uint8Array(SEED_BYTES).fill(byte, -1),
    new Uint8Array(SEED_BYTES).fill(byte, 0, 1),
    new Uint8Array(SEED_BYTES).fill(byte),
  ]).flat();
}

/** @param fix what to do, as a sentence @throws SIGNER_PEER_GUESSABLE */
export function refuseGuessablePeers(peerIds: Iterable<string>, setting: string, fix: string): void {
  const guessable = new Set(guessableSeeds().map(peerIdOfSeed));
  const peerId = [...peerIds].find((one) => guessable.has(one));
  if (peerId === undefined) return;
  throw new CodedError(
    'SIGNER_PEER_GUESSABLE',
    `${setting} has the peer ID ${peerId}, whose private key is public, so anyone can connect as that peer. ${fix}`,
    { peerId },
  );
}
