import { sum } from '../../support/sums.ts';
import { sumByName } from '../threads.ts';
import { summarizePayments } from './payments.ts';
import type { Turn } from './turns.ts';

type Percentiles = NonNullable<Turn['latency_ms']>;

/** Combines the turns of one measurement and system, as if they were one window. Percentiles are averaged, unless the turns have their samples. */
export function poolTurns(turns: readonly Turn[]): Turn {
  const last = turns.at(-1)!;
  const seconds = sum(turns.map((turn) => turn.seconds));
  const mean = (of: (turn: Turn) => number): number => sum(turns.map((turn) => of(turn) * turn.seconds)) / seconds;
  const max = (of: (turn: Turn) => number): number => Math.max(...turns.map(of));
  const meanPercentiles = (of: (turn: Turn) => Percentiles): Percentiles => ({
    p50: mean((turn) => of(turn).p50),
    p99: mean((turn) => of(turn).p99),
  });
  const meanUsage = (of: (turn: Turn) => Pick<Turn, 'cores' | 'threads'>) => {
    const names = [...new Set(turns.flatMap((turn) => Object.keys(of(turn).threads)))];
    const threads = sumByName(names.map((name) => [name, mean((turn) => of(turn).threads[name] ?? 0)]));
    return { cores: mean((turn) => of(turn).cores), threads };
  };
  const usage = meanUsage((turn) => turn);
  const blocks_per_s = mean((turn) => turn.blocks_per_s);
  const payments_per_s = mean((turn) => turn.payments_per_s ?? 0);
  const merges = turns.flatMap((turn) => turn.index_merges ?? []);
  return {
    ...last,
    ...usage,
    seconds,
    blocks_per_s,
    cpu_ms_per_block: (1_000 * usage.cores) / blocks_per_s,
    generator_cores: mean((turn) => turn.generator_cores),
    machine_busy: mean((turn) => turn.machine_busy),
    largest_node_mb: max((turn) => turn.largest_node_mb),
    pending: turns.every(({ pending }) => pending === last.pending) ? last.pending : undefined,
    index_merges: merges.length > 0 ? sum(merges) : undefined,
    validators: last.validators.map(({ name }, at) => ({
      name,
      ...meanUsage((turn) => turn.validators[at]!),
      memory_mb: mean((turn) => turn.validators[at]!.memory_mb),
      peak_mb: max((turn) => turn.validators[at]!.peak_mb),
    })),
    ...(last.payments_per_s !== undefined && {
      payments_per_s,
      cpu_us_per_payment: (1e6 * usage.cores) / payments_per_s,
    }),
    ...(last.latency_ms !== undefined && {
      latency_ms: meanPercentiles((turn) => turn.latency_ms!),
      pause_s: max((turn) => turn.pause_s!),
    }),
    ...(last.refused !== undefined && { refused: sumByName(turns.flatMap((turn) => Object.entries(turn.refused!))) }),
    ...(last.samples_ms !== undefined && summarizePayments(turns.map((turn) => turn.samples_ms!))),
    ...(last.reads_per_s !== undefined && {
      reads_per_s: mean((turn) => turn.reads_per_s!),
      read_latency_ms: meanPercentiles((turn) => turn.read_latency_ms!),
    }),
  };
}
