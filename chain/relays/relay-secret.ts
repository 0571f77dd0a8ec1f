import { vrfOutput, vrfProve, vrfVerify } from '../consensus/ecvrf.ts';

/**
 * The secret that decides which relays of a session count. The gateway cannot compute it and the servicer cannot choose
 * it, so neither can retry a relay until it counts.
 */

const DOMAIN = new TextEncoder().encode('potoroo/relay/session/1\n');
const SECRET_BYTES = 32;

/**
 * The secret and its VRF proof. Both must stay in the servicer until the claim is proved.
 * @param seed the servicer's private key
 */
export function proveRelaySecret(seed: Uint8Array, sessionId: Uint8Array): { proof: Uint8Array; secret: Uint8Array } {
  const proof = vrfProve(seed, inputOf(sessionId));
  return { proof, secret: vrfOutput(proof)!.slice(0, SECRET_BYTES) };
}

/** The secret that the proof shows, or null if the proof is invalid. */
export function verifyRelaySecret(publicKey: Uint8Array, sessionId: Uint8Array, proof: Uint8Array): Uint8Array | null {
  return vrfVerify(publicKey, inputOf(sessionId), proof)?.slice(0, SECRET_BYTES) ?? null;
}

function inputOf(sessionId: Uint8Array): Uint8Array {
  return Uint8Array.from([...DOMAIN, ...sessionId]);
}
