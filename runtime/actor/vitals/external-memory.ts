/**
 * The memory of this thread outside its heap. V8's figure leaves out WebAssembly memories. No API lists them, so they
 * are noted when a program creates one or reads an instance's exports.
 */
import { getHeapStatistics } from 'node:v8';
import { type Context, createContext, Script } from 'node:vm';

/** The key of a global function that returns the size of the heap and the external memory, for the inspector. */
export const MEMORY_PROBE = 'potoroo.memoryBytes';

/**
 * A new WeakRef pins its target until the task ends, so a loop that creates and drops instances would keep them all.
 * They are unpinned when there are this many, or when they have grown this large.
 */
const MAX_PINNED = 16;
const MAX_PINNED_BYTES = 32 * 2 ** 20;

type Reference = WeakRef<WebAssembly.Memory>;

const noted = new WeakSet<WebAssembly.Instance | WebAssembly.Memory>();
const followed = new Set<Reference>();
/** The memories that were noted since the last call of `unpin`. */
let recent: Reference[] = [];
let checkpoint: { readonly script: Script; readonly context: Context } | undefined;

/** The bytes in buffers and WebAssembly memories. It pins the memories until the calling task has ended. */
export function externalBytes({ external_memory: reportedBytes } = getHeapStatistics()): number {
  return reportedBytes + measure(followed);
}

function measure(references: Iterable<Reference>): number {
  let bytes = 0;
  for (const reference of references) {
    const memory = reference.deref();
    if (memory === undefined) followed.delete(reference);
    else bytes += memory.buffer.byteLength;
  }
  return bytes;
}

/** Call it once, on a thread of the runtime's own, before any WebAssembly is instantiated. */
export function countWasmMemories(): void {
  Object.defineProperty(globalThis, Symbol.for(MEMORY_PROBE), {
    value: () => getHeapStatistics().used_heap_size + externalBytes(),
  });
  // `--jitless` removes WebAssembly, and `--frozen-intrinsics` freezes it.
  if (typeof WebAssembly === 'undefined' || Object.isFrozen(WebAssembly)) return;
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
}

function note(memory: WebAssembly.Memory): WebAssembly.Memory {
  if (noted.has(memory)) return memory;
  noted.add(memory);
  if (recent.length >= MAX_PINNED || measure(recent) >= MAX_PINNED_BYTES) unpin();
  const reference = new WeakRef(memory);
  followed.add(reference);
  recent.push(reference);
  return memory;
}

/**
 * V8 unpins the targets of all WeakRefs whenever it has drained a microtask queue. This context has a queue of its own,
 * so none of the program's microtasks run early.
 */
function unpin(): void {
  checkpoint ??= { script: new Script(''), context: createContext({}, { microtaskMode: 'afterEvaluate' }) };
  checkpoint.script.runInContext(checkpoint.context);
  recent = [];
}
