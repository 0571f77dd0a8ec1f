import { existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { POINT_FILES, type Point } from '../point.ts';
import { SECTOR_BYTES } from '../power-loss.ts';
import { numbersFrom } from '../random.ts';

/**
 * Undoes what was not flushed of a dead victim's mempool journal: a rename, and writes, entirely or by sector.
 * @param control the directory that the victim's hooks write to
 */
export function loseJournalWrites(
  journal: string,
  control: string,
  { power, part }: Pick<Point, 'power' | 'part'>,
): void {
  if (power === 'none') return;
  const random = numbersFrom(Math.floor(part * 2 ** 32));
  const isLost = (): boolean => power === 'lost' || random() < 0.5;
  const replaced = join(control, POINT_FILES.replaced);
  if (existsSync(replaced) && isLost()) {
    if (statSync(replaced).size === 0) rmSync(journal, { force: true });
    else renameSync(replaced, journal);
  }
  if (existsSync(journal)) zeroUnflushed(journal, join(control, POINT_FILES.unflushed + statSync(journal).ino), isLost);
  for (const name of readdirSync(control)) {
    if (name === POINT_FILES.replaced || name.startsWith(POINT_FILES.unflushed)) rmSync(join(control, name));
  }
}

/** The journal only writes over zeros. */
function zeroUnflushed(journal: string, ranges: string, isLost: () => boolean): void {
  if (!existsSync(ranges)) return;
  const bytes = readFileSync(journal);
  for (const line of readFileSync(ranges, 'utf8').split('\n').filter(Boolean)) {
    const [start, end] = JSON.parse(line) as [number, number];
    for (let sector = start - (start % SECTOR_BYTES); sector < end; sector += SECTOR_BYTES) {
      if (isLost()) bytes.subarray(Math.max(start, sector), Math.min(end, sector + SECTOR_BYTES)).fill(0);
    }
  }
  writeFileSync(journal, bytes);
}
