import { join } from 'node:path';
import { after, afterEach } from 'node:test';
import { LedgerNode } from '../../../../test/support/ledger-node.ts';
import { RealLedger } from '../../../../test/support/real-ledger.ts';
import { testServer } from '../../persistence/testing/harness.ts';

/** A database server for one test file. The nodes that a test starts on it are stopped after that test. */
export async function testDatabase() {
  const server = await testServer();
  const running = new Set<LedgerNode | RealLedger>();
  afterEach(async () => {
    for (const node of running) await node.stop();
    running.clear();
  });
  after(() => server.stop());
  const track = <T extends LedgerNode | RealLedger>(node: T): T => {
    running.add(node);
    return node;
  };
  return {
    server,
    startNode: async (schema: string, genesis: string, config = {}) =>
      track(await LedgerNode.start(server, schema, genesis, config)),
    /** @param interval the blocks between snapshots, if it writes any */
    async startLedger(schema: string, genesis: string, interval?: number): Promise<RealLedger> {
      const snapshots = interval === undefined ? {} : { snapshots: join(server.home, schema), interval };
      return track(await RealLedger.start(server.url, { schema, genesis, ...snapshots }));
    },
    async stop(node: LedgerNode | RealLedger): Promise<void> {
      running.delete(node);
      await node.stop();
    },
  };
}
