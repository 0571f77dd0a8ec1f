import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { genesisText } from '#actors/byron/chain/testing/fixtures.ts';
import { bytesOf, FIRST, grow } from '#actors/byron/storage/testing/chains.ts';
import { startNode } from '#actors/byron/testing/node.ts';
import { homeLayout } from '#config/home-layout.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { LocalNode, type ManagedNode } from '#local-network/local-node.ts';
import { seededRandom } from '#runtime/random.ts';
import { BIN, until } from '#test/support/command.ts';
import { filesByKind, truncateFile } from './files.ts';
import type { Reporter } from './network.ts';

/** Enough for several ledger snapshots. */
const BASE_BLOCKS = 10_000;
/** The chain grows with the faults, so that they hit a node that is still fetching. */
const BLOCKS_PER_FAULT = 1_000;
/** Counted from the end of the node's start. */
const MAX_UPTIME_MS = 1_000;

/** The same seed gives the same faults. */
export interface FaultPlan {
  readonly count: number;
  readonly seed: number;
}

/**
 * A node is killed repeatedly while it fetches a long chain. Then each kind of database file loses its last ten bytes.
 * It must always restart with all that it had, log what it repaired, and fetch again only what was truncated.
 */
export async function runSyncTest(directory: string, { count, seed }: FaultPlan, report: Reporter): Promise<string[]> {
  const length = BASE_BLOCKS + count * BLOCKS_PER_FAULT;
  const server = await startNode({ blocks: bytesOf([FIRST, ...grow(FIRST, length)]) });
  const follower = new Follower(join(directory, 'node'), server.port, report);
  const random = seededRandom(BigInt(seed));
  const violations: string[] = [];
  let had = 0;
  const begin = async (what: string): Promise<Startup> => {
    const startup = await follower.start();
    report(`${what}: it had ${had} blocks, opened with ${startup.blocks}. ${startup.repaired.join('; ')}`);
    return startup;
  };
  for (let fault = 1; fault <= count && had < length; fault++) {
    const { blocks } = await begin(`kill ${fault}`);
    if (blocks < had) violations.push(`kill ${fault}: ${had - blocks} blocks were lost`);
    await sleep(random.fraction() * MAX_UPTIME_MS);
    had = (await follower.readProgress()).blocks;
    await follower.kill();
  }
  await begin('the last kill');
  const complete = async (): Promise<number | undefined> => {
    const { blocks, fetched } = await follower.readProgress();
    return blocks === length ? fetched : undefined;
  };
  await until('the whole chain', complete);
  had = length;
  for (const kind of filesByKind(follower.database).keys()) {
    await follower.kill();
    // A running node adds and removes files, and a start reads only the newest ledger snapshot.
    const name = filesByKind(follower.database).get(kind);
    assert(name !== undefined, `no file like ${kind} is left`);
    truncateFile(join(follower.database, name));
    const { repaired } = await begin(`torn ${name}`);
    const fetched = await until('the whole chain', complete);
    if (fetched > 1) violations.push(`${name} was torn, and ${fetched} blocks were fetched`);
    // The lock file only names its holder.
    if (repaired.length === 0 && name !== 'lock') violations.push(`${name} was torn, and the log does not say so`);
  }
  await follower.kill();
  await server.stop();
  return violations;
}

interface Startup {
  /** The number of the last block when the chain was opened. */
  readonly blocks: number;
  /** The warnings logged until then. */
  readonly repaired: readonly string[];
}

/** A node in its own process, with one peer. */
class Follower {
  readonly database: string;
  readonly #home: string;
  readonly #log: string;
  readonly #node: LocalNode;

  constructor(home: string, port: number, report: Reporter) {
    this.#home = home;
    this.database = join(home, 'db');
    this.#log = join(home, 'node.log');
    mkdirSync(home);
    const accessPoints = [{ address: '127.0.0.1', port }];
    const files = {
      'config.json': JSON.stringify({ network: { port: 0 }, hasPrometheus: ['127.0.0.1', 0] }),
      'topology.json': JSON.stringify({ localRoots: [{ accessPoints }] }),
      'genesis.json': genesisText(),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(home, name), text);
    const status: ManagedNode = { number: 1, home, log: this.#log, state: 'stopped', pid: null };
    this.#node = new LocalNode({ script: BIN, command: ['byron'], status, changed: () => undefined, note: report });
  }

  async start(): Promise<Startup> {
    writeFileSync(this.#log, '');
    await this.#node.start();
    const lines = readFileSync(this.#log, 'utf8')
      .split('\n')
      .filter((line) => line.startsWith('{'));
    const entries = lines.map((line) => JSON.parse(line) as Record<string, string>);
    const opened = entries.findIndex(({ msg }) => msg === 'opened the chain database');
    const warnings = entries.slice(0, opened).filter(({ level }) => level === 'warn');
    return { blocks: Number(entries[opened]?.block ?? 0), repaired: warnings.map(({ msg }) => msg as string) };
  }

  kill(): Promise<void> {
    return this.#node.kill();
  }

  /** The number of its last block, and the blocks fetched since it started. */
  async readProgress(): Promise<{ readonly blocks: number; readonly fetched: number }> {
    const url = readFileSync(homeLayout(this.#home).metricsAddress, 'utf8').trim();
    const text = await (await fetch(`${url}/metrics`)).text();
    return {
      blocks: sumMetric(text, 'cardano_node_ChainDB_metrics_blockNum_int'),
      fetched: sumMetric(text, 'potoroo_byron_network_blocks_total'),
    };
  }
}
