import { probeRelayRoles, refreshUrlChecks } from '#actors/pocket/relay/status/probe.ts';
import { setTokenName } from '#api/text/amounts.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { learnTokenOfHome } from '../../client/network/token.ts';
import { type CommonFlags, resolveHomeToRead, withNode } from '../../client/resolve-node.ts';
import { addDates } from '../../client/text/dates.ts';
import { displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { LiveTable } from '../localnet/display/table.ts';
import { probeNode } from './probe.ts';
import { buildStatusReport, formatStatusReport, type StatusReport } from './report.ts';
import { watch } from './watch.ts';

interface Flags extends CommonFlags {
  watch: boolean;
}

export function statusCommand(): Command {
  return withNode(new Command('status'))
    .description('Show the health of a node, servicer, gateway or fisherman, and suggested fixes')
    .option('--watch', 'refresh every second until Ctrl-C', false)
    .jsonOption()
    .addHelpText(
      'after',
      `
Examples:
  $ potoroo status
  $ potoroo status --node 1 --watch
  $ potoroo status --home ./servicer
  $ potoroo status --home ./node --json || alert

Exit codes: 0 everything in the home is healthy and in sync; 1 something is not running or has a problem;
3 something is starting or syncing, and there is no problem.
`,
    )
    .action(async (flags: Flags) => {
      const layout = resolveHomeToRead(flags);
      const table = new LiveTable(process.stdout);
      let knowsToken = false;
      await refreshUrlChecks(layout);
      for await (const view of flags.watch ? watch(layout) : [await probeNode(layout)]) {
        if (view.health !== null) setTokenName(view.health.token);
        else if (!knowsToken && !flags.json) await learnTokenOfHome(layout);
        knowsToken = true;
        const node = view.hasNode ? { actors: view.actors.map(({ name }) => name) } : null;
        const report = buildStatusReport(view, Date.now(), await probeRelayRoles(layout, node));
        process.exitCode = report.exit;
        if (flags.json) printJson(report);
        else if (flags.watch && table.live) table.draw(await formatWithDates(report, layout.home));
        else print(await formatWithDates(report, layout.home));
      }
    });
}

/** An upgrade is the only event that a node announces for a future height. */
async function formatWithDates(report: StatusReport, home: string): Promise<string[]> {
  const lines = formatStatusReport(report);
  const isUpgrade = (line: string): boolean => line.includes('UPGRADE_NEEDED');
  const display = lines.some(isUpgrade) ? await unlessUnavailable(displayOf({ home })) : null;
  return lines.map((line) => (display && isUpgrade(line) ? addDates(line, display.height) : line));
}
