import type { CommittedBalances } from '../../core/history/balance-pages.ts';
import type { IndexPageBuilder } from '../../core/history/index-pages.ts';
import type { MergeTask, Segment } from '../../core/history/merge-plan.ts';
import type { TailBlock } from '../../core/history/tail-block.ts';
import type { Runner } from '../sql/statement.ts';
import { checkpointBalancesIfDue } from './balance-checkpoints.ts';
import { runMergeTask } from './merge.ts';
import { sortTail } from './tail.ts';

/** The indexer's work that takes CPU time. Any thread can do it, and can repeat what another has left unfinished. */
export type IndexTask =
  | { readonly kind: 'sort'; readonly blocks: readonly TailBlock[] }
  | { readonly kind: 'merge'; readonly step: MergeTask; readonly segments: readonly Segment[] }
  | { readonly kind: 'checkpoint'; readonly tip: bigint };

/** @returns the result of `runMergeTask` or `checkpointBalancesIfDue`, or else 0 */
export async function runIndexTask(
  run: Runner,
  task: IndexTask,
  builder: IndexPageBuilder,
  copyBalances?: () => CommittedBalances | undefined,
): Promise<number> {
  if (task.kind === 'merge') return runMergeTask(run, task.step, task.segments, builder);
  if (task.kind === 'checkpoint') return checkpointBalancesIfDue(run, task.tip, copyBalances);
  await sortTail(run, task.blocks, builder);
  return 0;
}
