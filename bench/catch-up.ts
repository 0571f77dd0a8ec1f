/**
 * Measures how fast a wiped node catches up. Four real nodes in this process build a chain. One is wiped and
 * restarted, and syncs from blocks or from a snapshot while the others continue.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import * as z from 'zod';
import type { NodeConfig } from '../config/schema.ts';
import { InProcessNetwork } from '../test/support/in-process-network.ts';
import { parseExposition } from './exposition.ts';
import { describeMachine, type Machine, machine, RESULTS, today, writeResult } from './measure.ts';

/** Produce blocks as fast as consensus allows. */
const GENESIS = { block_interval_ms: 20, empty_block_interval_ms: 20 };
const LATE = 4;
/** The number of blocks to wait for at a time. */
const STRIDE = 20;
const LOOK_MS = 50;
/** Time allowed for a background snapshot to finish. */
const SNAPSHOT_MS = 30_000;

const { values: flags } = parseArgs({
  options: {
    /** The number of blocks that the node misses. */
    blocks: { type: 'string', default: '2000' },
    /** Transactions per second across all nodes. 0 gives empty blocks. */
    load: { type: 'string', default: '0' },
    /** Blocks between snapshots. With 0 there are none, and all blocks are fetched. */
    snapshots: { type: 'string', default: '0' },
    out: { type: 'string', default: RESULTS },
  },
});

const stateSchema = z.object({
  height: z.number(),
  sync: z.object({ state: z.string(), target: z.number(), snapshot: z.number().nullable() }),
});
type State = z.infer<typeof stateSchema>;

interface Result {
  readonly date: string;
  readonly machine: Machine;
  readonly command: string;
  /** Height of the chain when the late node was started. */
  readonly missed_blocks: number;
  /** From the first fetched block until the node rejoined consensus. */
  readonly seconds: number;
  readonly blocks_per_second: number;
  /** Height of the restored snapshot, or null. */
  readonly snapshot: number | null;
  /** Blocks served by each peer, in descending order. */
  readonly served: readonly number[];
}

function configured(config: NodeConfig): NodeConfig {
  const snapshotIntervalBlocks = Number(flags.snapshots);
  const snapshotThresholdBlocks = snapshotIntervalBlocks;
  return {
    ...config,
    database: { ...config.database, snapshot_interval_blocks: snapshotIntervalBlocks },
    consensus: { ...config.consensus, snapshot_threshold_blocks: snapshotThresholdBlocks },
  };
}

async function stateOf(network: InProcessNetwork, number: number): Promise<State> {
  return stateSchema.parse(await network.clients[number - 1]!.getJson('/v1/consensus/state'));
}

/** Polls the late node until it rejoins consensus. */
async function watch(network: InProcessNetwork): Promise<{ seconds: number; snapshot: number | null }> {
  let beganMs: number | null = null;
  let snapshot: number | null = null;
  for (;;) {
    const state = await stateOf(network, LATE).catch(() => null);
    if (state !== null) {
      if (state.sync.state === 'sync_mode') beganMs ??= performance.now();
      snapshot = state.sync.snapshot ?? snapshot;
      const isBack = state.sync.state === 'pacemaker' && state.height > 1;
      if (isBack && beganMs !== null) return { seconds: (performance.now() - beganMs) / 1_000, snapshot };
    }
    await sleep(LOOK_MS);
  }
}

async function servedBlocks(network: InProcessNetwork): Promise<number[]> {
  const response = await fetch(`${network.entries[LATE - 1]!.metrics_url}/metrics`);
  const samples = parseExposition(await response.text());
  const served = samples.filter(({ name }) => name === 'potoroo_consensus_sync_blocks_fetched_total');
  return served.map(({ value }) => value).sort((a, b) => b - a);
}

async function measure(): Promise<Result> {
  const began = machine();
  const network = await InProcessNetwork.start(Number(flags.load), configured, { genesis: GENESIS, loaded: LATE - 1 });
  try {
    const goal = Number(flags.blocks);
    for (let height = STRIDE; height < goal; height += STRIDE) await network.reaches(height);
    await network.reaches(goal);
    if (Number(flags.snapshots) > 0) await sleep(SNAPSHOT_MS);
    await network.stopNode(LATE);
    network.wipe(LATE);
    const missedBlocks = await network.top();
    await network.startNode(LATE);
    const { seconds, snapshot } = await watch(network);
    const served = await servedBlocks(network);
    const blocksPerSecond = Math.round((10 * missedBlocks) / seconds) / 10;
    const { blocks, load, snapshots } = flags;
    const command = `npm run bench -- catch-up --blocks ${blocks} --load ${load} --snapshots ${snapshots}`;
    return {
      date: today(),
      machine: began,
      command,
      missed_blocks: missedBlocks,
      seconds,
      blocks_per_second: blocksPerSecond,
      snapshot,
      served,
    };
  } finally {
    await network.stop();
  }
}

function markdown({ machine: m, snapshot, ...result }: Result): string {
  const { date, command, missed_blocks, seconds, blocks_per_second, served } = result;
  return `# Catching up, ${date}

\`${command}\` on ${describeMachine(m)}. All four nodes and their databases share this machine. Three of them keep producing blocks.

| measurement | value |
| --- | --- |
| blocks missed | ${missed_blocks} |
| snapshot | ${snapshot === null ? 'none' : `of height ${snapshot}`} |
| seconds until the node rejoined consensus | ${seconds.toFixed(1)} |
| blocks per second | ${blocks_per_second} |
| blocks served by each peer | ${served.join(', ')} |
`;
}

const result = await measure();
writeResult(flags.out, Number(flags.snapshots) > 0 ? 'catch-up-snapshot' : 'catch-up', result, markdown(result));
