import { InvalidArgumentError } from 'commander';
import { dayOf, periodOf, sumUsage, usageDaySchema } from '#actors/pocket/gateway/accounts/core/usage.ts';
import { UsageFiles } from '#actors/pocket/gateway/accounts/io/usage-files.ts';
import { CodedError } from '#runtime/errors.ts';
import { type CommonFlags, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

const HEADINGS = ['account', 'name', 'application', 'calls', 'rejected', 'relays', 'compute units', 'unconfirmed'];

export function usageCommand(): Command {
  return withNode(new Command('usage'))
    .description('Show the calls and compute units of each API key')
    .option('--from <day>', 'first day in UTC (default: the start of the month of --to)', parseDay)
    .option('--to <day>', 'last day in UTC (default: today)', parseDay)
    .jsonOption('print one line of JSON')
    .notes(`
An account is the first 16 hex digits of its key's SHA-256. "anonymous" has the requests without a key, and "gateway" the relays that
the gateway sends by itself. The gateway does not have to be running.
`)
    .examples(
      'potoroo gateway usage --home ./gateway',
      'potoroo gateway usage --from 2026-11-01 --to 2026-11-30 --json',
    )
    .action((flags: CommonFlags & { from?: string; to?: string }) => {
      const { to = dayOf(Date.now()), from = `${periodOf(to, 'month')}-01` } = flags;
      if (from > to) throw new CodedError('USAGE', `--from (${from}) must not be after --to (${to}).`);
      const days = new UsageFiles(resolveHome(flags).usage).read(from, to, (file) => {
        throw new CodedError('FILE_UNUSABLE', `Cannot read ${file}. Restore it, or leave out its day.`);
      });
      const accounts = sumUsage(days).sort((a, b) => b.compute_units - a.compute_units);
      if (flags.json) return printJson({ from, to, accounts });
      const rows = accounts.map((one) => [
        one.account,
        one.name,
        one.application.slice(0, 8),
        one.calls,
        one.rejected,
        one.relays,
        one.compute_units,
        one.unconfirmed_units,
      ]);
      print(formatColumns([HEADINGS, ...rows], [0, 1, 2]));
      print(`${from} to ${to}: ${accounts.reduce((sum, one) => sum + one.compute_units, 0)} compute units`);
    });
}

function parseDay(text: string): string {
  if (usageDaySchema.shape.day.safeParse(text).success) return text;
  throw new InvalidArgumentError('Use a date such as 2026-12-31.');
}
