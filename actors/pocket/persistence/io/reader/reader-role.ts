import { CodedError, hasCode } from '#runtime/errors.ts';
import { scramVerifier } from '#runtime/io/postgres/scram.ts';
import type { Transaction } from '../database.ts';
import { lockSchema } from '../schema-lock.ts';
import { isTableOwner } from '../server/owners.ts';
import { createReaderSchema, grantTables, hasReaderSchema, READER_MARK, readerSchemaOf } from './reader-schema.ts';

const DEFAULT_TIMEOUT_S = 30;
/** The embedded server has 40 connections, and the node must find free ones. */
const DEFAULT_CONNECTIONS = 5;
const INSUFFICIENT_PRIVILEGE = '42501';
const DEPENDENT_OBJECTS = '2BP01';
/** Names that need no escaping, and that PostgreSQL does not reserve. */
export const ROLE_NAME = /^(?!pg_|public$|none$)[a-z_][a-z0-9_]{0,62}$/;

export interface Reader {
  /** The node's schema. */
  readonly schema: string;
  /** Matches ROLE_NAME. */
  readonly role: string;
}

export interface ReaderSettings {
  /** An absent limit is left as it is, or gets its default on a new role. */
  readonly statementTimeoutS?: number | undefined;
  readonly connectionLimit?: number | undefined;
  /** Null for none. It is set only on a new role, unless `replacesPassword` is true. */
  readonly password: string | null;
  readonly replacesPassword: boolean;
}

/**
 * Creates a role that can read the stable views and functions, or updates one that this function has created.
 * @throws DATABASE_READER_REFUSED
 */
export async function createReader(
  tx: Transaction,
  reader: Reader,
  settings: ReaderSettings,
): Promise<{ isNew: boolean }> {
  const { schema, role } = reader;
  const { password, replacesPassword } = settings;
  await lockSchema(tx);
  const kind = await findRole(tx, role);
  if (kind === 'foreign') {
    throw refused(
      `Role ${role} already exists. Choose another --role, or pass --grant-only to give it access as it is.`,
    );
  }
  const isNew = kind === 'missing';
  const statementTimeoutS = settings.statementTimeoutS ?? (isNew ? DEFAULT_TIMEOUT_S : null);
  const connectionLimit = settings.connectionLimit ?? (isNew ? DEFAULT_CONNECTIONS : null);
  const defaults = {
    search_path: `"${readerSchemaOf(schema)}"`,
    default_transaction_read_only: 'on',
    ...(statementTimeoutS !== null && {
      statement_timeout: `'${statementTimeoutS}s'`,
      // An open transaction holds up vacuum, migrations and a standby's replay.
      idle_in_transaction_session_timeout: `'${statementTimeoutS}s'`,
    }),
    jit: 'off',
    timezone: 'UTC',
  };
  const database = await quotedDatabase(tx);
  await manageRole(tx, [
    ...(isNew ? [`create role "${role}" login`, `comment on role "${role}" is '${READER_MARK}'`] : []),
    ...(connectionLimit === null ? [] : [`alter role "${role}" connection limit ${connectionLimit}`]),
    ...(password !== null && (isNew || replacesPassword)
      ? [`alter role "${role}" password '${scramVerifier(password)}'`]
      : []),
    ...Object.entries(defaults).map(
      ([name, value]) => `alter role "${role}" in database ${database} set ${name} = ${value}`,
    ),
  ]);
  await grantReader(tx, reader);
  return { isNew };
}

/** Lets an existing role read the stable views and functions. @throws DATABASE_READER_REFUSED */
export async function grantReader(tx: Transaction, { schema, role }: Reader): Promise<void> {
  await lockSchema(tx);
  if (schema === 'public') {
    throw refused('Every role can use schema public, so a reader could not be limited. Use another database.schema.');
  }
  await requireOtherRole(tx, role);
  await createReaderSchema(tx, schema);
  await tx().unsafe(`
    grant connect on database ${await quotedDatabase(tx)} to "${role}";
    grant usage on schema "${readerSchemaOf(schema)}" to "${role}"`);
  await grantTables(tx, schema);
}

/** Revokes a role's access, and drops the role if `createReader` made it. @throws DATABASE_READER_REFUSED */
export async function removeReader(tx: Transaction, { schema, role }: Reader): Promise<{ isDropped: boolean }> {
  await lockSchema(tx);
  await requireOtherRole(tx, role);
  const name = readerSchemaOf(schema);
  const isReader =
    (await hasReaderSchema(tx, schema)) &&
    (
      await tx()`select from pg_namespace, aclexplode(nspacl) a where nspname = ${name} and a.grantee = ${role}::text::regrole`
    ).length > 0;
  if (!isReader) throw refused(`Role ${role} is not a reader of schema ${schema}. Check --role.`);
  await tx().unsafe(
    `revoke usage on schema "${name}" from "${role}"; revoke select on all tables in schema "${schema}" from "${role}"`,
  );
  if ((await findRole(tx, role)) !== 'managed') return { isDropped: false };
  await manageRole(tx, [
    `revoke connect on database ${await quotedDatabase(tx)} from "${role}"`,
    `drop role "${role}"`,
  ]);
  return { isDropped: true };
}

async function findRole(tx: Transaction, role: string): Promise<'missing' | 'managed' | 'foreign'> {
  const [row] = await tx()`select shobj_description(oid, 'pg_authid') as comment from pg_roles where rolname = ${role}`;
  return row === undefined ? 'missing' : row.comment === READER_MARK ? 'managed' : 'foreign';
}

async function requireOtherRole(tx: Transaction, role: string): Promise<void> {
  const [row] = await tx()`select rolname = current_user as is_own from pg_roles where rolname = ${role}`;
  if (row === undefined) throw refused(`Role ${role} does not exist. Check --role.`);
  if (row.is_own || (await isTableOwner(tx, role))) {
    throw refused(`Role ${role} is the node's own. Choose another --role.`);
  }
}

async function quotedDatabase(tx: Transaction): Promise<string> {
  const [row] = await tx()<{ name: string }[]>`select quote_ident(current_database()) as name`;
  return row!.name;
}

async function manageRole(tx: Transaction, statements: readonly string[]): Promise<void> {
  try {
    await tx().unsafe(statements.join(';\n'));
  } catch (error) {
    if (hasCode(error, DEPENDENT_OBJECTS)) {
      throw refused('The role has other privileges, perhaps as the reader of another node. Revoke those first.');
    }
    if (!hasCode(error, INSUFFICIENT_PRIVILEGE)) throw error;
    throw refused(
      `The user of database.url may not manage this role (${(error as Error).message}). ` +
        'Give that user CREATEROLE for this command, or create the role as an administrator and pass --grant-only.',
    );
  }
}

function refused(message: string): CodedError {
  return new CodedError('DATABASE_READER_REFUSED', message);
}
