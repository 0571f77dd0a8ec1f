import type { Logger } from 'pino';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { givenHeapFlags } from '#runtime/supervision/threads/worker-process.ts';
import { requireAddressSpace } from '#wasm/address-space.ts';
import { shareKernels } from '#wasm/kernel.ts';

/**
 * Prepares this process for actors, and logs what their defaults are derived from.
 * @throws MACHINE_INVALID, ADDRESS_SPACE_LIMIT, KERNEL_MISSING
 */
export function prepareMachine(log: Logger): void {
  const machine = thisMachine();
  requireAddressSpace(machine.address_space_gb);
  const wasm = shareKernels(machine.wasm);
  log.info({ ...machine, wasm, node: process.version }, 'machine');
  const option = givenHeapFlags()[0]?.split('=')[0];
  if (option !== undefined) log.warn(`${option} does not apply to actors. Their limit is supervision.max_heap_mb`);
}
