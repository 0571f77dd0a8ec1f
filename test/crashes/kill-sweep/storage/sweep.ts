import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { transactionHash } from '#chain/transactions/transaction.ts';
import { readGenesis } from '#config/genesis-file.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, until } from '#test/support/command.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { nameOf, type Point } from '../point.ts';
import type { SweepOptions } from '../sweep.ts';
import { Victim } from '../victim.ts';
import { Clients } from './clients.ts';
import { loseJournalWrites } from './power-loss.ts';

/** Long enough that some acknowledged transfers are always pending. */
const BLOCK_INTERVAL_MS = 150;
const RETENTION_BLOCKS = 10;
/** For a start, or for reaching a point, on a busy machine. */
const LIMIT_MS = 120_000;
const ROUND_TIMEOUT_MS = 1_000;

export interface StorageResult {
  readonly points: number;
  /** The points that were reached. */
  readonly killed_at: readonly string[];
  readonly height: number;
  readonly acknowledged: number;
  readonly lost: number;
  readonly duration_s: number;
  /** Empty if the sweep has passed. */
  readonly faults: readonly string[];
}

/**
 * Kills the only validator of a network at points in its journal, commits, indexer and pruning. No peer has its
 * transactions or blocks, so nothing can hide a loss.
 * @param isBroken the disk ignores flushes of the journal, which must lose transfers
 */
export async function sweepStorage(options: SweepOptions, isBroken: boolean): Promise<StorageResult> {
  const directory = temporaryDirectory();
  const server = await testServer();
  try {
    const network = await TestNetwork.create(directory, {
      databaseUrl: server.url,
      genesis: { block_interval_ms: BLOCK_INTERVAL_MS, empty_block_interval_ms: BLOCK_INTERVAL_MS },
      config: {
        consensus: { timeout_ms: ROUND_TIMEOUT_MS },
        database: { retention: RETENTION_BLOCKS, proof_heights: 0 },
      },
    });
    const [{ log, rpc_url }, home] = [network.node(1), network.home(1)];
    const victim = new Victim(home.home, log, join(directory, 'control'));
    if (isBroken) victim.lie();
    const seed = Buffer.from(readFileSync(network.layout.loadSeed, 'utf8').trim(), 'hex');
    const clients = new Clients(rpc_url, seed, readGenesis(home.genesis).genesis);
    try {
      return await new StorageRun({ home, log, victim, clients }).run(options);
    } finally {
      clients.close();
      await victim.kill();
      await network.stop();
    }
  } finally {
    await server.stop();
  }
}

interface RunOptions {
  readonly home: HomeLayout;
  /** The path of the victim's log. */
  readonly log: string;
  readonly victim: Victim;
  readonly clients: Clients;
}

class StorageRun {
  readonly #options: RunOptions;

  constructor(options: RunOptions) {
    this.#options = options;
  }

  async run({ plan, progress, stop }: SweepOptions): Promise<StorageResult> {
    const { clients } = this.#options;
    const points = plan.length;
    const beganMs = performance.now();
    const killedAt: string[] = [];
    const faults: string[] = [];
    for (const point of plan) {
      const name = `${nameOf(point)}, call ${point.nth}`;
      const isReached = !stop?.aborted && (await this.#kill(point));
      if (isReached) killedAt.push(name);
      else faults.push(`not reached: ${name}`);
      progress(`${point.id}/${points} ${name}: ${isReached ? `height ${clients.height}` : 'not reached'}`);
    }
    const { lost, found } = await this.#check();
    const { height, acknowledged } = clients;
    const duration_s = Math.round((performance.now() - beganMs) / 1_000);
    return { points, killed_at: killedAt, height, acknowledged, lost, duration_s, faults: [...faults, ...found] };
  }

  /** Starts the victim and leaves it dead. Returns false if it did not reach the point. */
  async #kill(point: Point): Promise<boolean> {
    const { home, victim } = this.#options;
    if (point.target === 'import') await this.#fillTable();
    if (point.phase === 'voting') await this.#restart();
    victim.arm(point);
    if (point.phase === 'start') victim.start();
    const isReached = await victim.diesAt(point, LIMIT_MS);
    victim.disarm();
    await victim.kill();
    loseJournalWrites(home.mempoolJournal, victim.files.control, point);
    return isReached;
  }

  /** Resolves when the victim accepts transfers and commits blocks again. */
  async #restart(): Promise<void> {
    const { victim, clients } = this.#options;
    const advances = async (what: 'acknowledged' | 'height'): Promise<void> => {
      const before = clients[what];
      await until(`the victim's ${what} to advance`, () => !victim.runs || clients[what] > before, LIMIT_MS);
      if (!victim.runs) throw new Error(`the victim has exited\n${victim.lastLogLines()}`);
    };
    victim.start();
    await advances('acknowledged');
    await advances('height');
  }

  /** Leaves transfers in table `journal`, as a rollback or an earlier release does. */
  async #fillTable(): Promise<void> {
    const { url, schema } = loadConfig(this.#options.home.home).database;
    const sql = connect(url, schema);
    await this.#options.clients.add(async (transactions) => {
      for (const bytes of transactions)
        await sql`insert into journal (hash, bytes) values (${transactionHash(bytes)}, ${bytes})`;
    });
    await sql.end();
  }

  async #check(): Promise<{ lost: number; found: string[] }> {
    const { home, log, victim, clients } = this.#options;
    await this.#restart();
    await clients.stop();
    await until('an empty mempool', () => clients.isMempoolEmpty(), LIMIT_MS);
    const { lost, repeated } = await clients.audit();
    await victim.stop();
    const { code, stdout, stderr } = await potoroo('db', 'check', '--home', home.home);
    const found = [
      lost > 0 && `${lost} acknowledged transfers are lost`,
      repeated > 0 && `${repeated} transfers were applied twice`,
      readFileSync(log, 'utf8').includes('JOURNAL_DAMAGED') && 'an interrupted write was reported as damage',
      code !== 0 && `db check: ${stdout}${stderr}`,
    ];
    return { lost, found: found.filter((fault) => fault !== false) };
  }
}
