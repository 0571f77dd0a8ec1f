import { existsSync, readFileSync, rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { writeConfig } from '#config/home.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { parseConfigText, readConfigText, valueAt } from '#config/load.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';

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
 * @param isNetworkArchive true for the one node that keeps the first blocks of its network
 */
export function chooseDefaultRetention(
  layout: HomeLayout,
  { database = {} }: NodeConfigInput,
  isNetworkArchive: boolean,
): number | undefined {
  // An external database may hold an archive that is older than the volume.
  if (database.retention !== undefined || database.url || database.start_from === 'genesis') return undefined;
  if (existsSync(layout.config)) return readDefaultRetention(layout);
  if (isNetworkArchive || existsSync(join(layout.home, 'database'))) return undefined;
  const { blocks, bsize } = statfsSync(layout.home);
  const retention = retentionForVolume(blocks * bsize);
  writeFileAtomically(join(layout.home, RECORD_FILE), `${retention}\n`);
  return retention;
}

/**
 * Makes a home that prunes only by default keep every block, because a backup does not show whether it is an archive's.
 * config.json changes at once: the init container does not run again after maintenance.
 * @returns false if the home has no such default
 */
export function endDefaultRetention(layout: HomeLayout): boolean {
  if (readDefaultRetention(layout) === undefined) return false;
  const config = readConfig(layout) as NodeConfigInput;
  writeConfig(layout, { ...config, database: { ...config.database, retention: undefined } });
  rmSync(join(layout.home, RECORD_FILE));
  return true;
}

/** The retention in config.json, if it was chosen here. */
function readDefaultRetention(layout: HomeLayout): number | undefined {
  const record = join(layout.home, RECORD_FILE);
  if (!existsSync(record)) return undefined;
  const recorded = Number(readFileSync(record, 'utf8'));
  return valueAt(readConfig(layout), ['database', 'retention']) === recorded ? recorded : undefined;
}

function readConfig({ config }: HomeLayout): unknown {
  return parseConfigText(readConfigText(config), config).value;
}
