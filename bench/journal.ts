/**
 * Measures the cost of the consensus journal for one validator: time and bytes per block, and the time to replay. The
 * cores and the journal are real. The network is simulated, so that nothing else uses the CPU.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { pino } from 'pino';
import { Registry } from 'prom-client';
import { Journal } from '../actors/pocket/consensus/io/journal.ts';
import { consensusMetrics } from '../actors/pocket/consensus/metrics.ts';
import { percentile } from '../local-network/report.ts';
import { modelKeys } from '../test/simulation/node/keys.ts';
import { World } from '../test/simulation/world/world.ts';
import { describeMachine, type Machine, machine, RESULTS, today, writeResult } from './support/measure.ts';

/** Blocks to run before measuring, so that the code is optimized. */
const WARM_UP = 10;
/** The same limit as in a node. */
const MAX_BYTES = 64 << 20;

const { values: flags } = parseArgs({
  options: {
    validators: { type: 'string', default: '4,16,32' },
    blocks: { type: 'string', default: '40' },
    out: { type: 'string', default: RESULTS },
  },
});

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

/** CPU time of this process, which excludes other load on the machine. */
function cpuTime<T>(action: () => T): { ms: number; result: T } {
  const since = process.cpuUsage();
  const result = action();
  const { user, system } = process.cpuUsage(since);
  return { ms: (user + system) / 1_000, result };
}

/** Accumulates journal time and writes since the last reading. */
class Meter {
  spent_ms = 0;
  renewed_ms = 0;
  records = 0;

  timed<T>(action: () => T): T {
    const { ms, result } = cpuTime(action);
    this.spent_ms += ms;
    return result;
  }

  take(): { spent_ms: number; renewed_ms: number; records: number } {
    const { spent_ms, renewed_ms, records } = this;
    this.spent_ms = 0;
    this.renewed_ms = 0;
    this.records = 0;
    return { spent_ms, renewed_ms, records };
  }
}

/** Wraps the journal so that every call is timed. */
function metered(journal: Journal, meter: Meter): Pick<Journal, keyof Journal> {
  return {
    recover: (start, nowMs) => journal.recover(start, nowMs),
    append(state, input, nowMs) {
      meter.records += 1;
      meter.timed(() => journal.append(state, input, nowMs));
    },
    follow(state) {
      const beforeMs = meter.spent_ms;
      meter.timed(() => journal.follow(state));
      meter.renewed_ms += meter.spent_ms - beforeMs;
    },
    close: () => journal.close(),
  };
}

async function measure(directory: string, validators: number, blocks: number): Promise<Row> {
  const world = new World(modelKeys(validators), 1);
  const meter = new Meter();
  const { journal: metrics } = consensusMetrics(new Registry());
  const options = { path: join(directory, `${validators}`), maxBytes: MAX_BYTES, circumstances: '', metrics };
  const open = (): Journal => Journal.open({ ...options, log: pino({ level: 'silent' }) });
  world.addValidators((index) => (index > 0 ? {} : { journal: () => metered(open(), meter) as Journal })).start();
  const [first] = world.nodes as [(typeof world.nodes)[0]];
  const heights: ReturnType<Meter['take']>[] = [];
  const sizes: number[] = [];
  while (heights.length < WARM_UP + blocks) {
    const { length } = first.disk.committed;
    world.run(600_000, () => first.state!.view.step === 4);
    sizes.push((await metrics.bytes.get()).values[0]!.value);
    world.run(600_000, () => first.disk.committed.length > length);
    heights.push(meter.take());
  }
  world.run(600_000, () => first.state!.view.step === 4);
  first.crash();
  const { ms: replayMs } = cpuTime(() => first.start());
  if ((await metrics.replayed.get()).values[0]!.value === 0) throw new Error('nothing was replayed');
  const warm = heights.slice(WARM_UP);
  const median = (values: number[]): number => percentile(values, 50);
  const rounded = (value: number): number => Math.round(value * 1_000) / 1_000;
  const appended = (one: (typeof warm)[0]): number => (1_000 * (one.spent_ms - one.renewed_ms)) / one.records;
  return {
    validators,
    records: median(warm.map(({ records }) => records)),
    bytes: median(sizes.slice(WARM_UP)),
    append_us: rounded(median(warm.map(appended))),
    renew_us: rounded(1_000 * median(warm.map(({ renewed_ms }) => renewed_ms))),
    p50_ms: rounded(median(warm.map(({ spent_ms }) => spent_ms))),
    p99_ms: rounded(
      percentile(
        warm.map(({ spent_ms }) => spent_ms),
        99,
      ),
    ),
    replay_ms: rounded(replayMs),
  };
}

interface Result {
  readonly date: string;
  readonly machine: Machine;
  readonly rows: readonly Row[];
}

function markdown({ date, machine: host, rows }: Result): string {
  const lines = rows.map((row) => `| ${Object.values(row).join(' | ')} |`);
  return `# Consensus journal, ${date}

Simulated networks on ${describeMachine(host)}.

One validator writes its journal to a real file. The blocks are empty, so the journal holds only messages and certificates. Times are
CPU time including system calls. The time per block is everything that the journal adds to the consensus thread.

| validators | records per block | bytes at COMMIT | append µs | new height µs | per block p50 ms | p99 ms | replay ms |
| --- | --- | --- | --- | --- | --- | --- | --- |
${lines.join('\n')}
`;
}

const directory = mkdtempSync(join(tmpdir(), 'potoroo-bench-journal-'));
try {
  const rows: Row[] = [];
  for (const count of flags.validators.split(','))
    rows.push(await measure(directory, Number(count), Number(flags.blocks)));
  const result = { date: today(), machine: machine(), rows };
  writeResult(flags.out, 'journal', result, markdown(result));
} finally {
  rmSync(directory, { recursive: true });
}
