/** The one description of the machine. Every default that depends on the machine is derived from it. */
import { accessSync, constants, readFileSync, statfsSync } from 'node:fs';
import { availableParallelism, totalmem } from 'node:os';
import * as z from 'zod';
import { CodedError } from '../../errors.ts';
import { attempt } from '../../util/attempt.ts';
import { cgroupLimits } from './cgroup.ts';

const machineSchema = z.strictObject({
  /** The cores that this process may use, within the CPU limit of its container or service. */
  cores: z.int().min(1),
  /** Physical memory, or the limit of the container or service. */
  memory_mb: z.int().min(1),
  /** The limit of virtual memory (`ulimit -v`). Null if there is none. */
  address_space_gb: z.int().min(0).nullable(),
  /** Free space in /dev/shm. */
  shared_memory_mb: z.int().min(0),
  platform: z.string(),
  /** The fastest WebAssembly build to try. The kernels take a slower one if Node.js or the CPU lacks its instructions. */
  wasm: z.enum(['plain', 'simd', 'relaxed']),
});

export type Machine = Readonly<z.infer<typeof machineSchema>>;

let described: Machine | undefined;

/** This machine, with the fields that `POTOROO_MACHINE` replaces. @throws MACHINE_INVALID */
export function thisMachine(): Machine {
  described ??= describeMachine(process.env.POTOROO_MACHINE);
  return described;
}

/** @param replaced a JSON object with some fields of a machine @throws MACHINE_INVALID */
export function describeMachine(replaced = ''): Machine {
  const measured = measureMachine();
  if (replaced.trim() === '') return measured;
  try {
    return machineSchema.parse({ ...measured, ...z.looseObject({}).parse(JSON.parse(replaced)) });
  } catch (error) {
    const problem = error instanceof z.ZodError ? z.prettifyError(error).replace(/^✖ |\s+→/gm, '') : 'It is not JSON';
    const message = `POTOROO_MACHINE is invalid: ${problem}. Unset it, or give some of these fields: ${JSON.stringify(measured)}`;
    throw new CodedError('MACHINE_INVALID', message);
  }
}

function measureMachine(): Machine {
  // Node.js does not read the memory limit of a parent cgroup.
  const limits = cgroupLimits(readOrEmpty);
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity, limits.memoryBytes);
  const [, addressSpace] = /^Max address space +(\d+)/m.exec(readOrEmpty('/proc/self/limits')) ?? [];
  return {
    cores: Math.min(availableParallelism(), Math.ceil(limits.cores)),
    memory_mb: Math.floor(memoryBytes / 2 ** 20),
    address_space_gb: addressSpace === undefined ? null : Math.floor(Number(addressSpace) / 1e9),
    shared_memory_mb: Math.floor(freeSharedMemoryBytes() / 2 ** 20),
    platform: process.platform,
    wasm: 'relaxed',
  };
}

function readOrEmpty(path: string): string {
  return attempt(() => readFileSync(path, 'utf8')) ?? '';
}

/** Zero if /dev/shm is missing or read-only. */
function freeSharedMemoryBytes(): number {
  try {
    accessSync('/dev/shm', constants.W_OK);
    const { bavail, bsize } = statfsSync('/dev/shm');
    return bavail * bsize;
  } catch {
    return 0;
  }
}

/** How many files and sockets this process may have open. Infinity if that is unknown. */
export function openFileLimit(): number {
  return Number(/^Max open files +(\d+)/m.exec(readOrEmpty('/proc/self/limits'))?.[1] ?? Infinity);
}
