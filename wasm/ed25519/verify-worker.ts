import { verifyBatch } from './ed25519.ts';
import { unpackSignatures } from './verify-format.ts';

/** A pool task. Takes a packed list of signatures and returns one byte for each (1: valid). */
export default function verifyPacked(packed: Uint8Array): Uint8Array {
  return Uint8Array.from(verifyBatch(unpackSignatures(packed)), Number);
}
