import { postJson } from '#test/support/http.ts';
import { VALIDATORS, withNetwork } from './cluster/network.ts';
import { findBuild } from './cluster/systems.ts';
import { measureUnderLoad } from './cluster/under-load.ts';
import { potoroo } from './cluster/validator.ts';
import type { LoadMetrics } from './cluster/window.ts';
import { SATURATION_OPTIONS, WORKLOAD_OPTIONS, Workload } from './cluster/workload.ts';
import { describeMachine, ROOT, today, writeResult } from './support/measure.ts';
import { parseOptions } from './support/options.ts';
import { table } from './support/table.ts';

const LIMIT_PERCENT = 5;
/** Empty blocks come as often as blocks under load. */
const INTERVALS = { block_interval_ms: 500, empty_block_interval_ms: 500 };

const flags = parseOptions({ ...WORKLOAD_OPTIONS, ...SATURATION_OPTIONS, seconds: 60, 'warm-up': 60 });
const { seconds, 'warm-up': warmUp, pending } = flags;

interface Row extends LoadMetrics {
  readonly blocks: 'empty' | 'full';
  readonly ibc: 'off' | 'on';
  /** Of one validator and its database. */
  readonly cpu_ms_per_block: number;
  /** The blocks above the newest complete checkpoint at the end. Null without checkpoints. */
  readonly lag: number | null;
}

/** Runs a new chain. */
async function measure(blocks: Row['blocks'], ibc: Row['ibc']): Promise<Row> {
  process.stderr.write(`${blocks} blocks, ibc ${ibc}\n`);
  const system = potoroo([findBuild(ROOT, process.execPath)]);
  const entries = { ...INTERVALS, features: ibc === 'on' ? ['ibc'] : [] };
  return withNetwork({ system, workload, entries }, async (network) => {
    const load = { rate: blocks === 'full' ? 'max' : 0, others: 0 } as const;
    const windows = [{ from: warmUp, to: warmUp + seconds }];
    const metrics = (await measureUnderLoad(network, load, { workload, pending, windows }))[0]!;
    const lag = await readLag(network.validators[0]!.url);
    if ((lag === null) !== (ibc === 'off')) throw new Error(`with ibc ${ibc}, the checkpoint lag is ${lag}`);
    return { blocks, ibc, ...metrics, cpu_ms_per_block: perBlockMs(metrics.cores, metrics), lag };
  });
}

async function readLag(url: string): Promise<number | null> {
  const checkpoint = await postJson(`${url}/v1/ibc/checkpoint`, {});
  if (checkpoint.status === 404) return null;
  const heightIn = async (response: Response) => ((await response.json()) as { height: number }).height;
  return (await heightIn(await fetch(`${url}/v1/query/height`))) - (await heightIn(checkpoint));
}

function perBlockMs(cores: number, { blocks_per_s }: LoadMetrics): number {
  return (1_000 * cores) / blocks_per_s / VALIDATORS;
}

function formatRow(row: Row): (string | number)[] {
  const { blocks, ibc, blocks_per_s, payments_per_s = 0, cpu_ms_per_block, threads, lag } = row;
  const own = threads.checkpointer === undefined ? 'no thread' : perBlockMs(threads.checkpointer, row).toFixed(1);
  const rates = [blocks_per_s.toFixed(2), (payments_per_s / blocks_per_s).toFixed(0), payments_per_s.toFixed(0)];
  return [blocks, ibc, ...rates, cpu_ms_per_block.toFixed(1), own, lag ?? ''];
}

const workload = new Workload(flags.accounts);
const rows = [
  await measure('empty', 'off'),
  await measure('empty', 'on'),
  await measure('full', 'off'),
  await measure('full', 'on'),
] as const;
const addedMs = rows[1].cpu_ms_per_block - rows[0].cpu_ms_per_block;
const fullMs = rows[2].cpu_ms_per_block;
const percent = (100 * addedMs) / fullMs;
const text = `# Checkpoints

\`npm run bench -- checkpoints\`: four validators on one machine: ${describeMachine()}; ${today()}. Each measurement lasts ${seconds} s, after ${warmUp} s of warm-up.

Checkpoints add **${addedMs.toFixed(1)} ms** of CPU time per block and validator. That is **${percent.toFixed(1)} %** of the ${fullMs.toFixed(0)} ms of a full block (limit: ${LIMIT_PERCENT} %).

${table(
  [
    'Blocks',
    '`ibc`',
    'Blocks/s',
    'Transfers/block',
    'Transfers/s',
    'CPU ms/block',
    'Of that in the checkpointer',
    'Checkpoint lag',
  ],
  rows.map(formatRow),
)}
CPU time is that of one validator and its database. The added time is the difference between the two rows of empty blocks. A full block is one of the saturated network with \`ibc\` off.
`;
writeResult(flags.out, 'checkpoints', { added_ms: addedMs, percent, rows }, text);
if (percent > LIMIT_PERCENT) process.exitCode = 1;
