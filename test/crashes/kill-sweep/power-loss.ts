/** Simulates a power failure on the files of a dead victim. */
import { closeSync, existsSync, ftruncateSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { RecordFile } from '#actors/pocket/signer/io/record-file.ts';
import { type Overwritten, POINT_FILES, type Point } from './point.ts';
import { numbersFrom } from './random.ts';

/** The unit of an atomic disk write. */
export const SECTOR_BYTES = 512;

export interface VictimFiles {
  readonly record: string;
  readonly journal: string;
  /** Shared with the victim. */
  readonly control: string;
}

/** Discards unsynced data as the point specifies. Call it after every kill, because it also resets the undo log. */
export function losePower(files: VictimFiles, { power, part, target }: Point): void {
  const overwritten = takeUndo(files);
  if (power === 'none') return;
  const random = numbersFrom(Math.floor(part * 2 ** 32));
  const isLost = power === 'lost' ? () => true : () => random() < 0.5;
  for (const { position, old } of overwritten) putBack(files.record, position, Buffer.from(old, 'base64'), isLost);
  loseJournal(files.journal, random);
  // A new name is not durable until its directory is synced.
  if (target === 'record.new' || target === 'record.directory') rmSync(files.record, { force: true });
}

/** Rolls the record back to before its last height and deletes the journal, as a disk that ignores syncs would. */
export function forgetHeight(files: VictimFiles): void {
  const last = heightIn(files.record);
  for (const { position, old } of takeUndo(files)) {
    if (heightIn(files.record) < last) break;
    putBack(files.record, position, Buffer.from(old, 'base64'), () => true);
  }
  rmSync(files.journal, { force: true });
}

/** Newest first. */
function takeUndo({ control }: VictimFiles): Overwritten[] {
  const file = join(control, POINT_FILES.undo);
  if (!existsSync(file)) return [];
  const lines = readFileSync(file, 'utf8').split('\n').filter(Boolean);
  rmSync(file);
  return lines.map((line) => JSON.parse(line) as Overwritten).reverse();
}

function putBack(record: string, position: number, old: Uint8Array, isLost: () => boolean): void {
  const fd = openSync(record, 'r+');
  for (let from = 0; from < old.length; from += SECTOR_BYTES) {
    const sector = old.subarray(from, from + SECTOR_BYTES);
    if (isLost()) writeSync(fd, sector, 0, sector.length, position + from);
  }
  closeSync(fd);
}

/** The journal is never synced, so it may be missing, truncated or zeroed. */
function loseJournal(journal: string, random: () => number): void {
  if (!existsSync(journal)) return;
  const kind = Math.floor(random() * 3);
  if (kind === 0) {
    rmSync(journal);
    return;
  }
  const fd = openSync(journal, 'r+');
  const { length } = readFileSync(fd);
  const whole = Math.floor(random() * length);
  ftruncateSync(fd, whole);
  if (kind === 2) ftruncateSync(fd, length);
  closeSync(fd);
}

/** The position of a key's last signature. */
export interface Signed {
  readonly height: bigint;
  readonly round: number;
  readonly type: number;
  readonly step: number;
}

/** The record's last signature, or null if there is none. */
export function lastSigned(record: string): Signed | null {
  const state = RecordFile.inspect(record)?.stored.state;
  const last = state?.signed.at(-1);
  return state && last ? { height: state.height, round: state.round, type: last.type, step: last.step } : null;
}

function heightIn(record: string): bigint {
  return RecordFile.inspect(record)?.stored.state.height ?? -1n;
}
