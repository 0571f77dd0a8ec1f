import { join } from 'node:path';
import { after, afterEach } from 'node:test';
import { testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { RealLedger } from '#test/support/real-ledger.ts';

/** A database for each node of a test file. The nodes that a test starts are stopped after that test. */
export async function testDatabase() {
  const databases = await testDatabases();
  const running = new Set<RealLedger>();
  afterEach(async () => {
    for (const node of running) await node.stop();
    running.clear();
  });
  after(() => databases.stop());
  return {
    urlOf: databases.urlOf,
    home: databases.home,
    /** A schema's next ledger continues its journal. `interval` is the blocks between snapshots, if it writes any. */
    async startLedger(
      schema: string,
      genesis: string,
      options: { interval?: number; utility?: object } = {},
    ): Promise<RealLedger> {
      const path = join(databases.home, schema);
      const files = { snapshots: path, trieCache: `${path}-cache`, journalFile: `${path}.journal` };
      const ledger = await RealLedger.start(await databases.clone(schema), { schema, genesis, ...files, ...options });
      running.add(ledger);
      return ledger;
    },
    async stop(node: RealLedger): Promise<void> {
      running.delete(node);
      await node.stop();
    },
  };
}
