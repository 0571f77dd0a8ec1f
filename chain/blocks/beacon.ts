import { vrfOutput, vrfProve, vrfVerify } from '../consensus/ecvrf.ts';
import { encodeCanonical, ensure, isUint64 } from '../encoding/canonical.ts';
import { equalBytes, toHex } from '../encoding/hex.ts';
import { HASH_BYTES } from '../encoding/sizes.ts';
import { BeaconInputSchema } from '../gen/block_pb.ts';
import { blockHash, type Header } from './block.ts';

/**
 * The random beacon: 32 bytes per block, which seed sessions and proof draws. From header version 2 on, it is the
 * proposer's VRF output over the previous beacon, so it does not depend on anything that the proposer chooses.
 */

/** Separates these proofs from those of leader election and relay mining, which may use the same key. */
const DOMAIN = 'potoroo/beacon/1';

/** By proof. A block's beacon is needed several times, and deriving it takes two square roots. */
const outputs = new WeakMap<Uint8Array, Uint8Array>();

/** Finds a validator's key by its hex address, as a ValidatorSet does. */
export interface ValidatorKeys {
  byAddress(address: string): { readonly publicKey: Uint8Array } | undefined;
}

interface BeaconInput {
  readonly networkId: string;
  readonly height: bigint;
  /** The beacon of the block at `height - 1`. */
  readonly previous: Uint8Array;
}

/** The proposer's proof for header field 14. @throws HEADER_MALFORMED, SEED_INVALID */
export function proveBeacon(seed: Uint8Array, input: BeaconInput): Uint8Array {
  return vrfProve(seed, encodeInput(input));
}

/**
 * The beacon of a verified header. A header of version 1 has no proof, and its hash takes the place of the beacon.
 * @throws HEADER_MALFORMED if the proof cannot be decoded
 */
export function beaconOf(header: Header): Uint8Array {
  if (header.beacon === undefined) return blockHash(header);
  const output = outputOf(header.beacon.proof);
  ensure(output !== null, 'HEADER', 'beacon_proof', 'is not a VRF proof');
  return output.slice(0, HASH_BYTES);
}

/**
 * True if the header needs no proof, or has a valid one by its proposer. A block that is proposed again in a later
 * round keeps its header, so the proposer is not always the leader of the deciding round.
 * @param validators the validators of the header's height
 */
export function hasValidBeaconProof(header: Header, validators: ValidatorKeys): boolean {
  const { beacon, networkId, height, proposerAddress } = header;
  if (beacon === undefined) return true;
  const proposer = validators.byAddress(toHex(proposerAddress));
  if (proposer === undefined) return false;
  const input = encodeInput({ networkId, height, previous: beacon.previous });
  const output = vrfVerify(proposer.publicKey, input, beacon.proof);
  if (output !== null) outputs.set(beacon.proof, output);
  return output !== null;
}

/** True if the header's proof is over its parent's beacon. Once a chain has the beacon, every later header needs it. */
export function continuesBeacon(header: Header, parent: Header): boolean {
  if (header.beacon === undefined) return parent.beacon === undefined;
  if (parent.beacon === undefined) return equalBytes(header.beacon.previous, header.parentHash);
  const output = outputOf(parent.beacon.proof);
  return output !== null && equalBytes(header.beacon.previous, output.subarray(0, HASH_BYTES));
}

function outputOf(proof: Uint8Array): Uint8Array | null {
  const output = outputs.get(proof) ?? vrfOutput(proof);
  if (output !== null) outputs.set(proof, output);
  return output;
}

function encodeInput({ networkId, height, previous }: BeaconInput): Uint8Array {
  ensure(isUint64(height) && height > 0n, 'HEADER', 'height', 'must be from 1 to 2^64 - 1');
  ensure(previous.length === HASH_BYTES, 'HEADER', 'prev_beacon', 'must be 32 bytes');
  return encodeCanonical(BeaconInputSchema, { domain: DOMAIN, networkId, height, previous });
}
