import type { ChainReport } from '#actors/pocket/persistence/io/repair/check-chain.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { displayPath, EXIT_FAILED, print, printJson, programName, progressNotes } from '../../terminal/terminal.ts';
import { backupCommand, restoreCommand, verifyBackupCommand } from './backup-commands.ts';
import { orphansCommand } from './orphans-command.ts';
import { pruneCommand } from './prune-command.ts';
import { sqlQueryCommand } from './query-command.ts';
import { readerCommand } from './reader-command.ts';
import { statsCommand } from './stats-command.ts';

/** Reading years of blocks takes hours. */
const LIMIT_MS = 24 * 3_600_000;

export function dbCommand(): Command {
  return new Command('db')
    .description("Query, check, back up, measure and prune a node's database, and create read-only roles")
    .examples(
      'potoroo db check --home ./node',
      'potoroo db backup --home ./node --out ./backup',
      'potoroo db stats --home ./node',
      'potoroo db prune --home ./node --keep 100000',
      'potoroo db reader --home ./node',
    )
    .addCommand(checkCommand())
    .addCommand(backupCommand())
    .addCommand(verifyBackupCommand())
    .addCommand(restoreCommand())
    .addCommand(statsCommand())
    .addCommand(pruneCommand())
    .addCommand(orphansCommand())
    .addCommand(sqlQueryCommand())
    .addCommand(readerCommand());
}

function checkCommand(): Command {
  return withNode(new Command('check'))
    .description('Verify all stored blocks, the transaction index and the state; safe while the node runs')
    .jsonOption()
    .addHelpText(
      'after',
      `
Checks that each block matches its header and follows its parent, that each transaction is indexed, and that the stored state matches
the state hash at every height. The command reads the whole chain and changes nothing.

Examples:
  $ potoroo db check --home ./node
  $ potoroo db check --home ./node --json || alert

Exit codes: 0 if the database is intact, 1 if it is damaged or could not be checked.
`,
    )
    .action(async ({ json, ...target }: CommonFlags) => {
      const [{ withChain }, { checkChain }] = await Promise.all([
        import('../../chain/home-chain.ts'),
        import('#actors/pocket/persistence/io/repair/check-chain.ts'),
      ]);
      await withChain({ ...target, mayRun: true }, async ({ database, layout }) => {
        const progress = progressNotes();
        const report = await database.transaction(
          Number.POSITIVE_INFINITY,
          (tx) => checkChain(tx, (height, latest) => progress(`height ${height} of ${latest}`)),
          LIMIT_MS,
        );
        const advice = adviceFor(report, displayPath(layout.home));
        const { height, stateFrom, transactions, soundTo, faults } = report;
        if (json) {
          const sound = faults.length === 0;
          printJson({ sound, height, state_from: stateFrom, transactions, sound_to: soundTo, faults, advice });
        } else print([...lines(report), ...advice]);
        if (faults.length > 0) process.exitCode = EXIT_FAILED;
      });
    });
}

function lines({ height, stateFrom, transactions, faults }: ChainReport): string[] {
  const range = `heights ${stateFrom} to ${height}, ${transactions} transactions`;
  if (faults.length === 0) return [`sound: ${range}`];
  const found = faults.map(({ part, from, to, message }) => {
    const heights = from === to ? `height ${from}` : `heights ${from} to ${to}`;
    return `  ${part.padEnd(7)} ${heights}: ${message}`;
  });
  return [`damaged: ${range}`, ...found];
}

/** Advice for the operator; empty for an intact chain. */
function adviceFor({ height, stateFrom, soundTo, faults }: ChainReport, home: string): string[] {
  if (faults.length === 0) return [];
  const disk = 'Check the disk first: the cause of the damage may still be present.';
  if (soundTo === null) {
    return [
      disk,
      `No height from ${stateFrom} on is intact. Move the database aside, and restore a backup or sync again (see docs/operate/troubleshooting.md).`,
    ];
  }
  // Any rollback removes rows above the last block.
  const blocks = height > soundTo ? height - soundTo : 1n;
  return [
    disk,
    `The chain is intact up to height ${soundTo}. Stop the node and roll back; it will sync the later blocks again:`,
    `  ${programName()} rollback --home ${shellWord(home)} --blocks ${blocks}`,
  ];
}
