import type { BackupSource, BackupSummary, OnBytes } from '#actors/pocket/persistence/io/backup/backup.ts';
import { formatBytes } from '#api/text/sizes.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { note, print, printJson, progressNotes, usageError } from '../../terminal/terminal.ts';

const BACKUP_ARGUMENT = 'the directory or file that `potoroo db backup` wrote, or - for standard input';

export function backupCommand(): Command {
  return withNode(new Command('backup'))
    .description('Write all blocks and states of a node to a directory, file or pipe; safe while the node runs')
    .requiredOption('--out <path>', 'a new or empty directory, or - for a compressed stream on standard output')
    .option('--compress', 'write one compressed file instead of a directory')
    .jsonOption()
    .notes(`
The backup is the database at one height, and can be restored into any supported version of PostgreSQL, embedded or external.
It holds no keys, no configuration and no safety record. The command changes nothing, and does not migrate the database.
`)
    .examples(
      'potoroo db backup --home ./node --out /mnt/backups/monday',
      'potoroo db backup --home ./node --compress --out monday.gz',
      "potoroo db backup --home ./node --out - | ssh vault 'cat > monday.gz'",
    )
    .action(async ({ out, compress = false, json, ...target }: CommonFlags & { out: string; compress?: boolean }) => {
      if (out === '-' && (json || process.stdout.isTTY)) {
        throw usageError('--out - writes the backup to standard output: redirect it, and leave out --json');
      }
      const [{ withChain }, { createBackup }, { withTarget }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('#actors/pocket/persistence/io/backup/create-backup.ts'),
        import('./backup-location.ts'),
      ]);
      const summary = await withChain({ ...target, mayRun: true, keepsSchema: true }, ({ database, genesis }) =>
        withTarget(out, compress, (backup) =>
          createBackup(database, backup, { networkId: genesis.networkId, onBytes: reportProgress('written') }),
        ),
      );
      if (out === '-') note(summaryLines(out, summary));
      else show(out, summary, json);
    });
}

export function verifyBackupCommand(): Command {
  return new Command('verify-backup')
    .description('Check that a backup is complete and undamaged; needs no node and no database')
    .argument('<backup>', BACKUP_ARGUMENT)
    .jsonOption()
    .notes(`
Checks every byte against the backup's checksums, that this release knows its schema, and that no table is missing. Damage that
the database had before the backup is found only by \`potoroo db check\`. Exits with 1 if the backup cannot be used.
`)
    .examples('potoroo db verify-backup /mnt/backups/monday', 'ssh vault cat monday.gz | potoroo db verify-backup -')
    .action(async (path: string, { json }: CommonFlags) => {
      const [{ verifyBackup }, { withSource }] = await Promise.all([
        import('#actors/pocket/persistence/io/backup/verify-backup.ts'),
        import('./backup-location.ts'),
      ]);
      await withSource(path, async (source) => {
        show(path, await verifyBackup(source, reportProgress('verified', source.bytes)), json);
      });
      note('The backup is intact.');
    });
}

export function restoreCommand(): Command {
  return withNode(new Command('restore'))
    .description('Fill the empty database of a stopped node from a backup')
    .argument('<backup>', BACKUP_ARGUMENT)
    .jsonOption()
    .notes(`
The restore is atomic: a damaged backup or an interruption leaves the database empty. The node then syncs the later blocks from
its peers. A validator's home must have its safety record, so that it cannot sign a height twice.
`)
    .examples('potoroo db restore /mnt/backups/monday --home ./node')
    .action(async (path: string, flags: CommonFlags) => {
      const { withSource } = await import('./backup-location.ts');
      await withSource(path, (source) => restore(path, source, flags));
    });
}

async function restore(path: string, source: BackupSource, { json, ...target }: CommonFlags): Promise<void> {
  const [
    { withDatabase },
    { restoreBackup },
    { checkSigner },
    { signerHome },
    { holdUnrecordedKey },
    { endDefaultRetention },
    { hasGenesis },
  ] = await Promise.all([
    import('../../chain/home-chain.ts'),
    import('#actors/pocket/persistence/io/backup/restore-backup.ts'),
    import('./restore-signer.ts'),
    import('../signer/home.ts'),
    import('../signer/unrecorded-key.ts'),
    import('../kubernetes/default-retention.ts'),
    import('#actors/pocket/persistence/io/open-chain.ts'),
  ]);
  const { header } = source;
  const home = signerHome(target);
  if (header.network_id !== home.genesis.networkId) {
    const message = `The backup is of network ${header.network_id}, but this home is on ${home.genesis.networkId}.`;
    throw new CodedError('GENESIS_MISMATCH', message);
  }
  const advice = await checkSigner(home, header);
  const onBytes = reportProgress('restored', source.bytes);
  const { skipped, ...summary } = await withDatabase(
    { ...target, mayBeNew: true },
    async ({ database, settings: { schema, durable_storage: hasDurableStorage }, log }, genesis) => {
      // Before the restore, so that no crash leaves its blocks unprotected. A database with a chain is refused below.
      if (!(await database.run(Number.POSITIVE_INFINITY, hasGenesis))) {
        await holdUnrecordedKey(home);
        if (endDefaultRetention(home.layout))
          note('This node now keeps every block. To prune, set database.retention.');
      }
      return restoreBackup(database, { source, schema, hasDurableStorage, genesis, log, onBytes });
    },
  );
  show(path, summary, json);
  if (skipped.length > 0) note(`Not restored, because they are not the node's: tables ${skipped.join(', ')}.`);
  if (advice !== null) note(advice);
  note(`Start the node in ${home.layout.home} to sync the later blocks.`);
}

function reportProgress(verb: string, totalBytes?: number): OnBytes {
  const progress = progressNotes();
  const suffix = totalBytes === undefined ? verb : `of ${formatBytes(totalBytes)} ${verb}`;
  let done = 0;
  return (table, bytes) => {
    done += bytes;
    progress(`${formatBytes(done)} ${suffix}, at table ${table}`);
  };
}

function show(path: string, summary: BackupSummary, json: boolean): void {
  const { network_id, height, block_hash, migrations, bytes } = summary;
  if (json) printJson({ directory: path, network_id, height, block_hash, schema_version: migrations.length, bytes });
  else print(summaryLines(path, summary));
}

function summaryLines(path: string, { network_id, height, block_hash, bytes }: BackupSummary): string[] {
  return [
    `backup   ${path}, ${formatBytes(bytes)} of tables`,
    `network  ${network_id}`,
    `height   ${height}`,
    `block    ${block_hash}`,
  ];
}
