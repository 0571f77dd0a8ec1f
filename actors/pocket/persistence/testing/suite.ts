import { after } from 'node:test';
import type postgres from 'postgres';
import type { Database } from '../io/database.ts';
import { type ChainReport, checkChain } from '../io/repair/check-chain.ts';
import { openDatabase, withDatabase } from './earlier-rows.ts';
import { connect, startActor, type TestActor, type TestServer, testServer } from './harness.ts';

/** The server of a test file. Whatever is started through it is stopped with it. */
interface SuiteServer extends TestServer {
  startActor(options?: Parameters<typeof startActor>[1]): Promise<TestActor>;
  connect(schema?: string): postgres.Sql;
  open(schema?: string): Database;
  /** Runs `db check`. */
  check(schema?: string): Promise<ChainReport>;
}

/** Starts a server that stops after the last test of the file. Call it before the first test is declared. */
export async function suiteServer(settings?: Readonly<Record<string, string>>): Promise<SuiteServer> {
  const server = await testServer(settings);
  const cleanUps: (() => Promise<unknown>)[] = [];
  after(async () => {
    await Promise.all(cleanUps.map((cleanUp) => cleanUp()));
    await server.stop();
  });
  return {
    ...server,
    async startActor(options) {
      const actor = await startActor(server.url, options);
      cleanUps.push(actor.stop);
      return actor;
    },
    connect(schema) {
      const sql = connect(server.url, schema);
      cleanUps.push(() => sql.end());
      return sql;
    },
    open(schema) {
      const database = openDatabase(server.url, schema);
      cleanUps.push(() => database.close());
      return database;
    },
    check: (schema = 'potoroo') => withDatabase(server.url, schema, checkDatabase),
  };
}

export function checkDatabase(database: Database): Promise<ChainReport> {
  return database.longTransaction((tx) => checkChain(tx, () => undefined));
}
