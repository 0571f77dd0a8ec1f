import { existsSync, readFileSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import type { HomeLayout } from '../../../actors/home-layout.ts';
import { parseConfigText, readConfigText, valueAt } from '../../../config/load.ts';
import type { NodeConfigInput } from '../../../config/schema.ts';
import { writeFileAtomically } from '../../../runtime/util/atomic-write.ts';

/**
 * A pod's volume is small, so a new node prunes unless it is told otherwise. Only the volume knows whether it is new:
 * under `helm template` and Argo CD, an upgrade looks like an installation.
 */

/** An idle chain then takes a third of the volume, and one with 10 transfers per second half. */
const BLOCKS_PER_GIB = 100_000;
/** A week of blocks under load. It also limits nodes whose volumes are directories on one large disk. */
const MAX_BLOCKS = 1_200_000;
/** In the home. It tells a retention that was chosen here from one that was configured and later removed. */
const RECORD_FILE = 'default-retention';

export function retentionForVolume(sizeBytes: number): number {
  return Math.min(MAX_BLOCKS, Math.max(1, Math.round(sizeBytes / 2 ** 30)) * BLOCKS_PER_GIB);
}

/**
 * The retention for a node whose configuration has none. Undefined keeps every block. A home that has once run without
 * this default never gets it, so no archive is pruned.
 * @param given the configuration with its environment, without defaults
 */
export function chooseDefaultRetention(layout: HomeLayout, { database = {} }: NodeConfigInput): number | undefined {
  // An external database may hold an archive that is older than the volume.
  if (database.retention !== undefined || database.url || database.start_from === 'genesis') return undefined;
  const record = join(layout.home, RECORD_FILE);
  if (existsSync(layout.config)) {
    if (!existsSync(record)) return undefined;
    const earlier = parseConfigText(readConfigText(layout.config), layout.config).value;
    const recorded = Number(readFileSync(record, 'utf8'));
    return valueAt(earlier, ['database', 'retention']) === recorded ? recorded : undefined;
  }
  if (existsSync(join(layout.home, 'database'))) return undefined;
  const { blocks, bsize } = statfsSync(layout.home);
  const retention = retentionForVolume(blocks * bsize);
  writeFileAtomically(record, `${retention}\n`);
  return retention;
}
