import { readFileSync } from 'node:fs';
import { machineDigest } from '../core/binding.ts';

const MACHINE_ID = '/etc/machine-id';

/** The digest of this machine's ID, or null if it cannot be read. */
export function readMachineDigest(): Uint8Array | null {
  try {
    return machineDigest(readFileSync(MACHINE_ID, 'utf8'));
  } catch {
    return null;
  }
}
