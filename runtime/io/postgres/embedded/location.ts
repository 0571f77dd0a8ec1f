import { createHash, randomBytes } from 'node:crypto';
import {
  chmodSync,
  constants,
  existsSync,
  fchmodSync,
  fchownSync,
  lstatSync,
  mkdirSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Logger } from 'pino';
import { CodedError, hasCode } from '../../../errors.ts';
import { writeFileAtomically } from '../../../util/atomic-write.ts';
import { attempt } from '../../../util/attempt.ts';
import { listDirectory } from '../../../util/list-directory.ts';
import { FIXED_MODES_FIX } from '../../files/secret-access.ts';
import { canHoldSockets, temporarySocketDirectory } from '../../files/socket-directory.ts';
import { countAnchorLinks, createAnchor, isAnchored, ORPHANED_LINK_COUNT } from './anchor.ts';
import type { Identity } from './program.ts';
import { readSmallFile, withHandle } from './untrusted-files.ts';

/** Where the server of one home lives. Recorded in `<home>/database/place.json`. */
export interface ServerLocation {
  readonly version: 1;
  /** The real path of the home that this location was created for. */
  readonly home: string;
  readonly data: string;
  readonly socket: string;
  /** Whether root ran the process that last started the server. Absent before release 1.0. */
  readonly started_by_root?: boolean;
  /** Whether the data may be deleted without a command once its home is gone. */
  readonly disposable?: boolean;
  /** Recorded once the database has been created. */
  readonly url?: string;
}

/** When running as root, this holds the data of homes that the unprivileged user cannot enter. */
export const STATE_DIRECTORY = '/var/lib/potoroo';

/** Flags for `withHandle` that accept a directory but not a symbolic link to one. */
export const REAL_DIRECTORY = constants.O_DIRECTORY | constants.O_NOFOLLOW;

/**
 * Chooses the data and socket directories, or reads the earlier choice, and creates them.
 * @throws EMBEDDED_PLACE, EMBEDDED_DATA_MISSING
 */
export function prepareLocation(
  home: string,
  identity: Identity | undefined,
  stateDirectory: string,
  log: Logger,
): ServerLocation {
  const directory = join(home, 'database');
  mkdirSync(directory, { recursive: true, mode: 0o755 });
  const real = realpathSync(home);
  const recorded = readLocation(recordOf(real));
  const location =
    recorded === undefined ? newLocation(real, identity, stateDirectory, log) : recordedLocation(recorded, real);
  if (recorded?.url !== undefined && isMissing(location.data)) throw missingData(location);
  for (const directory of [dirname(location.data), location.socket]) ensurePrivateDirectory(directory, identity);
  if (!isInside(location)) createAnchor(real, dirname(location.data));
  return location;
}

/** A path that this user may not look at is not missing. */
function isMissing(path: string): boolean {
  return attempt(() => statSync(path, { throwIfNoEntry: false }) === undefined) === true;
}

function missingData({ home, data }: ServerLocation): CodedError {
  return new CodedError(
    'EMBEDDED_DATA_MISSING',
    `The database of ${home} is missing from ${data}. Mount its disk, or copy that directory from the home's earlier machine. ` +
      `If it is lost, move ${join(home, 'database')} aside, and then run \`potoroo db restore\` or start the node to sync from its peers.`,
    { home, data },
  );
}

/** Writes the record into the home and, where the data is elsewhere, beside the data. */
export function recordLocation(location: ServerLocation, connection?: { url: string; binaries: string }): void {
  const record = `${JSON.stringify({ ...location, ...connection }, null, 2)}\n`;
  writeFileAtomically(recordOf(location.home), record);
  if (!isInside(location)) writeFileAtomically(join(dirname(location.data), 'place.json'), record);
}

export function isInside(location: ServerLocation): boolean {
  return location.data.startsWith(`${location.home}/`);
}

/** The data directory of a home's embedded server, if it has one. */
export function findDataDirectory(home: string): string | undefined {
  return readLocation(recordOf(home))?.data;
}

/** Undefined also for a copy of a home, whose record names the server of the original. */
export function findOwnLocation(home: string): ServerLocation | undefined {
  const location = readLocation(recordOf(home));
  return location?.home === realpathSync(home) ? location : undefined;
}

export function recordOf(home: string): string {
  return join(home, 'database', 'place.json');
}

function newLocation(
  home: string,
  identity: Identity | undefined,
  stateDirectory: string,
  log: Logger,
): ServerLocation {
  return existsSync(recordOf(home))
    ? lostLocation(home, stateDirectory, log)
    : chooseLocation(home, identity, stateDirectory);
}

/**
 * Recovers the location of a home whose record is damaged, by looking inside the home and then for its anchor. If
 * neither has a database, it may still exist elsewhere, and starting with an empty one would look like data loss.
 * @throws EMBEDDED_PLACE
 */
function lostLocation(home: string, stateDirectory: string, log: Logger): ServerLocation {
  const record = recordOf(home);
  const directory = directoriesIn(stateDirectory).find((one) => isAnchored(home, one));
  const location = directory === undefined ? inside(home) : outside(home, directory);
  if (!existsSync(location.data)) throw new CodedError('EMBEDDED_PLACE', describeLostRecord(record), { record });
  log.warn({ record, data: location.data }, 'place.json was damaged: rewriting it');
  return location;
}

/** A record that cannot be read may be intact, and is the only link to data outside the home. */
function describeLostRecord(record: string): string {
  try {
    withHandle(record, constants.O_RDONLY, readSmallFile);
  } catch (error) {
    return `Cannot read the location of the database (${(error as Error).message}). Check the file's permissions and the disk.`;
  }
  return (
    `${record} is damaged or from a newer release, so the location of the database is unknown. ` +
    'Restore the file or run that release. To start with an empty database instead, move the file aside.'
  );
}

/**
 * An external location is always a new directory. An existing one for the same path may belong to a renamed home, or
 * another node may be about to remove it.
 */
function chooseLocation(home: string, identity: Identity | undefined, stateDirectory: string): ServerLocation {
  if (identity === undefined || canEnter(join(home, 'database'), identity)) return inside(home);
  prepareStateDirectory(stateDirectory);
  return outside(home, join(homesIn(stateDirectory), randomBytes(6).toString('hex')));
}

function inside(home: string): ServerLocation {
  return locationIn(
    join(home, 'database', 'server'),
    home,
    createHash('sha256').update(home).digest('hex').slice(0, 12),
  );
}

export function outside(home: string, directory: string): ServerLocation {
  return locationIn(directory, home, basename(directory));
}

/** @param name makes the socket directory unique if it has to be in the temporary directory */
function locationIn(directory: string, home: string, name: string): ServerLocation {
  const near = join(directory, 'socket');
  const socket = canHoldSockets(near) ? near : temporarySocketDirectory(name);
  return { version: 1, home, data: join(directory, 'data'), socket };
}

function homesIn(stateDirectory: string): string {
  return join(stateDirectory, 'homes');
}

export function directoriesIn(stateDirectory: string): string[] {
  const homes = homesIn(stateDirectory);
  return existsSync(homes) ? listDirectory(homes).map((name) => join(homes, name)) : [];
}

/**
 * A home may be renamed: its data stays where it is, or moves with it. A copy of a home must not share data.
 * @throws EMBEDDED_PLACE
 */
function recordedLocation(location: ServerLocation, home: string): ServerLocation {
  if (isInside(location)) return location.home === home && canHoldSockets(location.socket) ? location : inside(home);
  if (isElsewhere(location, home)) {
    throw new CodedError(
      'EMBEDDED_PLACE',
      `${home} is a copy of another home (${location.home} at its last start) and points to the same ` +
        `database. Use the original home, or move ${home}/database aside to give the copy an empty database.`,
      { home, original: location.home },
    );
  }
  return { ...location, home };
}

/** True if the data belongs to a home that exists and is not this one. */
function isElsewhere(location: ServerLocation, home: string): boolean {
  const directory = dirname(location.data);
  // The record beside the data names its last user, which may be another copy of the same home.
  const owner = readLocation(join(directory, 'place.json'))?.home ?? location.home;
  const hasOtherOwner = owner !== home && isClaimed({ ...location, home: owner });
  // A copy that is made of hard links shares the anchor.
  if (isAnchored(home, directory)) return hasOtherOwner && isAnchored(owner, directory);
  return hasOtherOwner || countAnchorLinks(directory) > ORPHANED_LINK_COUNT;
}

/** True if a home still exists at the recorded path and its record points to this data. */
export function isClaimed(location: ServerLocation): boolean {
  return readLocation(recordOf(location.home))?.data === location.data;
}

/** The server's user must be able to traverse it, whatever the umask of this process. */
export function prepareStateDirectory(stateDirectory: string): void {
  try {
    for (const directory of [stateDirectory, homesIn(stateDirectory)]) {
      mkdirSync(directory, { recursive: true });
      chmodSync(directory, 0o755);
    }
  } catch (cause) {
    throw new CodedError(
      'EMBEDDED_PLACE',
      `A node that runs as root needs ${stateDirectory} for its embedded PostgreSQL (${(cause as Error).message}). ` +
        'Run the node as another user, or make that directory writable.',
      { directory: stateDirectory },
      { cause },
    );
  }
}

/** True if the user can traverse every directory down to this one. ACLs are ignored, which errs towards false. */
export function canEnter(directory: string, identity: Identity): boolean {
  for (let path = directory; ; path = dirname(path)) {
    const { mode, uid, gid } = statSync(path);
    const bit = uid === identity.uid ? 0o100 : gid === identity.gid ? 0o010 : 0o001;
    if ((mode & bit) === 0) return false;
    if (path === dirname(path)) return true;
  }
}

/** Creates a 0700 directory for the server's user. Fails if another user already owns it. */
export function ensurePrivateDirectory(directory: string, identity: Identity | undefined): void {
  const owner = identity?.uid ?? process.getuid?.();
  try {
    mkdirSync(dirname(directory), { recursive: true, mode: 0o755 });
    try {
      mkdirSync(directory, { mode: 0o700 });
      if (identity !== undefined) {
        withHandle(directory, REAL_DIRECTORY, (handle) => fchownSync(handle, identity.uid, identity.gid));
      }
    } catch (error) {
      if (!hasCode(error, 'EEXIST')) throw error;
    }
  } catch (cause) {
    throw new CodedError(
      'EMBEDDED_PLACE',
      `Cannot create ${directory} for the embedded PostgreSQL (${(cause as Error).message}). ` +
        'Move the home to a writable location, or set database.url.',
      { directory },
      { cause },
    );
  }
  const found = lstatSync(directory);
  const data = { directory, owner, found: found.uid };
  if (!found.isDirectory()) {
    const fix = 'To use another disk, mount it on the home or its database directory. Otherwise move this entry aside.';
    throw new CodedError('EMBEDDED_PLACE', `${directory} is a link or a file, not a directory. ${fix}`, data);
  }
  if (found.uid !== owner) {
    const problem = `${directory} belongs to user ${found.uid}, but this command runs PostgreSQL as user ${owner}.`;
    throw new CodedError('EMBEDDED_PLACE', problem, { ...data, foreign_path: directory });
  }
  withHandle(directory, REAL_DIRECTORY, (handle) => fchmodSync(handle, 0o700));
  if ((lstatSync(directory).mode & constants.S_IRWXO) !== 0) {
    throw new CodedError('EMBEDDED_PLACE', `${directory} stays open to other users after chmod. ${FIXED_MODES_FIX}`, {
      directory,
    });
  }
}

/** The record, or undefined if there is none that can be read. */
export function readLocation(path: string): ServerLocation | undefined {
  try {
    const location = JSON.parse(withHandle(path, constants.O_RDONLY, readSmallFile)) as ServerLocation;
    const complete = [location.home, location.data, location.socket].every((value) => typeof value === 'string');
    return location.version === 1 && complete ? location : undefined;
  } catch {
    return undefined;
  }
}
