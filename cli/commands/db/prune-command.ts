import { MAX_KEEP_BLOCKS } from '#actors/pocket/persistence/config.ts';
import { type Hold, MIN_KEEP_BLOCKS } from '#actors/pocket/persistence/core/retention.ts';
import type { PruneResult } from '#actors/pocket/persistence/io/pruning/prune.ts';
import { formatBytes } from '#api/text/sizes.ts';
import { systemClock } from '#runtime/clock.ts';
import type { HomeChain } from '../../chain/home-chain.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

interface Flags extends CommonFlags {
  keep: number;
  dryRun: boolean;
}

interface Report extends PruneResult {
  readonly bytesBefore: number;
  /** An estimate in a dry run. */
  readonly bytesAfter: number;
}

const HOLDS: Readonly<Record<Hold, string>> = {
  minimum: `a node keeps at least ${MIN_KEEP_BLOCKS} blocks`,
  proofs: 'the running node serves proofs for them (database.proof_heights)',
  sessions: 'their relay sessions are not settled yet',
  snapshot: 'a joining node needs the blocks since the last snapshot, and no new one could be created',
};

export function pruneCommand(): Command {
  return withNode(new Command('prune'))
    .description('Delete old blocks, transactions and states, and return their disk space; safe while the node runs')
    .requiredOption('--keep <n>', 'number of latest blocks to keep', wholeNumber(1, MAX_KEEP_BLOCKS))
    .option('--dry-run', 'show what would be deleted, and delete nothing', false)
    .jsonOption()
    .notes(`
Pruning cannot be undone. The current state is always kept, and so are the blocks that proofs and open relay sessions need.
An interrupted run leaves a valid chain: run the command again to finish it. To prune continuously, set database.retention.
On a full disk, the command uses the space that the node has reserved for it.
`)
    .examples('potoroo db prune --home ./node --keep 100000 --dry-run', 'potoroo db prune --home ./node --keep 100000')
    .action(async ({ keep, dryRun, json, ...selection }: Flags) => {
      const { withChain } = await import('../../chain/home-chain.ts');
      const report = await withChain({ ...selection, mayRun: true, usesReserve: !dryRun }, (chain) =>
        run(chain, BigInt(keep), dryRun),
      );
      if (json) printJson({ dry_run: dryRun, keep, ...toJson(report) });
      else print(formatReport(report, dryRun));
    });
}

async function run(chain: HomeChain, keep: bigint, isDryRun: boolean): Promise<Report> {
  const [{ planPrune, prune }, { measureDatabase, measureHistory }] = await Promise.all([
    import('#actors/pocket/persistence/io/pruning/prune.ts'),
    import('#actors/pocket/persistence/io/pruning/stats.ts'),
  ]);
  const { database, settings, genesis, layout, dataDirectory, isRunning, log } = chain;
  const target = { settings, genesis, snapshots: layout.snapshots, isEmbedded: dataDirectory !== undefined };
  const plan = await database.run(Number.POSITIVE_INFINITY, (sql) => planPrune(sql, target, { keep, isRunning }));
  const bytesBefore = await measureDatabase(database, target.isEmbedded);
  if (isDryRun) {
    const { transactions, bytes } = await measureHistory(database, plan.blocksFrom);
    const sizes = { removedTransactions: transactions, bytesBefore, bytesAfter: bytesBefore - bytes };
    return { ...plan, ...sizes, snapshot: null, isCompacted: true };
  }
  const { signal } = new AbortController();
  const result = await prune(target, {
    keep,
    isRunning,
    mode: 'once',
    clock: systemClock,
    log,
    signal,
    onProgress: note,
  });
  return { ...result, bytesBefore, bytesAfter: await measureDatabase(database, target.isEmbedded) };
}

function toJson(report: Report) {
  return {
    height: report.latest,
    blocks_from: report.blocksFrom,
    removed_blocks: report.removedBlocks,
    removed_transactions: report.removedTransactions,
    held_by: report.heldBy,
    snapshot_height: report.snapshot,
    compacted: report.isCompacted,
    bytes_before: report.bytesBefore,
    bytes_after: report.bytesAfter,
    freed_bytes: Math.max(0, report.bytesBefore - report.bytesAfter),
  };
}

function formatReport(report: Report, isDryRun: boolean): string[] {
  const { removedBlocks, removedTransactions, heldBy, snapshot, isCompacted, bytesBefore, bytesAfter } = report;
  const removed = removedBlocks === 0n ? 'nothing' : `${removedBlocks} blocks with ${removedTransactions} transactions`;
  const lines = [
    `${isDryRun ? 'to remove' : 'removed  '}  ${removed}`,
    `kept       blocks ${report.blocksFrom} to ${report.latest}`,
  ];
  if (heldBy !== null) lines.push(`           more than requested: ${HOLDS[heldBy]}`);
  if (snapshot !== null) lines.push(`snapshot   created at height ${snapshot}`);
  lines.push(
    `database   ${formatBytes(bytesBefore)} before, ${isDryRun ? 'about ' : ''}${formatBytes(bytesAfter)} after`,
  );
  if (!isCompacted)
    lines.push('A long transaction keeps deleted rows on disk. Run the command again when it has ended.');
  if (isDryRun) lines.push('Dry run: nothing was changed.');
  return lines;
}
