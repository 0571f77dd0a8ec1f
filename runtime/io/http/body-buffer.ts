/** Small chunks are merged in groups of this many. A chunk costs about 100 bytes of heap, however short it is. */
const CHUNKS_PER_BLOCK = 1_024;

/** Collects an HTTP body. Memory use follows the body's length even if the sender delivers it one byte at a time. */
export class BodyBuffer {
  #blocks: Uint8Array[] = [];
  #chunks: Uint8Array[] = [];

  add(chunk: Uint8Array): void {
    if (this.#chunks.push(chunk) < CHUNKS_PER_BLOCK) return;
    this.#blocks.push(Buffer.concat(this.#chunks));
    this.#chunks = [];
  }

  /** The result replaces the chunks, so that the body is not held twice. */
  bytes(): Uint8Array {
    const parts = [...this.#blocks, ...this.#chunks];
    if (parts.length === 1) return parts[0]!;
    [this.#blocks, this.#chunks] = [[Buffer.concat(parts)], []];
    return this.#blocks[0]!;
  }
}
