import { CodedError } from '#runtime/errors.ts';
import type { TrieKernel } from './kernel.ts';

/** An image is the nodes of a trie with their digests, in parts. wasm/assembly/trie/image.ts has the format. */

/** Raise it when that format changes. All builds of the kernel share it. */
export const IMAGE_VERSION = 1;
/** A leaf and its branch. */
export const IMAGE_LEAF_BYTES = 136;
/** About 7,700 leaves, and a few milliseconds of work. */
const PART_BYTES = 2 ** 20;
/** The number of nodes, two for each level, and a leaf. */
const STACK_WORDS = 2 + 2 * 256;
const STACK_BYTES = 4 * STACK_WORDS;

/** The position in an image that is being written or read. The kernel is free for other work between its parts. */
export class ImageCursor {
  readonly #kernel: TrieKernel;
  readonly #stack = new Uint32Array(STACK_WORDS);

  /** @param root the trie to write, or 0 to read one @throws CodedError TRIE_OPTIONS_INVALID */
  constructor(kernel: TrieKernel, root: number) {
    if (kernel.spec.sum || !kernel.spec.hashesValues) {
      throw new CodedError('TRIE_OPTIONS_INVALID', 'An image needs a plain trie that hashes its values.');
    }
    this.#kernel = kernel;
    if (root !== 0) this.#stack.set([1, root]);
  }

  /** The subtrees that remain to be written, or that have been read. */
  get nodes(): Uint32Array {
    return this.#stack.subarray(1, 1 + this.#stack[0]!);
  }

  /** Returns the next part, as a view that is valid until the kernel is used again. @throws CodedError TRIE_MEMORY_FULL */
  write(): Uint8Array {
    return this.#withStack((stack, part) => {
      const length = this.#kernel.writeImage(stack, part, PART_BYTES);
      return this.#kernel.views.bytes.subarray(part, part + length);
    });
  }

  /** Returns the number of leaves in a part. @throws CodedError TRIE_IMAGE_INVALID, TRIE_MEMORY_FULL */
  read(bytes: Uint8Array): number {
    if (bytes.length > PART_BYTES) throw invalidImage();
    const leaves = this.#withStack((stack, part) => {
      this.#kernel.views.bytes.set(bytes, part);
      return this.#kernel.readImage(stack, part, bytes.length);
    });
    if (leaves < 0) throw invalidImage();
    return leaves;
  }

  /** The root of an image that has been read. @throws CodedError TRIE_IMAGE_INVALID */
  finish(): number {
    if (this.nodes.length > 1) throw invalidImage();
    return this.nodes[0] ?? 0;
  }

  #withStack<T>(work: (stack: number, part: number) => T): T {
    const at = this.#kernel.openInput(STACK_BYTES + PART_BYTES);
    const inKernel = (): Uint32Array => new Uint32Array(this.#kernel.views.bytes.buffer, at, STACK_WORDS);
    inKernel().set(this.#stack);
    const result = work(at, at + STACK_BYTES);
    this.#stack.set(inKernel());
    return result;
  }
}

function invalidImage(): CodedError {
  return new CodedError('TRIE_IMAGE_INVALID', 'The nodes of this image do not form a trie.');
}
