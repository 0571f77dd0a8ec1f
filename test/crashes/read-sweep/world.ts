import { join } from 'node:path';
import { testDatabases } from '#actors/pocket/persistence/testing/databases.ts';
import { queryValue, startReplicaPair } from '#actors/pocket/persistence/testing/replica.ts';
import { announceCommit, healthyPeers, startNode, type TestNode } from '#actors/pocket/rpc/testing/node.ts';
import { NETWORK } from '#actors/pocket/utility/testing/fixtures.ts';
import { until } from '#test/support/command.ts';
import { pruneAll, RealLedger } from '#test/support/real-ledger.ts';
import { buildChain, followSigned, GENESIS } from './chain.ts';
import { PATIENCE_MS, type StatementGate } from './statement-gate.ts';

/** The next block has every kind of transaction. */
const FIRST_TIP = 44;
const SNAPSHOT_HEIGHT = 49;
/** As many as pruning leaves. */
const PROOF_HEIGHTS = 16;

const MANY = 10_000;
const RPC_CONFIG = {
  page: false,
  database_connections: 1,
  max_connections: MANY,
  max_concurrent_requests: MANY,
  max_concurrent_queries: MANY,
  max_concurrent_proofs: MANY,
  idle_timeout_ms: PATIENCE_MS,
  keep_alive_timeout_ms: PATIENCE_MS,
  statement_timeout_ms: PATIENCE_MS,
};

/** Raises the error of a statement timeout, or on a standby that of a recovery conflict. */
const FAILING_FUNCTION = `create function public.fail() returns integer language plpgsql as $$ begin
  raise exception using errcode = case when pg_is_in_recovery() then '40001' else '57014' end; end $$`;

export type Server = 'primary' | 'standby';
export type World = Awaited<ReturnType<typeof startWorld>>;

/** A real ledger on a primary with a standby, any number of APIs in front of it, and what can happen to its chain. */
export async function startWorld(gate: StatementGate) {
  const [pair, databases] = await Promise.all([startReplicaPair({ max_connections: '200' }), testDatabases()]);
  const snapshots = join(databases.home, 'snapshots');
  const source = await RealLedger.start(databases.url, { genesis: GENESIS, snapshots, interval: SNAPSHOT_HEIGHT });
  const blocks = await buildChain(source, SNAPSHOT_HEIGHT + 1);
  const apis: TestNode[] = [];
  const ledger = await RealLedger.start(pair.primaryUrl, {
    genesis: GENESIS,
    // An archive would refuse the snapshot.
    retention: MANY,
    proofHeights: PROOF_HEIGHTS,
    timeoutMs: PATIENCE_MS,
    onCommitted(event) {
      for (const api of apis) announceCommit(api, event);
    },
  });
  for (const block of blocks.splice(0, FIRST_TIP)) await followSigned(ledger, block);
  await queryValue(pair.primaryUrl, FAILING_FUNCTION);

  const peers = { ...healthyPeers(), sharedTip: ledger.persistence.sharedTip };
  for (const [name, ask] of Object.entries(ledger.persistence.packed))
    Object.assign(peers.persistence, { [name]: (body: never) => gate.watch(() => ask(body)) });
  const stopApis = () => Promise.all(apis.splice(0).map(({ behaviour }) => behaviour.stop()));

  return {
    /** It has cached nothing. */
    async startApi(server: Server): Promise<TestNode> {
      const standby = server === 'standby' && { read_url: pair.standbyUrl };
      const api = await startNode(peers, RPC_CONFIG, { url: pair.primaryUrl, ...standby }, '', NETWORK);
      apis.push(api);
      const isServing = async () =>
        / 1$/.test(await api.metrics.getSingleMetricAsString('potoroo_rpc_standby_serving'));
      if (standby) await until('the standby serves', isServing);
      return api;
    },
    stopApis,
    awaitReplay: pair.awaitReplay,
    commit: () => followSigned(ledger, blocks.shift()!),
    prune: () => pruneAll(pair.primaryUrl, 'potoroo', GENESIS),
    restore: () => ledger.restoreFrom(source, BigInt(SNAPSHOT_HEIGHT)),
    async stop(): Promise<void> {
      await stopApis();
      await Promise.all([ledger.stop(), source.stop()]);
      await Promise.all([pair.stop(), databases.stop()]);
    },
  };
}
