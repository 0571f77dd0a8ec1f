/** The subcommands that read the results of earlier runs. */
import { basename, resolve } from 'node:path';
import { mergeShards } from '#load/record/merge.ts';
import { compareRuns, tabulateComparison } from '#load/report/compare.ts';
import { renderComparison } from '#load/report/report.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { displayPath, print, printJson } from '../../terminal/terminal.ts';
import { claimDirectory, readRun, writeReport, writeRun } from './files.ts';
import { outOption } from './options.ts';
import { printResult } from './summary.ts';

/** `bench` has the same options, and consumes them. */
function flagsOf(command: Command): { out: string; json: boolean } {
  return command.optsWithGlobals();
}

export function mergeCommand(): Command {
  return new Command('merge')
    .description('Merge the results of all shards of a run into one record and report')
    .argument('<directory...>', 'the directory of each shard')
    .addOption(outOption())
    .jsonOption()
    .examples('potoroo bench merge shard-0 shard-1 --out merged')
    .action((directories: string[], _flags: unknown, self: Command) => {
      const { out, json } = flagsOf(self);
      const run = mergeShards(basename(resolve(out)), directories.map(readRun));
      claimDirectory(out);
      process.exitCode = printResult(run, writeRun(out, run), { json });
    });
}

export function compareCommand(): Command {
  return new Command('compare')
    .description('Compare two runs, and say which differences are noise')
    .argument('<first>', 'the directory of a run')
    .argument('<second>', 'the directory of the run to compare with it')
    .addOption(outOption())
    .jsonOption()
    .examples('potoroo bench compare before after --out comparison')
    .action((firstPath: string, secondPath: string, _flags: unknown, self: Command) => {
      const { out, json } = flagsOf(self);
      const [first, second] = [readRun(firstPath), readRun(secondPath)];
      claimDirectory(out);
      const report = writeReport(out, renderComparison(first, second));
      const comparison = compareRuns(first, second);
      if (json) return printJson({ ...comparison, report });
      print([
        comparison.sentence,
        `A is ${first.name}, and B is ${second.name}.`,
        ...formatColumns(tabulateComparison(comparison)),
        ...comparison.differences.map(({ name, first, second }) => `${name}: ${first} in A, ${second} in B`),
        `report: ${displayPath(report)}`,
      ]);
    });
}
