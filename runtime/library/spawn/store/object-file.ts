/**
 * The SQLite file of a pool's keyed objects. It is a stored format, which docs/reference/spawn.md describes. No other
 * module uses `node:sqlite`, and a program without a file never loads it.
 */
import { existsSync, realpathSync, writeFileSync } from 'node:fs';
import type { DatabaseSync as Database } from 'node:sqlite';
import { crc32 } from 'node:zlib';
import { CodedError } from '../../../errors.ts';
import { attempt } from '../../../util/attempt.ts';
import type { Fields } from './fields.ts';

/** "Poto" in ASCII. */
const APPLICATION_ID = 0x506f746f;
const FORMAT_VERSION = 1;

const SCHEMA = `
CREATE TABLE objects (key TEXT PRIMARY KEY, version INTEGER NOT NULL, fields ANY NOT NULL, checksum INTEGER NOT NULL) STRICT;
CREATE INDEX spare_keys ON objects (key);
CREATE TABLE owner (number INTEGER NOT NULL) STRICT;
CREATE TABLE commits (owner INTEGER, thread TEXT, number INTEGER NOT NULL, PRIMARY KEY (owner, thread)) STRICT, WITHOUT ROWID;
INSERT INTO owner VALUES (0);
PRAGMA application_id = ${APPLICATION_ID};
PRAGMA user_version = ${FORMAT_VERSION};`;

const LAST_COMMIT = 'SELECT number FROM commits WHERE owner = ? AND thread = ?';

/** How long a statement blocks its thread while another connection has a lock. */
const OWNER_BUSY_MS = 5_000;
const THREAD_BUSY_MS = 500;
const SQLITE_BUSY = 5;

/** What a thread needs to open the file. */
export interface StoreAccess {
  readonly path: string;
  /** Rises each time that the file is claimed. */
  readonly owner: number;
  readonly flush: boolean;
  /** How long a commit waits for another connection's transaction. */
  readonly timeoutMs: number;
}

export interface SavedObject {
  /** That of its class. */
  readonly version: number;
  readonly fields: Fields;
}

interface Row extends SavedObject {
  readonly checksum: number;
}

/** Keeps other pools and processes out, and finds out what a thread that has crashed had committed. */
export class FileClaim {
  /** Without symbolic links, so that every name of the file has the same lock. */
  readonly path: string;
  readonly owner: number;
  readonly #lock: Database;
  readonly #database: Database;

  /** Creates the file if it is absent. @throws STORE_IN_USE, STORE_FAILED, STATE_TOO_NEW */
  constructor(path: string) {
    const opened: Database[] = [];
    try {
      this.#database = open(createPrivate(path), OWNER_BUSY_MS);
      opened.push(this.#database);
      this.path = realpathSync(path);
      const lockPath = `${this.path}-lock`;
      // Nothing is created beside a file of another kind. But a file that may have an owner is read only under the lock:
      // if that owner has lost its POSIX locks on it, closing this connection would delete its write-ahead log.
      if (!existsSync(lockPath)) isEmpty(this.#database, path);
      this.#lock = open(createPrivate(lockPath), 0);
      opened.push(this.#lock);
      lock(this.#lock, path);
      this.owner = takeOver(this.#database, isEmpty(this.#database, path));
    } catch (error) {
      for (const database of opened) database.close();
      throw failure('open', path, error);
    }
  }

  /** @throws STORE_FAILED */
  lastCommitOf(thread: string): number {
    return reading(this.path, () => lastCommit(this.#database, this.owner, thread));
  }

  /** The last connection to close moves the write-ahead log into the file. */
  close(): void {
    this.#database.close();
    this.#lock.close();
  }
}

/** One thread's connection. All methods throw STORE_FAILED. */
export class ObjectFile {
  /** The number of the next commit. The numbers continue from those of the thread's earlier incarnations. */
  nextCommit: number;
  readonly access: StoreAccess;
  readonly #thread: string;
  readonly #database: Database;
  readonly #statements: ReturnType<typeof prepareStatements>;

  constructor(access: StoreAccess, thread: string) {
    const { path, owner, flush } = access;
    this.access = access;
    this.#thread = thread;
    try {
      this.#database = open(path, OWNER_BUSY_MS);
      this.#database.exec(`PRAGMA synchronous = ${flush ? 'FULL' : 'NORMAL'}; PRAGMA fullfsync = ${flush}`);
      this.#statements = prepareStatements(this.#database);
      this.nextCommit = lastCommit(this.#database, owner, thread) + 1;
      this.#database.exec(`PRAGMA busy_timeout = ${THREAD_BUSY_MS}`);
    } catch (error) {
      throw failure('open', path, error);
    }
  }

  /** SQLite has no checksums. A damaged index could hide a row, so a key is absent only if the spare index agrees. */
  load(key: string): SavedObject | undefined {
    const { select, selectSpare } = this.#statements;
    return reading(this.access.path, () => {
      const row = select.get(key) as Row | undefined;
      if (row ? row.checksum === checksumOf(key, row) : selectSpare.get(key) === undefined) return row;
      throw new Error(`the row of ${JSON.stringify(key)} is damaged`);
    });
  }

  /**
   * Returns false if another connection is writing, and then has written nothing. After an error, close the file.
   * @throws STORE_IN_USE
   */
  commit(objects: ReadonlyMap<string, SavedObject>): boolean {
    const { begin, countCommit, save, commit } = this.#statements;
    const { path, owner } = this.access;
    try {
      begin.run();
      // POSIX ends a process's lock when it closes any descriptor of that file, as a backup of the directory would.
      if (countCommit.run(this.#thread, this.nextCommit, owner).changes === 0) throw inUse(path);
      for (const [key, object] of objects) save.run(key, object.version, object.fields, checksumOf(key, object));
      commit.run();
    } catch (error) {
      if (isBusy(error) && !this.#database.isTransaction) return false;
      throw failure('write', path, error);
    }
    this.nextCommit++;
    return true;
  }

  /** Rolls back a transaction that has failed. */
  close(): void {
    if (this.#database.isOpen) this.#database.close();
  }
}

export function failure(action: 'open' | 'read' | 'write', path: string, cause: unknown): CodedError {
  if (cause instanceof CodedError) return cause;
  const advice = 'Check its directory, its permissions and the free space. If it is damaged, restore a backup.';
  const message = `Cannot ${action} ${path}: ${(cause as Error).message}. ${advice}`;
  return new CodedError('STORE_FAILED', message, { file: path }, { cause });
}

/** Creates the file if it is absent, for this user only. SQLite gives its further files the same mode. Returns the path. */
function createPrivate(path: string): string {
  // A file that exists is not opened, because closing it would end this process's locks on it.
  attempt(() => writeFileSync(path, '', { flag: 'wx', mode: 0o600 }));
  return path;
}

function open(path: string, timeout: number): Database {
  return new (process.getBuiltinModule('node:sqlite').DatabaseSync)(path, { timeout });
}

function prepareStatements(database: Database) {
  return {
    select: database.prepare(
      'SELECT version, fields, checksum FROM objects INDEXED BY sqlite_autoindex_objects_1 WHERE key = ?',
    ),
    selectSpare: database.prepare('SELECT 1 FROM objects INDEXED BY spare_keys WHERE key = ?'),
    begin: database.prepare('BEGIN IMMEDIATE'),
    countCommit: database.prepare(`
      INSERT INTO commits SELECT number, ?, ? FROM owner WHERE number = ?
      ON CONFLICT DO UPDATE SET number = excluded.number`),
    save: database.prepare(`
      INSERT INTO objects VALUES (?, ?, ?, ?)
      ON CONFLICT DO UPDATE SET version = excluded.version, fields = excluded.fields, checksum = excluded.checksum`),
    commit: database.prepare('COMMIT'),
  };
}

/** @throws unless the file is empty or has this format */
function isEmpty(database: Database, path: string): boolean {
  const { id, version, tables } = database
    .prepare(`
      SELECT application_id AS id, user_version AS version, (SELECT count(*) FROM sqlite_schema) AS tables
      FROM pragma_application_id, pragma_user_version`)
    .get()!;
  if (id === 0 && tables === 0) return true;
  if (id !== APPLICATION_ID)
    throw new CodedError('STORE_FAILED', `${path} is the database of another program. Choose another file.`, {
      file: path,
    });
  if (Number(version) <= FORMAT_VERSION) return false;
  const message = `${path} has format ${version}, and this release reads format ${FORMAT_VERSION}. Upgrade the library.`;
  throw new CodedError('STATE_TOO_NEW', message, { file: path });
}

/** The lock lasts until the connection closes, or its process ends. */
function lock(database: Database, path: string): void {
  try {
    database.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
  } catch (error) {
    throw isBusy(error) ? inUse(path) : error;
  }
}

/** Returns the new owner's number. The previous owner may still be running, and needs its rows of `commits`. */
function takeOver(database: Database, isNew: boolean): number {
  database.exec(`PRAGMA journal_mode = WAL; BEGIN IMMEDIATE; ${isNew ? SCHEMA : ''}`);
  const owner = Number(database.prepare('UPDATE owner SET number = number + 1 RETURNING number').get()!.number);
  database.exec(`DELETE FROM commits WHERE owner < ${owner - 1}; COMMIT`);
  return owner;
}

function lastCommit(database: Database, owner: number, thread: string): number {
  return Number(database.prepare(LAST_COMMIT).get(owner, thread)?.number ?? 0);
}

/** It covers the type of the fields too, because one bit of a row turns text into a blob. */
function checksumOf(key: string, { version, fields }: SavedObject): number {
  return crc32(fields, crc32(key, version)) + (typeof fields === 'string' ? 0 : 1);
}

function reading<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw failure('read', path, error);
  }
}

function isBusy(error: unknown): boolean {
  return ((error as { errcode: number }).errcode & 0xff) === SQLITE_BUSY;
}

function inUse(path: string): CodedError {
  const message = `${path} is in use by another handle or process. Dispose of that handle, or stop that process.`;
  return new CodedError('STORE_IN_USE', message, { file: path });
}
