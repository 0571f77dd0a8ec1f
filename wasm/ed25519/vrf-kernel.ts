import type { KernelExports } from '../kernel.ts';
import { PUBLIC_KEY_BYTES } from './verify-format.ts';

export const VRF_PROOF_BYTES = 80;
export const VRF_OUTPUT_BYTES = 64;
const SEED_BYTES = 32;

type Pointer = WebAssembly.Global<'i32'>;

/** The exports of wasm/assembly/ecvrf/ecvrf.ts, which is part of the Ed25519 kernel. */
export interface VrfExports extends KernelExports {
  readonly VRF_KEY: Pointer;
  readonly VRF_SEED: Pointer;
  readonly VRF_PROOF: Pointer;
  readonly VRF_OUTPUT: Pointer;
  vrfBeginInput(): void;
  vrfAddInput(bytes: number, length: number): void;
  vrfVerify(): number;
  vrfOutput(): number;
  vrfProve(): void;
}

/** ECVRF-EDWARDS25519-SHA512-ELL2 (RFC 9381) on an instance of the Ed25519 kernel. */
export class VrfKernel {
  readonly #exports: VrfExports;
  readonly #key: Uint8Array;
  readonly #seed: Uint8Array;
  readonly #proof: Uint8Array;
  readonly #output: Uint8Array;
  readonly #input: Uint8Array;

  /** @param input a scratch buffer in the kernel's memory. Longer inputs pass through it in parts. */
  constructor(exports: VrfExports, input: Uint8Array) {
    const { buffer } = exports.memory;
    this.#exports = exports;
    this.#key = new Uint8Array(buffer, exports.VRF_KEY.value, PUBLIC_KEY_BYTES);
    this.#seed = new Uint8Array(buffer, exports.VRF_SEED.value, SEED_BYTES);
    this.#proof = new Uint8Array(buffer, exports.VRF_PROOF.value, VRF_PROOF_BYTES);
    this.#output = new Uint8Array(buffer, exports.VRF_OUTPUT.value, VRF_OUTPUT_BYTES);
    this.#input = input;
  }

  /** @param seed 32 bytes @param publicKey the seed's public key */
  prove(seed: Uint8Array, publicKey: Uint8Array, alpha: Uint8Array): Uint8Array {
    this.#seed.set(seed);
    this.#writeInput(publicKey, alpha);
    this.#exports.vrfProve();
    return this.#proof.slice();
  }

  /** Returns the output of a valid proof, and null otherwise, also for wrong lengths. */
  verify(publicKey: Uint8Array, alpha: Uint8Array, proof: Uint8Array): Uint8Array | null {
    if (publicKey.length !== PUBLIC_KEY_BYTES || proof.length !== VRF_PROOF_BYTES) return null;
    this.#proof.set(proof);
    this.#writeInput(publicKey, alpha);
    return this.#exports.vrfVerify() === 1 ? this.#output.slice() : null;
  }

  /** Returns the output without verifying the proof, or null for a malformed proof. */
  output(proof: Uint8Array): Uint8Array | null {
    if (proof.length !== VRF_PROOF_BYTES) return null;
    this.#proof.set(proof);
    return this.#exports.vrfOutput() === 1 ? this.#output.slice() : null;
  }

  #writeInput(publicKey: Uint8Array, alpha: Uint8Array): void {
    this.#key.set(publicKey);
    this.#exports.vrfBeginInput();
    for (let from = 0; from < alpha.length; from += this.#input.length) {
      const part = alpha.subarray(from, from + this.#input.length);
      this.#input.set(part);
      this.#exports.vrfAddInput(this.#input.byteOffset, part.length);
    }
  }
}
