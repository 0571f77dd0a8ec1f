import { CodedError } from '#runtime/errors.ts';
import { type Build, instantiateKernel, type KernelExports, vectorBuild } from '../kernel.ts';
import { SliceLoader } from '../slice-loader.ts';
import type { GappedSlices, Slices } from '../slices.ts';

/** The exports of wasm/assembly/hash.ts: functions that take pointers, and addresses as globals. */
interface HashExports extends KernelExports {
  readonly INPUT: WebAssembly.Global<'i32'>;
  readonly INPUT_BYTES: WebAssembly.Global<'i32'>;
  readonly BATCH_MAX: WebAssembly.Global<'i32'>;
  readonly OFFSETS: WebAssembly.Global<'i32'>;
  readonly OUTPUT: WebAssembly.Global<'i32'>;
  readonly TARGET: WebAssembly.Global<'i32'>;
  readonly BITMAP: WebAssembly.Global<'i32'>;
  readonly SLICES: WebAssembly.Global<'i32'>;
  shapeSlices(count: number, gapBytes: number, prefix: number): void;
  sha256Slices(count: number, target: number): void;
  sha3Slices(count: number, target: number): void;
  hashEqual(source: number, count: number, length: number, stride: number, target: number): void;
  hashMixed(source: number, offsets: number, count: number, target: number): void;
  sha3Mixed(source: number, offsets: number, count: number, target: number): void;
  blake2b256Mixed(source: number, offsets: number, count: number, target: number): void;
  blake2b224Mixed(source: number, offsets: number, count: number, target: number): void;
  sha512Mixed(source: number, offsets: number, count: number, target: number): void;
  markBelow(digests: number, count: number, target: number, bitmap: number): void;
}

/** The digest size of most algorithms. */
export const DIGEST_BYTES = 32;
const LONGEST_DIGEST_BYTES = 64;

/** The algorithms that support batches of mixed-length messages. */
export type Algorithm = 'sha256' | 'sha3-256' | 'blake2b-256' | 'blake2b-224' | 'sha512';

const FUNCTIONS = {
  sha256: 'hashMixed',
  'sha3-256': 'sha3Mixed',
  'blake2b-256': 'blake2b256Mixed',
  'blake2b-224': 'blake2b224Mixed',
  sha512: 'sha512Mixed',
} as const satisfies Record<Algorithm, keyof HashExports>;

export function digestBytes(algorithm: Algorithm): number {
  if (algorithm === 'sha512') return LONGEST_DIGEST_BYTES;
  return algorithm === 'blake2b-224' ? 28 : DIGEST_BYTES;
}

/** An instance of the hash kernel. Its memory never grows, so the views stay valid. */
export class HashKernel {
  readonly #exports: HashExports;
  readonly #loader: SliceLoader;
  /** The message buffer. */
  readonly input: Uint8Array;
  /** The start of each mixed-length message in `input`, then the end of the last one. Little-endian, like the host. */
  readonly offsets: Uint32Array;
  /** The concatenated digests. */
  readonly output: Uint8Array;
  /** A 256-bit number, big-endian. */
  readonly target: Uint8Array;
  /** One bit per digest: bit i % 8 of byte i / 8. */
  readonly bitmap: Uint8Array;
  /** Maximum number of messages per call. */
  readonly batchMax: number;

  /** @throws CodedError KERNEL_MISSING */
  constructor(build: Build = vectorBuild()) {
    const exports = instantiateKernel<HashExports>('hash', build);
    const { buffer } = exports.memory;
    this.#exports = exports;
    this.batchMax = exports.BATCH_MAX.value;
    this.input = new Uint8Array(buffer, exports.INPUT.value, exports.INPUT_BYTES.value);
    this.offsets = new Uint32Array(buffer, exports.OFFSETS.value, this.batchMax + 1);
    this.output = new Uint8Array(buffer, exports.OUTPUT.value, this.batchMax * LONGEST_DIGEST_BYTES);
    this.target = new Uint8Array(buffer, exports.TARGET.value, DIGEST_BYTES);
    this.bitmap = new Uint8Array(buffer, exports.BITMAP.value, this.batchMax / 8);
    // The byte before its window is room for the first prefix.
    this.#loader = new SliceLoader(this.input.subarray(1), exports.SLICES.value, this.batchMax);
  }

  /**
   * Hashes the slices from `first` on into `output`. Returns how many of them fit.
   * @param prefix a byte that is put before each. Slices without a byte between them are then hashed one at a time
   */
  hashSlices(algorithm: 'sha256' | 'sha3-256', slices: Slices | GappedSlices, first: number, prefix?: number): number {
    const count = this.#loader.load(slices, first, slices.starts.length, prefix === undefined ? 0 : 1);
    const gapBytes = 'gaps' in slices ? slices.gapBytes : 0;
    this.#exports.shapeSlices(count, gapBytes, prefix ?? -1);
    this.#exports[algorithm === 'sha256' ? 'sha256Slices' : 'sha3Slices'](count, this.output.byteOffset);
    return count;
  }

  /** Hashes `count` messages of `length` bytes, placed `stride` bytes apart from the start of `input`. */
  hashEqual(count: number, length: number, stride: number): void {
    const { INPUT, OUTPUT } = this.#exports;
    this.#exports.hashEqual(INPUT.value, count, length, stride, OUTPUT.value);
  }

  /** Hashes `count` consecutive messages in `input`, delimited by `offsets`. */
  hashMixed(count: number, algorithm: Algorithm = 'sha256'): void {
    const { INPUT, OFFSETS, OUTPUT } = this.#exports;
    this.#exports[FUNCTIONS[algorithm]](INPUT.value, OFFSETS.value, count, OUTPUT.value);
  }

  /** Sets a bit in `bitmap` for each of the first `count` digests in `output` that is less than `target`. */
  markBelow(count: number): void {
    const { OUTPUT, TARGET, BITMAP } = this.#exports;
    this.#exports.markBelow(OUTPUT.value, count, TARGET.value, BITMAP.value);
  }
}

let kernel: HashKernel | undefined;

/** This thread's kernel, instantiated on first use. @throws CodedError KERNEL_MISSING */
export function hashKernel(): HashKernel {
  kernel ??= new HashKernel();
  return kernel;
}

/** @throws CodedError KERNEL_MESSAGE_TOO_LONG if the message does not fit in the kernel's memory */
export function assertFits(length: number, { input }: HashKernel): void {
  if (length <= input.length) return;
  const message = `The kernel hashes messages of at most ${input.length} bytes.`;
  throw new CodedError('KERNEL_MESSAGE_TOO_LONG', message, { length });
}
