import { join } from 'node:path';
import { after, afterEach } from 'node:test';
import { testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { LedgerNode } from '#test/support/ledger-node.ts';
import { RealLedger } from '#test/support/real-ledger.ts';

/** A database for each node of a test file. The nodes that a test starts are stopped after that test. */
export async function testDatabase() {
  const databases = await testDatabases();
  const running = new Set<LedgerNode | RealLedger>();
  afterEach(async () => {
    for (const node of running) await node.stop();
    running.clear();
  });
  after(() => databases.stop());
  const track = <T extends LedgerNode | RealLedger>(node: T): T => {
    running.add(node);
    return node;
  };
  return {
    urlOf: databases.urlOf,
    home: databases.home,
    startNode: async (schema: string, genesis: string, config = {}) =>
      track(
        await LedgerNode.start({ url: await databases.clone(schema), home: databases.home }, schema, genesis, config),
      ),
    /** @param interval the blocks between snapshots, if it writes any */
    async startLedger(schema: string, genesis: string, interval?: number): Promise<RealLedger> {
      const snapshots = interval === undefined ? {} : { snapshots: join(databases.home, schema), interval };
      return track(await RealLedger.start(await databases.clone(schema), { schema, genesis, ...snapshots }));
    },
    async stop(node: LedgerNode | RealLedger): Promise<void> {
      running.delete(node);
      await node.stop();
    },
  };
}
