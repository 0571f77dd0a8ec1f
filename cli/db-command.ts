import { Command } from 'commander';
import type { ChainReport } from '../actors/pocket/persistence/io/repair/check-chain.ts';
import { type PlaceFlags, withNode } from './places.ts';
import { EXIT_FAILED, fromHere, note, print, printJson, thisProgram } from './terminal.ts';

/** Between two lines that tell how far it is. */
const PROGRESS_ms = 3_000;
/** A chain of years is read for hours. */
const LIMIT_ms = 24 * 3_600_000;

interface Flags extends PlaceFlags {
  json: boolean;
}

export function dbCommand(): Command {
  return new Command('db')
    .description('Look whether the database of a node is sound')
    .addHelpText('after', '\nExample:\n  $ potoroo db check --home ./node\n')
    .addCommand(checkCommand());
}

function checkCommand(): Command {
  return withNode(new Command('check'))
    .description('Compare all blocks, the index and the state in the database with each other; the node may run')
    .option('--json', 'answer in JSON', false)
    .addHelpText(
      'after',
      `
Every block must have the hash of its header and the transactions that this names, and stand on the one before; the index must find
each transaction; the rows of the state must give the state hash of every height. Nothing is changed. It reads all of the chain.

Examples:
  $ potoroo db check --home ./node
  $ potoroo db check --home ./node --json || alert

Exit codes: 0 all agree, 1 something does not, or it could not be checked.
`,
    )
    .action(async ({ json, ...place }: Flags) => {
      const [{ withChain }, { checkChain }] = await Promise.all([
        import('./chain/home-chain.ts'),
        import('../actors/pocket/persistence/io/repair/check-chain.ts'),
      ]);
      await withChain({ ...place, mayRun: true }, async ({ database, layout }) => {
        const report = await database.transaction(
          Number.POSITIVE_INFINITY,
          (tx) => checkChain(tx, progress()),
          LIMIT_ms,
        );
        const advice = adviceFor(report, fromHere(layout.home));
        const { height, stateFrom, transactions, soundTo, faults } = report;
        if (json) {
          const sound = faults.length === 0;
          printJson({ sound, height, state_from: stateFrom, transactions, sound_to: soundTo, faults, advice });
        } else print([...lines(report), ...advice]);
        if (faults.length > 0) process.exitCode = EXIT_FAILED;
      });
    });
}

function progress(): (height: bigint, latest: bigint) => void {
  let told_ms = performance.now();
  return (height, latest) => {
    if (performance.now() - told_ms < PROGRESS_ms) return;
    told_ms = performance.now();
    note(`height ${height} of ${latest}`);
  };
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

/** What to do, as lines to read; none for a sound chain. */
function adviceFor({ height, stateFrom, soundTo, faults }: ChainReport, home: string): string[] {
  if (faults.length === 0) return [];
  const disk = 'Check the disk first: what damaged these rows may go on.';
  if (soundTo === null) {
    return [
      disk,
      `Nothing from height ${stateFrom} on is sound: begin anew (docs/operate/troubleshooting.md, "The database is damaged").`,
    ];
  }
  // What lies above the last block leaves with any rollback.
  const blocks = height > soundTo ? height - soundTo : 1n;
  return [
    disk,
    `All is sound up to height ${soundTo}. Stop the node, then go back there; it fetches the rest again:`,
    `  ${thisProgram()} rollback --home ${home} --blocks ${blocks}`,
  ];
}
