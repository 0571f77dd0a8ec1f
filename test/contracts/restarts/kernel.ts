/**
 * (module
 *   (memory (export "memory") 1)
 *   (func (export "leak")
 *     (loop
 *       (if (i32.lt_u (memory.size) (i32.const 6400))
 *         (then (memory.fill (i32.shl (memory.grow (i32.const 16)) (i32.const 16)) (i32.const 1) (i32.const 0x100000))))
 *       (br 0))))
 */
export const KERNEL = Buffer.from(
  '0061736d01000000010401600000030201000503010001071102066d656d6f72790200046c65616b0000' +
    '0a2301210003403f00418032490440411040004110744101418080c000fc0b000b0c000b0b',
  'hex',
);

interface Kernel {
  readonly memory: WebAssembly.Memory;
  /** Grows to 400 MiB, and never returns. */
  leak(): never;
}

export function instantiateKernel(): Kernel {
  return new WebAssembly.Instance(new WebAssembly.Module(KERNEL)).exports as unknown as Kernel;
}
