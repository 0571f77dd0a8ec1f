/** The defaults that depend on the machine. docs/reference/config.md lists those of configuration keys. */
import type { Machine } from '#runtime/io/process/machine.ts';
import { HEAP_GROWTH_PERCENT } from '#runtime/v8-flags.ts';
import { NODE_ADDRESS_SPACE_GB } from '#wasm/address-space.ts';

/** Cores reserved for p2p, utility, persistence and the database. */
const ACTOR_CORES = 4;
/** More threads would only wait for utility. */
const MAX_VERIFY_THREADS = 8;
/** A thread takes about 15 MB, so the pool stays within an eighth of the memory. */
const MEMORY_MB_PER_THREAD = 128;
/** A thread has two kernel instances. */
const ADDRESS_SPACE_GB_PER_THREAD = 22;

/** The default of `utility.verify_threads`. */
export function verifyThreads({ cores, memory_mb, address_space_gb }: Machine): number {
  const spareGb = (address_space_gb ?? Infinity) - NODE_ADDRESS_SPACE_GB;
  const fitting = Math.min(
    cores - ACTOR_CORES,
    memory_mb / MEMORY_MB_PER_THREAD,
    spareGb / ADDRESS_SPACE_GB_PER_THREAD,
  );
  return Math.max(0, Math.min(MAX_VERIFY_THREADS, Math.floor(fitting)));
}

/** A full state needs 4 GiB, so only a larger machine has memory to spare. */
const AMPLE_MEMORY_MB = 6_144;
/** At full load, this saves about 7 % of the CPU time, and takes about a third more memory. */
const AMPLE_HEAP_GROWTH_PERCENT = 400;

/** How far the heaps of a Pocket node grow between collections. */
export function heapGrowthPercent({ memory_mb }: Machine): number {
  return memory_mb >= AMPLE_MEMORY_MB ? AMPLE_HEAP_GROWTH_PERCENT : HEAP_GROWTH_PERCENT;
}

const MIN_LIMIT_MB = 64;
/** The default of both limits from 4 GiB of memory on. */
export const USUAL_LIMIT_MB = 1_024;

/**
 * The defaults of `supervision`. One actor may take three quarters of the memory, so that the supervisor restarts it
 * before the kernel kills the node. The Helm chart has the same rule in templates/_config.tpl.
 */
export function memoryLimits(memoryMb: number): { max_external_mb: number; max_heap_mb: number } {
  const share = (divisor: number): number =>
    Math.min(USUAL_LIMIT_MB, Math.max(MIN_LIMIT_MB, Math.floor(memoryMb / divisor)));
  return { max_external_mb: share(2), max_heap_mb: share(4) };
}

/** The default of `max_buffered_bytes` from 2.5 GiB of memory on. */
export const USUAL_BUFFERED_BYTES = 256 * 2 ** 20;
/** The key limits about five kinds of data separately. All of them full take half of the memory, and garbage needs the rest. */
const MEMORY_PER_BUFFERED_BYTE = 10;
/** Room for a body of the default maximum size and its copies in transit. */
const MIN_BUFFERED_BYTES = 32 * 2 ** 20;

/** The default of `gateway.max_buffered_bytes` and `servicer.max_buffered_bytes`. */
export function bufferedBytes({ memory_mb }: Machine): number {
  const share = Math.floor(memory_mb / MEMORY_PER_BUFFERED_BYTE) * 2 ** 20;
  return Math.min(USUAL_BUFFERED_BYTES, Math.max(MIN_BUFFERED_BYTES, share));
}
