import type { BackupManifest, OnBytes } from '../../../actors/pocket/persistence/io/backup/manifest.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatBytes } from '../../terminal/numbers.ts';
import { note, print, printJson, progressNotes } from '../../terminal/terminal.ts';

export function backupCommand(): Command {
  return withNode(new Command('backup'))
    .description('Write all blocks and states of a node to a directory; safe while the node runs')
    .requiredOption('--out <directory>', 'directory to create; must not exist')
    .jsonOption()
    .notes(`
The backup is the database at one height, and can be restored into any supported version of PostgreSQL, embedded or external.
It holds no keys, no configuration and no safety record. The command changes nothing, and does not migrate the database.
`)
    .examples('potoroo db backup --home ./node --out /mnt/backups/monday')
    .action(async ({ out, json, ...target }: CommonFlags & { out: string }) => {
      const [{ withChain }, { createBackup }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('../../../actors/pocket/persistence/io/backup/create-backup.ts'),
      ]);
      const manifest = await withChain({ ...target, mayRun: true, keepsSchema: true }, ({ database, genesis }) =>
        createBackup(database, out, { networkId: genesis.networkId, onBytes: reportProgress('written') }),
      );
      show(out, manifest, json);
    });
}

export function restoreCommand(): Command {
  return withNode(new Command('restore'))
    .description('Fill the empty database of a stopped node from a backup')
    .argument('<directory>', 'output of `potoroo db backup`')
    .jsonOption()
    .notes(`
The restore is atomic: a damaged backup or an interruption leaves the database empty. The node then syncs the later blocks from
its peers. The signer's safety record is not touched. A validator's home must have one, so that it cannot sign a height twice.
`)
    .examples('potoroo db restore /mnt/backups/monday --home ./node')
    .action(async (directory: string, { json, ...target }: CommonFlags) => {
      const [{ withDatabase }, { readManifest }, { restoreBackup }, { checkSigner }, { signerHome }] =
        await Promise.all([
          import('../../chain/home-chain.ts'),
          import('../../../actors/pocket/persistence/io/backup/manifest.ts'),
          import('../../../actors/pocket/persistence/io/backup/restore-backup.ts'),
          import('./restore-signer.ts'),
          import('../signer/home.ts'),
        ]);
      const manifest = readManifest(directory);
      const home = signerHome(target);
      if (manifest.network_id !== home.genesis.networkId) {
        const message = `The backup is of network ${manifest.network_id}, but this home is on ${home.genesis.networkId}.`;
        throw new CodedError('GENESIS_MISMATCH', message);
      }
      const advice = await checkSigner(home, manifest);
      const onBytes = reportProgress(`of ${formatBytes(sizeOf(manifest))} restored`);
      const skipped = await withDatabase(
        { ...target, mayBeNew: true },
        ({ database, settings: { schema }, log }, genesis) =>
          restoreBackup(database, { directory, manifest, schema, genesis, log, onBytes }),
      );
      show(directory, manifest, json);
      if (skipped.length > 0) note(`Not restored, because they are not the node's: tables ${skipped.join(', ')}.`);
      if (advice !== null) note(advice);
      note(`Start the node in ${home.layout.home} to sync the later blocks.`);
    });
}

function reportProgress(suffix: string): OnBytes {
  const progress = progressNotes();
  let total = 0;
  return (table, bytes) => {
    total += bytes;
    progress(`${formatBytes(total)} ${suffix}, at table ${table}`);
  };
}

function sizeOf({ tables }: BackupManifest): number {
  return tables.reduce((sum, { bytes }) => sum + bytes, 0);
}

function show(directory: string, manifest: BackupManifest, json: boolean): void {
  const { network_id, height, block_hash, migrations } = manifest;
  const bytes = sizeOf(manifest);
  if (json) printJson({ directory, network_id, height, block_hash, schema_version: migrations.length, bytes });
  else {
    print([
      `backup   ${directory}, ${formatBytes(bytes)}`,
      `network  ${network_id}`,
      `height   ${height}`,
      `block    ${block_hash}`,
    ]);
  }
}
