import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import { withEd25519Kernel } from '#wasm/ed25519/kernel.ts';

/**
 * The verifiable random function ECVRF-EDWARDS25519-SHA512-ELL2 of RFC 9381. Each key and input have one 64-byte
 * output. Only the holder of the seed can compute it, and anyone with the public key can verify it.
 *
 * Of the two suites for this curve, ELL2 maps every input to the curve in a fixed number of steps, whereas TAI retries
 * until it succeeds. The arithmetic runs in the Ed25519 kernel (wasm/assembly/ecvrf/).
 *
 * The output is unique even for a maliciously chosen key: points must be canonically encoded, s must be below the group
 * order, and keys of small order are rejected. Proofs are not unique. The holder of the seed can create others with the
 * same output, by using another nonce or adding a point of small order to gamma. Always compare outputs, never proofs.
 */

export { VRF_OUTPUT_BYTES, VRF_PROOF_BYTES } from '#wasm/ed25519/vrf-kernel.ts';

/**
 * Computes the deterministic 80-byte proof, which contains the output (see vrfOutput).
 *
 * The seed is the validator's Ed25519 seed, and signatures and proofs derive their nonces from the same half of its
 * hash. A signature over the exact 32 bytes that the input maps to would reuse the proof's nonce and reveal the key. No
 * such signature exists, because these keys sign only protobuf messages that contain a domain or type and are longer
 * than 32 bytes (consensus messages, stream certificates, transactions). Never sign a bare hash or point with them.
 * @param seed 32 bytes
 * @param alpha the input, of any length
 * @throws CodedError SEED_INVALID
 */
export function vrfProve(seed: Uint8Array, alpha: Uint8Array): Uint8Array {
  const publicKey = publicKeyOf(seed);
  return withEd25519Kernel(({ vrf }) => vrf.prove(seed, publicKey, alpha));
}

/**
 * Returns the 64-byte output if `proof` is valid for this key and input. Otherwise returns null, even for a malformed
 * key or proof.
 */
export function vrfVerify(publicKey: Uint8Array, alpha: Uint8Array, proof: Uint8Array): Uint8Array | null {
  return withEd25519Kernel(({ vrf }) => vrf.verify(publicKey, alpha, proof));
}

/**
 * Extracts the output without verifying the proof. Use it only on proofs that were created here or already verified.
 * Returns null for a malformed proof.
 */
export function vrfOutput(proof: Uint8Array): Uint8Array | null {
  return withEd25519Kernel(({ vrf }) => vrf.output(proof));
}
