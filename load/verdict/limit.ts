/** Why a step did not hold. The first case that applies counts. */
import { formatDuration } from '#runtime/logging/duration.ts';
import type { RunStep } from '../record/run.ts';
import { achievedRate, hasKeptPace, intervalsOf, isRateMet, latencyMs, sumOf, type Timeline } from './step.ts';
import { formatNumber, formatPercent, listProblems } from './text.ts';

/** A resource counts as exhausted from this share, because the start and the end of a step are not at full load. */
export const EXHAUSTED = 0.85;
/** Ten times the lag of a generator that keeps up. */
const MIN_LAG_MS = 250;

export interface Limit {
  readonly cause: 'generator' | 'blocks' | 'nodes';
  /** The rate of the step. */
  readonly rate: number;
  readonly evidence: string;
  readonly remedy: string;
}
type Finding = Omit<Limit, 'rate'>;

export function findLimit(run: Timeline, step: RunStep): Limit {
  return { rate: step.rate, ...(blameGenerator(run, step) ?? blameBlocks(run, step) ?? blameNodes(run, step)) };
}

function isMachineFull({ usage }: RunStep): boolean {
  return (usage?.machine_busy ?? 0) >= EXHAUSTED;
}

function nodeCores({ usage }: RunStep): number {
  return sumOf(usage?.nodes ?? [], ({ cores }) => sumOf(Object.values(cores), Number));
}

/** Latency counts from the due time, so the generator is the cause if its lag is most of it, unless the nodes starve it. */
function blameGenerator(run: Timeline, step: RunStep): Finding | null {
  const { cores, lag_ms } = step.generator;
  const { machine } = run.environment;
  const isStarved = isMachineFull(step) && nodeCores(step) > Math.max(cores, machine.cores / 2);
  if (isStarved || lag_ms < Math.max(MIN_LAG_MS, (latencyMs(step, 99) ?? Infinity) / 2)) return null;
  return {
    cause: 'generator',
    evidence: `It sent requests up to ${formatDuration(lag_ms)} late, and used ${formatNumber(cores)} of ${machine.cores} cores.`,
    remedy: 'Give it more free cores, or spread the load over several machines with --shard.',
  };
}

/** Blocks that take twice their interval are the nodes' fault, however full they are. */
function blameBlocks(run: Timeline, step: RunStep): Finding | null {
  const { block_interval_ms } = run.environment.network;
  const gapMs = blockGapMs(run, step);
  const pace = `came every ${formatDuration(gapMs)}, where ${formatDuration(block_interval_ms)} is allowed`;
  const finding = (evidence: string, remedy: string): Finding => ({ cause: 'blocks', evidence, remedy });
  const isInTime = gapMs * EXHAUSTED <= block_interval_ms;
  const fullness = step.usage?.block_fullness ?? 0;
  const rateInTime = (achievedRate(run, step) * gapMs) / block_interval_ms;
  const isTooSmall = gapMs < 2 * block_interval_ms && rateInTime * step.seconds < step.transactions.offered;
  if (fullness >= EXHAUSTED && (isInTime || isTooSmall))
    return finding(
      `Blocks were ${formatPercent(fullness)} full, and ${pace}.`,
      'Lower block_interval_ms in the genesis file, or raise max_block_bytes if that is below its default.',
    );
  if (!isInTime) return null;
  if (isRateMet(run, step) && (run.settings.max_p99_ms ?? Infinity) <= block_interval_ms)
    return finding(`Blocks ${pace}. That exceeds --max-p99.`, 'Raise --max-p99, or lower block_interval_ms.');
  // The API does not show a proposer's own budget, but it leaves accepted transactions waiting.
  const growth = sumOf(intervalsOf(run, step), ({ accepted, committed }) => accepted - committed);
  const isBacklogInMempools = growth > sumOf(intervalsOf(run, step), ({ offered, accepted }) => offered - accepted);
  if (hasKeptPace(run, step) || !isBacklogInMempools || isMachineFull(step)) return null;
  return finding(
    `Blocks ${pace}, but their proposers left ${formatNumber(growth)} accepted transactions waiting.`,
    'Raise utility.max_proposed_transactions, or lower block_interval_ms. A slow proposer also shrinks its blocks.',
  );
}

function blameNodes(run: Timeline, step: RunStep): Finding {
  const gapMs = blockGapMs(run, step);
  const allowed = formatDuration(run.environment.network.block_interval_ms);
  const problems = listProblems([step]).join(', ');
  const used = `the nodes used ${formatNumber(nodeCores(step))} of its ${run.environment.machine.cores} cores`;
  const facts = [
    gapMs === Infinity ? 'No block came.' : `Blocks came every ${formatDuration(gapMs)}, where ${allowed} is allowed.`,
    isMachineFull(step) && `The machine was ${formatPercent(step.usage!.machine_busy!)} busy, and ${used}.`,
    problems && `Of the requests: ${problems}.`,
  ];
  const remedy = isMachineFull(step)
    ? 'The nodes and the generator share this machine. Stop other programs, or use more cores or fewer validators.'
    : `${step.usage?.nodes.length ? 'Begin with the busiest stage' : 'Add --metrics to find the busiest stage'}, and check the nodes' logs.`;
  return { cause: 'nodes', evidence: facts.filter(Boolean).join(' '), remedy };
}

/** The mean time between blocks. */
function blockGapMs(run: Timeline, step: RunStep): number {
  const intervals = intervalsOf(run, step);
  return (1_000 * run.interval_s * Math.max(1, intervals.length)) / sumOf(intervals, ({ blocks }) => blocks);
}
