import { randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Transaction } from '#actors/pocket/persistence/io/database.ts';
import {
  createReader,
  grantReader,
  type Reader,
  ROLE_NAME,
  removeReader,
} from '#actors/pocket/persistence/io/reader/reader-role.ts';
import { readerSchemaOf } from '#actors/pocket/persistence/io/reader/reader-schema.ts';
import { passwordLine } from '#runtime/io/postgres/password-file.ts';
import { urlForRole } from '#runtime/io/postgres/url.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { type HomeChain, withChain } from '../../chain/home-chain.ts';
import type { CommonFlags } from '../../client/resolve-node.ts';
import { newPasswordFromFile } from '../../terminal/password.ts';
import { displayPath, note, print, printJson, usageError } from '../../terminal/terminal.ts';

export interface ReaderFlags extends CommonFlags {
  role?: string;
  statementTimeout?: number;
  connections?: number;
  passwordFile?: string;
  newPassword: boolean;
  grantOnly: boolean;
  remove: boolean;
}

const PASSWORD_BYTES = 24;
/** Clients disagree on how to normalize other characters. */
const PASSWORD = /^[ -~]{12,256}$/;

/** Runs `potoroo db reader`. @throws USAGE, DATABASE_READER_REFUSED */
export async function runReader(flags: ReaderFlags): Promise<void> {
  if (flags.role !== undefined && !ROLE_NAME.test(flags.role)) {
    throw usageError('--role must be up to 63 lower-case letters, digits and _, and not public, none or pg_…');
  }
  const password = choosePassword(flags);
  await withChain({ ...flags, mayRun: true }, async (chain) => {
    const { schema } = chain.settings;
    const reader = { schema, role: flags.role ?? readerSchemaOf(schema) };
    const passfile = join(chain.layout.home, 'readers', `${reader.role}.pgpass`);
    if (flags.remove) {
      const { isDropped } = await inTransaction(chain, (tx) => removeReader(tx, reader));
      rmSync(passfile, { force: true });
      if (flags.json) return printJson({ role: reader.role, dropped: isDropped });
      return print(isDropped ? `dropped role ${reader.role}` : `revoked the access of role ${reader.role}`);
    }
    if (flags.grantOnly) await inTransaction(chain, (tx) => grantReader(tx, reader));
    else await create(chain, reader, flags, { password, passfile });
    report(chain, reader, flags, existsSync(passfile) ? passfile : undefined);
  });
}

function choosePassword({ passwordFile }: ReaderFlags): string {
  if (passwordFile === undefined) return randomBytes(PASSWORD_BYTES).toString('base64url');
  const password = newPasswordFromFile(passwordFile);
  if (!PASSWORD.test(password))
    throw usageError(`the password in ${passwordFile} must be 12 to 256 printable ASCII characters`);
  return password;
}

async function create(
  chain: HomeChain,
  reader: Reader,
  flags: ReaderFlags,
  { password, passfile }: { password: string; passfile: string },
): Promise<void> {
  const isEmbedded = chain.dataDirectory !== undefined;
  const replacesPassword = flags.newPassword || flags.passwordFile !== undefined;
  if (isEmbedded && replacesPassword)
    throw usageError('the embedded server uses no passwords. Omit the password option');
  const settings = {
    statementTimeoutS: flags.statementTimeout,
    connectionLimit: flags.connections,
    password: isEmbedded ? null : password,
    replacesPassword,
  };
  const { isNew } = await inTransaction(chain, (tx) => createReader(tx, reader, settings));
  if (isEmbedded || !(isNew || replacesPassword)) return;
  mkdirSync(dirname(passfile), { recursive: true, mode: 0o700 });
  writeFileAtomically(passfile, passwordLine(reader.role, password), 0o600);
}

function report(chain: HomeChain, { schema, role }: Reader, flags: ReaderFlags, passfile: string | undefined): void {
  const { settings, dataDirectory, isRunning } = chain;
  // Queries on a standby do not compete with commits.
  const url = urlForRole(settings.read_url || settings.url, role, passfile);
  if (flags.json) {
    printJson({ role, schema: readerSchemaOf(schema), url, password_file: passfile ?? null });
    return;
  }
  print(url);
  note(`Role ${role} can read the views and functions in schema ${readerSchemaOf(schema)}. Connect with: psql URL`);
  if (passfile !== undefined) note(`Its password is the last field in ${displayPath(passfile)}.`);
  else if (dataDirectory === undefined && !flags.grantOnly)
    note('Its password is unchanged. To replace it, pass --new-password.');
  if (dataDirectory !== undefined && !isRunning) note('The embedded server runs only while the node does.');
}

function inTransaction<T>({ database }: HomeChain, work: (tx: Transaction) => Promise<T>): Promise<T> {
  return database.transaction(Number.POSITIVE_INFINITY, work);
}
