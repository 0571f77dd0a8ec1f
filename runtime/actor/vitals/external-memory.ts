/**
 * The memory of this thread outside its heap. V8's figure leaves out shared WebAssembly memories, and from Node.js 26 on
 * all of them. No API lists memories, so they are noted when a program creates one or reads an instance's exports.
 */
import { getHeapStatistics } from 'node:v8';
import { afterIo } from '../../clock.ts';

/** The key of a global function that returns the size of the heap and the external memory, for the inspector. */
export const MEMORY_PROBE = 'potoroo.memoryBytes';

const REPORTS_UNSHARED = Number.parseInt(process.versions.node, 10) < 26;

/**
 * A new WeakRef keeps its target until the task ends, so a loop that creates and drops instances would keep them all.
 * Further memories of one task count with the size that they have when they are noted.
 */
const MAX_FOLLOWED_PER_TASK = 16;

const noted = new WeakSet<WebAssembly.Instance | WebAssembly.Memory>();
const followed = new Set<WeakRef<WebAssembly.Memory>>();
let followedInTask = 0;
let fixedBytes = 0;
const fixedSizes = new FinalizationRegistry<number>((bytes) => {
  fixedBytes -= bytes;
});

/** The bytes in buffers and WebAssembly memories. No memory can be collected until the calling task has ended. */
export function externalBytes({ external_memory: reportedBytes } = getHeapStatistics()): number {
  let bytes = reportedBytes + fixedBytes;
  for (const reference of followed) {
    const memory = reference.deref();
    if (memory === undefined) followed.delete(reference);
    else bytes += memory.buffer.byteLength;
  }
  return bytes;
}

/** Call it once, on a thread of the runtime's own, before any WebAssembly is instantiated. */
export function countWasmMemories(): void {
  const { Instance, Memory } = WebAssembly;
  const { get } = Object.getOwnPropertyDescriptor(Instance.prototype, 'exports')!;
  Object.defineProperty(Instance.prototype, 'exports', {
    get(this: WebAssembly.Instance) {
      const exports: WebAssembly.Exports = get!.call(this);
      if (noted.has(this)) return exports;
      noted.add(this);
      for (const value of Object.values(exports)) if (value instanceof Memory) note(value);
      return exports;
    },
  });
  WebAssembly.Memory = new Proxy(Memory, { construct: (...call) => note(Reflect.construct(...call)) });
  Memory.prototype.constructor = WebAssembly.Memory;
  Object.defineProperty(globalThis, Symbol.for(MEMORY_PROBE), {
    value: () => getHeapStatistics().used_heap_size + externalBytes(),
  });
}

function note(memory: WebAssembly.Memory): WebAssembly.Memory {
  if (noted.has(memory) || (REPORTS_UNSHARED && memory.buffer instanceof ArrayBuffer)) return memory;
  noted.add(memory);
  if (followedInTask++ === 0) afterIo(() => (followedInTask = 0));
  if (followedInTask <= MAX_FOLLOWED_PER_TASK) {
    followed.add(new WeakRef(memory));
  } else {
    fixedBytes += memory.buffer.byteLength;
    fixedSizes.register(memory, memory.buffer.byteLength);
  }
  return memory;
}
