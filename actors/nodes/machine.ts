import type { Logger } from 'pino';
import { thisMachine } from '../../runtime/io/process/machine.ts';
import { requireAddressSpace } from '../../wasm/address-space.ts';
import { shareKernels } from '../../wasm/kernel.ts';

/** V8 would apply these to every thread, in place of the thread's own limit. */
const HEAP_OPTION = /--max[-_](?:old[-_]space|heap)[-_]size/;

/**
 * Prepares this process for actors, and logs what their defaults are derived from.
 * @throws MACHINE_INVALID, ADDRESS_SPACE_LIMIT, KERNEL_MISSING
 */
export function prepareMachine(log: Logger): void {
  const machine = thisMachine();
  requireAddressSpace(machine.address_space_gb);
  const wasm = shareKernels(machine.wasm);
  log.info({ ...machine, wasm, node: process.version }, 'machine');
  const [option] = HEAP_OPTION.exec(`${process.execArgv} ${process.env.NODE_OPTIONS}`) ?? [];
  if (option !== undefined) log.warn(`${option} does not apply to actors. Their limit is supervision.max_heap_mb`);
}
