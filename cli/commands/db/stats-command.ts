import type { DatabaseStats } from '#actors/pocket/persistence/io/pruning/stats.ts';
import { formatBytes } from '#api/text/sizes.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

export function statsCommand(): Command {
  return withNode(new Command('stats'))
    .description('Show the stored heights and the disk space by kind of data; safe while the node runs')
    .jsonOption()
    .notes(`
Sizes are those of the files, with indexes and unused space. The averages divide the database's size, without the write-ahead log.
`)
    .examples('potoroo db stats --home ./node', 'potoroo db stats --home ./node --field database_bytes')
    .action(async ({ json, ...target }: CommonFlags) => {
      const [{ withChain }, { readStats }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('#actors/pocket/persistence/io/pruning/stats.ts'),
      ]);
      const stats = await withChain({ ...target, mayRun: true }, ({ database, settings, layout, dataDirectory }) =>
        readStats(database, { retention: settings.retention, snapshots: layout.snapshots, dataDirectory }),
      );
      if (json) printJson(stats);
      else print(formatStats(stats));
    });
}

function formatStats(stats: DatabaseStats): string[] {
  const { retention, pruned, blocks_from, height, blocks, transactions } = stats;
  const archive = pruned ? `archive from block ${blocks_from} on, not of the whole chain` : 'archive';
  const size = (bytes: number | null): string => (bytes === null ? '-' : formatBytes(bytes));
  const sizes = [
    ...Object.entries(stats.sizes),
    ['database', stats.database_bytes],
    ['write-ahead log', stats.wal_bytes],
    ['snapshots', stats.snapshot_bytes],
    ['free on disk', stats.disk_free_bytes],
  ] as const;
  return [
    `retention  ${retention === 'archive' ? archive : `${retention} blocks`}`,
    `heights    ${blocks_from} to ${height}${pruned ? '; earlier ones are pruned or were never fetched' : ''}`,
    `stored     ${blocks} blocks, ${transactions} transactions`,
    `average    ${size(stats.bytes_per_block)} per block, ${size(stats.bytes_per_transaction)} per transaction`,
    '',
    ...formatColumns(
      sizes.map(([name, bytes]) => [name.replace('_', ' '), size(bytes)]),
      [0],
    ),
  ];
}
