/** What limited a row that measures the highest rate of transfers or reads. */
import { MAX_BLOCK_TRANSACTIONS } from '#actors/pocket/utility/core/ledger/rules.ts';
import { EXHAUSTED } from '#load/verdict/limit.ts';
import type { ReadFigures } from '../readers.ts';
import type { LoadMetrics } from '../window.ts';

/** One block in consensus, a full one waiting, and the transfers on their way. More would only wait. */
export const AMPLE_PENDING = 2.4 * MAX_BLOCK_TRANSACTIONS;

/** The limits that are settings of the chain or of the benchmark, and how to lift each. */
const CEILINGS = {
  'block size': 'Blocks were full, and came as often as the interval allows. Lower `--interval`.',
  'block interval': 'Cores were idle, and blocks came as often as the interval allows. Lower `--interval`.',
  pending: 'Cores were idle, and too few transfers were pending to fill the blocks. Raise `--pending` or `--wallets`.',
  'load generator': 'Its thread or its connections could not keep the nodes busy. Use fewer cores, with `taskset`.',
};

type Ceiling = keyof typeof CEILINGS;
/** With `node`, cores are idle although transfers wait: a stage of the node cannot use more of them. */
export type Limit = 'machine' | 'node' | Ceiling;

/** The figures of a row that show its limit. */
export interface LimitEvidence extends Partial<LoadMetrics & ReadFigures> {
  /** The uncommitted transfers that the load maintained. */
  readonly pending?: number | undefined;
  /** Of the genesis file. Only rows at full load have it. */
  readonly block_interval_ms?: number;
}

/** Undefined for a row whose rate is given. */
export function findLimit(row: LimitEvidence): Limit | undefined {
  const { block_interval_ms, payments_per_s = 0, blocks_per_s = 0, generator_cores = 0, machine_busy = 0 } = row;
  const isMachineBusy = machine_busy >= EXHAUSTED;
  // It has one thread.
  const isGeneratorBusy = generator_cores >= EXHAUSTED;
  // Readers never pause, so idle cores mean that the generator does not keep up.
  if (row.reads_per_s !== undefined) return isMachineBusy && !isGeneratorBusy ? 'machine' : 'load generator';
  if (block_interval_ms === undefined) return undefined;
  const mostBlocks = 1_000 / block_interval_ms;
  if (payments_per_s >= EXHAUSTED * mostBlocks * MAX_BLOCK_TRANSACTIONS) return 'block size';
  if (isGeneratorBusy) return 'load generator';
  if (isMachineBusy) return 'machine';
  if (blocks_per_s >= EXHAUSTED * mostBlocks) return 'block interval';
  return (row.pending ?? 0) < AMPLE_PENDING ? 'pending' : 'node';
}

/** True if the row says nothing about the speed of its system. */
export function isCeiling(limit: Limit | undefined): limit is Ceiling {
  return limit !== undefined && limit in CEILINGS;
}

/** A Markdown list of the rows that met a ceiling. Empty if there are none. */
export function describeCeilings(
  rows: readonly { measurement: string; system: string; limit?: Limit | undefined }[],
): string {
  return rows
    .map(({ measurement, system, limit }) =>
      isCeiling(limit) ? `- ${measurement}, ${system}: ${limit}. ${CEILINGS[limit]}\n` : '',
    )
    .join('');
}
