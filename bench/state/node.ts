/** One node's utility and persistence actors in a fresh process, to isolate their CPU time and memory. */
import { once } from 'node:events';
import { hasQueuedAllAddresses } from '#actors/pocket/persistence/io/history/account-history.ts';
import type { Sql } from '#actors/pocket/persistence/io/pool.ts';
import { connect } from '#actors/pocket/persistence/testing/harness.ts';
import { splitBlock, splitBody } from '#chain/blocks/body.ts';
import { splitByteList } from '#chain/encoding/byte-list.ts';
import type { PinnedText } from '#runtime/io/files/pinned-text.ts';
import { until } from '#test/support/command.ts';
import { RealLedger } from '#test/support/real-ledger.ts';
import { toArrays } from '#wasm/slices.ts';
import { ownCpuUs, ProcessTable } from '../support/processes.ts';
import { BARE_GENESIS } from './workload.ts';

export interface NodeTask {
  readonly url: string;
  readonly serverPid: number;
  readonly genesisSource: PinnedText;
  /** The transfers of each block, as a `ByteList`. */
  readonly blocks: readonly Uint8Array[];
  /** The number of first blocks that are not measured. */
  readonly warmUpBlocks: number;
}

export interface CpuTime {
  readonly node_ms: number;
  readonly database_ms: number;
}

export interface NodeReport {
  readonly open: CpuTime & { readonly wall_ms: number; readonly rss_mb: number };
  /** Means over the measured blocks. Admission and hashing are parts of `node_ms`. */
  readonly block: CpuTime & { readonly admission_ms: number; readonly hash_ms: number };
  /** The mean number of blocks that the proposer made of each one. It is above 1 on an overloaded machine. */
  readonly splits: number;
}

function nodeCpuMs(): number {
  return ownCpuUs() / 1_000;
}

/** Returns a function that gives the CPU time since this call. Scanning the processes is not counted. */
function startCpuTimer(serverPid: number): () => CpuTime {
  const databaseCpuMs = (): number => 1_000 * new ProcessTable().cpuOfTree(serverPid);
  const [database, node] = [databaseCpuMs(), nodeCpuMs()];
  return () => ({ node_ms: nodeCpuMs() - node, database_ms: databaseCpuMs() - database });
}

async function hashMs({ persistence }: RealLedger): Promise<number> {
  const { values } = await persistence.metrics.getSingleMetric('potoroo_persistence_hash_seconds')!.get();
  return 1_000 * values.find((value) => 'metricName' in value && String(value.metricName).endsWith('_sum'))!.value;
}

/** Admits and commits each list of transfers. A slow or just started proposer makes several blocks of one. */
async function runBlocks(
  ledger: RealLedger,
  lists: readonly Uint8Array[],
): Promise<{ admissionMs: number; proposed: number }> {
  let [admissionMs, proposed] = [0, 0];
  for (const list of lists) {
    const beforeMs = nodeCpuMs();
    const transfers = toArrays(splitByteList(list));
    await ledger.submit(transfers);
    admissionMs += nodeCpuMs() - beforeMs;
    for (let left = transfers.length; left > 0; proposed++) {
      const { length } = splitBody(splitBlock(await ledger.advance()).body).starts;
      if (length === 0) throw new Error(`${left} admitted transfers were not proposed`);
      left -= length;
    }
  }
  return { admissionMs, proposed };
}

/** A new chain indexes all its addresses once, in the background. That is not a cost of the first blocks. */
async function untilAddressesIndexed(url: string): Promise<void> {
  const sql = connect(url) as unknown as Sql;
  await until('the index of addresses', async () => !(await hasQueuedAllAddresses(sql)), 600_000);
  await sql.end();
}

async function measure({ url, serverPid, genesisSource, blocks, warmUpBlocks }: NodeTask): Promise<NodeReport> {
  const [opening, beganMs] = [startCpuTimer(serverPid), performance.now()];
  const ledger = await RealLedger.start(url, { genesis: BARE_GENESIS, genesisSource, timeoutMs: 120_000 });
  const open = { wall_ms: performance.now() - beganMs, ...opening(), rss_mb: process.memoryUsage.rss() / 2 ** 20 };
  await untilAddressesIndexed(url);
  await runBlocks(ledger, blocks.slice(0, warmUpBlocks));
  const measured = blocks.slice(warmUpBlocks);
  const [hashedMs, running] = [await hashMs(ledger), startCpuTimer(serverPid)];
  const { admissionMs, proposed } = await runBlocks(ledger, measured);
  const { node_ms, database_ms } = running();
  const mean = (total: number): number => total / measured.length;
  const block = {
    node_ms: mean(node_ms),
    database_ms: mean(database_ms),
    admission_ms: mean(admissionMs),
    hash_ms: mean((await hashMs(ledger)) - hashedMs),
  };
  await ledger.stop();
  return { open, block, splits: mean(proposed) };
}

const [task] = await once(process, 'message');
process.send!(await measure(task as NodeTask), () => process.exit());
