import { readFileSync } from 'node:fs';
import { attempt } from '#runtime/util/attempt.ts';
import { machineDigest } from '../core/binding.ts';

const MACHINE_ID = '/etc/machine-id';

/** The digest of this machine's ID, or null if it cannot be read. */
export function readMachineDigest(): Uint8Array | null {
  return attempt(() => machineDigest(readFileSync(MACHINE_ID, 'utf8'))) ?? null;
}
