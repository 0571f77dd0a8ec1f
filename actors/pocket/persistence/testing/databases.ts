import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { migrateSchema } from './earlier-rows.ts';
import { testServer } from './harness.ts';
import { queryValue } from './replica.ts';

/** No test crashes this server. Autovacuum would change plans and take locks, depending on the age of the process. */
const SETTINGS = {
  fsync: 'off',
  full_page_writes: 'off',
  autovacuum: 'off',
  max_connections: '100',
  shared_buffers: '32MB',
};
/** The name of the migrated database, and of its schema. */
const TEMPLATE = 'potoroo';

/** A database for each schema name. Roles belong to the server, so their names must differ between test files. */
export interface TestDatabases {
  /** The database of schema `potoroo`, which exists from the start. */
  readonly url: string;
  /** A directory for the test's files. */
  readonly home: string;
  urlOf(schema?: string): string;
  /** Creates the schema's database, migrated and without a chain, unless it exists. @returns its URL */
  clone(schema?: string): Promise<string>;
  /** Creates the schema's database without the schema, for a restore or an earlier version. @returns its URL */
  createEmpty(schema: string): Promise<string>;
  /** Drops one early, which is faster than after its files have reached the disk. */
  drop(schema: string): Promise<void>;
  /** Drops the databases. */
  stop(): Promise<void>;
}

let sharedServer: Promise<string> | undefined;
let groups = 0;

/** @returns its URL, without the name of a database */
async function startSharedServer(): Promise<string> {
  const server = await testServer(SETTINGS);
  server.embedded.unref();
  process.once('beforeExit', () => void server.stop());
  await migrateSchema(server.url, TEMPLATE);
  return server.url.slice(0, -TEMPLATE.length);
}

/**
 * Databases on the server that all test files of this process share. Copying a migrated database is several times
 * faster than migrating. A test that stops, configures or inspects the server itself needs `testServer`.
 */
export async function testDatabases(): Promise<TestDatabases> {
  sharedServer ??= startSharedServer();
  const serverUrl = await sharedServer;
  const prefix = `test_${++groups}_`;
  const created = new Map<string, Promise<string>>();
  const administer = (statement: string) => queryValue(`${serverUrl}postgres`, statement);
  const urlOf = (schema = TEMPLATE): string => serverUrl + prefix + schema;
  const copy = async (schema: string, template: string): Promise<string> => {
    await administer(`create database "${prefix}${schema}" template ${template} strategy file_copy`);
    if (template === TEMPLATE && schema !== TEMPLATE) {
      await queryValue(urlOf(schema), `alter schema ${TEMPLATE} rename to "${schema}"`);
    }
    return urlOf(schema);
  };
  const copyOnce = (schema: string, template: string): Promise<string> =>
    created.getOrInsertComputed(schema, () => copy(schema, template));
  const drop = async (schema: string): Promise<void> => {
    if (created.delete(schema)) await administer(`drop database "${prefix}${schema}" with (force)`);
  };
  return {
    url: await copyOnce(TEMPLATE, TEMPLATE),
    home: temporaryDirectory(),
    urlOf,
    clone: (schema = TEMPLATE) => copyOnce(schema, TEMPLATE),
    createEmpty: (schema) => copyOnce(schema, 'template1'),
    drop,
    async stop() {
      for (const schema of created.keys()) await drop(schema);
    },
  };
}
