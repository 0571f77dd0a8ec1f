import type { Machine } from '../io/process/machine.ts';

/** The two extremes of the machines that nodes run on. Both have this platform, whose programs the tests start. */
export const SMALL_MACHINE: Machine = {
  cores: 1,
  memory_mb: 512,
  address_space_gb: 128,
  shared_memory_mb: 0,
  platform: process.platform,
  wasm: 'plain',
};

export const LARGE_MACHINE: Machine = {
  cores: 192,
  memory_mb: 1_048_576,
  address_space_gb: null,
  shared_memory_mb: 524_288,
  platform: process.platform,
  wasm: 'relaxed',
};

/** The environment in which a process takes itself to be on this machine. */
export function environmentOf(machine: Partial<Machine>): { POTOROO_MACHINE: string } {
  return { POTOROO_MACHINE: JSON.stringify(machine) };
}
