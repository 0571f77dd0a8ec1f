import { join } from 'node:path';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { Journal } from '../actors/pocket/consensus/io/journal.ts';
import { consensusMetrics } from '../actors/pocket/consensus/metrics.ts';
import { percentile } from '../local-network/report.ts';
import { temporaryDirectory } from '../runtime/testing/temporary-directory.ts';
import { modelKeys } from '../test/simulation/node/keys.ts';
import { World } from '../test/simulation/world/world.ts';
import { describeMachine, today, writeResult } from './support/measure.ts';
import { parseOptions } from './support/options.ts';
import { ownCpuUs } from './support/processes.ts';
import { table } from './support/table.ts';

/** Blocks to run before measuring, so that the code is optimized. */
const WARM_UP = 10;
/** The same limit as in a node. */
const MAX_BYTES = 64 << 20;

const flags = parseOptions({ validators: '4,16,32', blocks: 40 });

interface Row {
  readonly validators: number;
  /** Medians over the blocks of one validator. */
  readonly records: number;
  readonly bytes: number;
  readonly append_us: number;
  readonly renew_us: number;
  /** Total journal time per block. */
  readonly p50_ms: number;
  readonly p99_ms: number;
  /** Time to replay a whole height. */
  readonly replay_ms: number;
}

/** What the journal cost during one height. */
interface Cost {
  records: number;
  appendUs: number;
  renewUs: number;
}

const NO_COST: Cost = { records: 0, appendUs: 0, renewUs: 0 };

function cpuUsOf(action: () => void): number {
  const before = ownCpuUs();
  action();
  return ownCpuUs() - before;
}

/** Wraps the journal so that its writes add to `cost`. */
function metered(journal: Journal, cost: Cost): Pick<Journal, keyof Journal> {
  return {
    recover: (start, nowMs) => journal.recover(start, nowMs),
    append(state, input, nowMs) {
      cost.records += 1;
      cost.appendUs += cpuUsOf(() => journal.append(state, input, nowMs));
    },
    follow(state) {
      cost.renewUs += cpuUsOf(() => journal.follow(state));
    },
    close: () => journal.close(),
  };
}

async function measure(validators: number): Promise<Row> {
  const world = new World(modelKeys(validators), 1);
  const cost = { ...NO_COST };
  const { journal: metrics } = consensusMetrics(new Registry());
  const options = { path: join(temporaryDirectory(), 'journal'), maxBytes: MAX_BYTES, circumstances: '', metrics };
  const open = (): Journal => Journal.open({ ...options, log: pino({ level: 'silent' }) });
  world.addValidators((index) => (index > 0 ? {} : { journal: () => metered(open(), cost) as Journal })).start();
  const [first] = world.nodes as [(typeof world.nodes)[0]];
  const heights: Cost[] = [];
  const sizes: number[] = [];
  while (heights.length < WARM_UP + flags.blocks) {
    const { length } = first.disk.committed;
    world.run(600_000, () => first.state!.view.step === 4);
    sizes.push((await metrics.bytes.get()).values[0]!.value);
    world.run(600_000, () => first.disk.committed.length > length);
    heights.push({ ...cost });
    Object.assign(cost, NO_COST);
  }
  world.run(600_000, () => first.state!.view.step === 4);
  first.crash();
  const replayUs = cpuUsOf(() => first.start());
  if ((await metrics.replayed.get()).values[0]!.value === 0) throw new Error('nothing was replayed');
  const warm = heights.slice(WARM_UP);
  const median = (values: number[]): number => percentile(values, 50);
  const totalsMs = warm.map(({ appendUs, renewUs }) => (appendUs + renewUs) / 1_000);
  return {
    validators,
    records: median(warm.map(({ records }) => records)),
    bytes: median(sizes.slice(WARM_UP)),
    append_us: Number(median(warm.map(({ appendUs, records }) => appendUs / records)).toFixed(1)),
    renew_us: median(warm.map(({ renewUs }) => renewUs)),
    p50_ms: median(totalsMs),
    p99_ms: percentile(totalsMs, 99),
    replay_ms: replayUs / 1_000,
  };
}

const rows: Row[] = [];
for (const count of flags.validators.split(',')) rows.push(await measure(Number(count)));
const text = `# Consensus journal, ${today()}

\`npm run bench -- journal --validators ${flags.validators} --blocks ${flags.blocks}\`: simulated networks on ${describeMachine()}.

One validator writes its journal to a real file. The blocks are empty, so the journal holds only messages and certificates. Times are
CPU time including system calls. The time per block is everything that the journal adds to the consensus thread.

${table(
  [
    'validators',
    'records per block',
    'bytes at COMMIT',
    'append µs',
    'new height µs',
    'per block p50 ms',
    'p99 ms',
    'replay ms',
  ],
  rows.map(Object.values),
)}`;
writeResult(flags.out, 'journal', { rows }, text);
