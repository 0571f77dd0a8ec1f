import { after } from 'node:test';
import type postgres from 'postgres';
import type { Database } from '../io/database.ts';
import { type ChainReport, checkChain } from '../io/repair/check-chain.ts';
import { type TestDatabases, testDatabases } from './databases.ts';
import { openDatabase, withDatabase } from './earlier-rows.ts';
import { connect, startActor, type TestActor, type TestServer, testServer } from './harness.ts';

/** Whatever is started through these is stopped after the last test of the file. */
interface SuiteClients {
  startActor(options?: Parameters<typeof startActor>[1]): Promise<TestActor>;
  connect(schema?: string): postgres.Sql;
  open(schema?: string): Database;
  /** Runs `db check`. */
  check(schema?: string): Promise<ChainReport>;
}

/** The `testDatabases` of a test file. `startActor` clones one. Call it before the first test is declared. */
export async function suiteDatabases(): Promise<TestDatabases & SuiteClients> {
  const databases = await testDatabases();
  return { ...databases, ...suiteClients(databases) };
}

/**
 * A server with one empty database, for a file that tests migrations or the server. Call it before the first test is
 * declared.
 */
export async function suiteServer(settings?: Readonly<Record<string, string>>): Promise<TestServer & SuiteClients> {
  const server = await testServer(settings);
  return { ...server, ...suiteClients({ urlOf: () => server.url, clone: async () => server.url, stop: server.stop }) };
}

function suiteClients({ urlOf, clone, stop }: Pick<TestDatabases, 'urlOf' | 'clone' | 'stop'>): SuiteClients {
  const cleanUps: (() => Promise<unknown>)[] = [];
  after(async () => {
    await Promise.all(cleanUps.map((cleanUp) => cleanUp()));
    await stop();
  });
  return {
    async startActor(options) {
      const actor = await startActor(await clone(options?.schema), options);
      cleanUps.push(actor.stop);
      return actor;
    },
    connect(schema) {
      const sql = connect(urlOf(schema), schema);
      cleanUps.push(() => sql.end());
      return sql;
    },
    open(schema) {
      const database = openDatabase(urlOf(schema), schema);
      cleanUps.push(() => database.close());
      return database;
    },
    check: (schema = 'potoroo') => withDatabase(urlOf(schema), schema, checkDatabase),
  };
}

export function checkDatabase(database: Database): Promise<ChainReport> {
  return database.longTransaction((tx) => checkChain(tx, () => undefined));
}
