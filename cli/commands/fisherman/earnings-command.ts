import type { ReportEntry } from '#actors/pocket/fisherman/core/history.ts';
import { readHistory } from '#actors/pocket/fisherman/io/history-file.ts';
import { tokenName, withTokenName } from '#api/text/amounts.ts';
import { learnTokenOfHome } from '../../client/network/token.ts';
import { type CommonFlags, resolveHome, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

const HEADINGS = [
  'session',
  'service',
  'application',
  'servicer',
  'samples',
  'answered',
  'correct',
  'state',
  'uPOKT',
  'why',
];

export function earningsCommand(): Command {
  return withNode(new Command('earnings'))
    .description("Show a fisherman's latest reports, their pay, and the reason for any loss")
    .jsonOption('print one line of JSON')
    .notes(`
A report is sampling, reported, proved if required, and then paid, missed or fined. The fisherman does not have to be running.
`)
    .examples('potoroo fisherman earnings --home ./fisherman', 'potoroo fisherman earnings --node 1')
    .action(async (flags: CommonFlags) => {
      const layout = resolveHome(flags);
      const history = readHistory(layout.reports);
      if (flags.json) return printJson(history);
      await learnTokenOfHome(layout);
      const { reports, samples, correct, paid, fined } = history.totals;
      print(
        formatColumns(
          [HEADINGS.map(withTokenName), ...[...history.finished, ...history.open].map(rowOf)],
          [1, 2, 3, 7, 9],
        ),
      );
      print(
        `finished: ${reports} reports, ${samples} samples, ${correct} correct, ${paid} u${tokenName()} paid, ${fined} u${tokenName()} fined`,
      );
    });
}

function rowOf(entry: ReportEntry) {
  const { session_height, service, application, servicer, samples, answered, correct, state, upokt, reason } = entry;
  const parties = [application.slice(0, 8), servicer.slice(0, 8)];
  return [session_height, service, ...parties, samples, answered, correct, state, upokt, reason];
}
