import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Option } from 'commander';
import {
  type Earnings,
  earningsSchema,
  MAX_DAILY_SUMS,
  MAX_SETTLED,
  NO_EARNINGS,
  withNet,
} from '#actors/pocket/relay/earnings/earnings.ts';
import { hasCode } from '#runtime/errors.ts';
import { learnTokenOfHome } from '../client/network/token.ts';
import { type CommonFlags, resolveHome, withNode } from '../client/resolve-node.ts';
import { Command } from '../command.ts';
import { note, print, printJson } from '../terminal/terminal.ts';
import { describeRange, formatCsv, formatEarnings, GROUPINGS, type Grouping } from './earnings-tables.ts';

interface Flags extends CommonFlags {
  by?: Grouping;
  csv?: boolean;
}

export function earningsCommand(): Command {
  return withNode(new Command('earnings'))
    .description("Show a servicer's pay, fees, fines and net result, and the reason for any loss")
    .addOption(
      new Option('--by <rows>', 'print one table (default: sessions and services, or days with --csv)')
        .choices(GROUPINGS)
        .conflicts(['json', 'field']),
    )
    .addOption(new Option('--csv', 'print CSV for a spreadsheet').conflicts(['json', 'field']))
    .jsonOption('print one line of JSON')
    .notes(`
A session is served, claimed, proved if required, and then paid or lost. The servicer does not have to be running.
On a busy service only some relays count. "relays" are those, and "counting" is their expected share of all served relays.
Amounts are in uPOKT, and days in UTC. The servicer keeps ${MAX_SETTLED} settled sessions, and ${MAX_DAILY_SUMS} sums of one day and service.
`)
    .examples(
      'potoroo servicer earnings',
      'potoroo servicer earnings --by day --node 1',
      'potoroo servicer earnings --csv > earnings.csv',
    )
    .action(async (flags: Flags) => {
      const layout = resolveHome(flags);
      const earnings = readEarnings(layout.relays);
      if (flags.json) return printJson({ ...earnings, days: earnings.days.map(withNet) });
      await learnTokenOfHome(layout);
      if (!flags.csv) return print(formatEarnings(earnings, flags.by));
      const grouping = flags.by ?? 'day';
      print(formatCsv(earnings, grouping));
      note(describeRange(earnings, grouping));
    });
}

/** Returns no entries if no relay was ever served. */
export function readEarnings(directory: string): Earnings {
  try {
    return earningsSchema.parse(JSON.parse(readFileSync(join(directory, 'earnings.json'), 'utf8')));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return NO_EARNINGS;
    throw error;
  }
}
