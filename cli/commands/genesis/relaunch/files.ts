import { existsSync, mkdirSync, renameSync, rmdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { genesisStatePath, type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { launchName, setAsidePath } from '#config/launch-history.ts';
import type { NodeConfig } from '#config/schema.ts';
import { CodedError } from '#runtime/errors.ts';
import { syncDirectory } from '#runtime/util/atomic-write.ts';
import { attempt } from '#runtime/util/attempt.ts';

/** The files of a home that belong to one chain. They are only ever renamed. */

interface ChainFile {
  readonly live: string;
  readonly aside: string;
}

/** Has the layout of a home. */
export function archiveOf(layout: HomeLayout, networkId: string): HomeLayout {
  return homeLayout(join(layout.launches, launchName(networkId)));
}

/** A database that cannot be moved gets another schema: an external one, or one on a disk of its own. */
export function needsSchema({ home }: HomeLayout, config: NodeConfig): boolean {
  return config.database.url !== '' || isOnOtherDisk(join(home, 'database'), home);
}

function isOnOtherDisk(path: string, home: string): boolean {
  return existsSync(path) && statSync(path).dev !== statSync(home).dev;
}

function inArchive(layout: HomeLayout, networkId: string, paths: readonly string[]): ChainFile[] {
  return paths.map((live) => ({ live, aside: join(archiveOf(layout, networkId).home, basename(live)) }));
}

function genesisFiles(layout: HomeLayout, networkId: string): ChainFile[] {
  return inArchive(layout, networkId, [layout.genesis, genesisStatePath(layout.genesis)]);
}

/** The signer's files stay out of the archive, so deleting that cannot lead to a second signature. */
function dataFiles(layout: HomeLayout, config: NodeConfig, networkId: string): ChainFile[] {
  const { record_file, remote_key_file } = config.signer;
  const signed = [record_file, `${record_file}.voters`, `${remote_key_file}.met`, config.consensus.journal_file];
  const database = needsSchema(layout, config) ? [] : [join(layout.home, 'database')];
  const data = [...database, dirname(layout.mempoolJournal), layout.snapshots, layout.trieCache, layout.extension('')];
  return [
    ...inArchive(layout, networkId, data),
    ...signed.filter(Boolean).map((live) => ({ live, aside: setAsidePath(live, networkId) })),
  ];
}

export function hasRun(layout: HomeLayout, config: NodeConfig, networkId: string): boolean {
  return dataFiles(layout, config, networkId).some(({ live }) => existsSync(live));
}

/** @throws RELAUNCH_REFUSED if `setAside` would stop halfway */
export function requireMovable(layout: HomeLayout, config: NodeConfig, networkId: string): void {
  for (const { live, aside } of dataFiles(layout, config, networkId)) {
    requireOnlyOne(live, aside);
    if (isOnOtherDisk(live, dirname(live)))
      throw new CodedError(
        'RELAUNCH_REFUSED',
        `${live} is on another disk, so it cannot be set aside. Detach it first`,
      );
  }
}

function requireOnlyOne(one: string, other: string): void {
  if (!existsSync(one) || !existsSync(other)) return;
  const problem = `both ${one} and ${other} exist, and neither is overwritten. Move away the one that was added by hand`;
  throw new CodedError('RELAUNCH_REFUSED', problem);
}

/** The genesis file leaves first and returns last, so that no release starts in between. */
export async function setAside(layout: HomeLayout, config: NodeConfig, networkId: string): Promise<void> {
  for (const { live, aside } of genesisFiles(layout, networkId)) await move(live, aside);
  for (const { live, aside } of dataFiles(layout, config, networkId)) {
    requireOnlyOne(live, aside);
    await move(live, aside);
  }
}

/** Keeps a genesis file that was put in by hand out of another chain's archive. */
export async function renameStrayGenesis({ genesis }: HomeLayout, suffix: string): Promise<void> {
  for (const path of [genesis, genesisStatePath(genesis)]) await move(path, `${path}.${suffix}`);
}

export async function bringIn(layout: HomeLayout, config: NodeConfig, networkId: string): Promise<void> {
  for (const { live, aside } of dataFiles(layout, config, networkId)) {
    requireOnlyOne(live, aside);
    await move(aside, live);
  }
  for (const { live, aside } of genesisFiles(layout, networkId).reverse()) await move(aside, live);
  attempt(() => rmdirSync(archiveOf(layout, networkId).home));
}

async function move(from: string, to: string): Promise<void> {
  if (!existsSync(from)) return;
  if (mkdirSync(dirname(to), { recursive: true })) await syncDirectory(dirname(dirname(to)));
  renameSync(from, to);
  for (const path of [to, from]) await syncDirectory(dirname(path));
}
