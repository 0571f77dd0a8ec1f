import { readAllPages } from '#api/client/paging.ts';
import { listFishermanSessions } from '#api/routes/relays/relays.ts';
import { listReports } from '#api/routes/relays/services.ts';
import type { ReportJson } from '#chain/state/record-json.ts';
import { resolveAddress, resolveOptionalAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { addressFormatOf, type Display, displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

export function sessionsCommand(): Command {
  return withQuery(new Command('sessions'))
    .description('List the applications and services that a fisherman samples, now or at a given height')
    .argument('<address>', 'address of the fisherman')
    .examples('potoroo fisherman sessions bob')
    .action(async (given: string, flags: QueryFlags) => {
      const address = await resolveAddress(given, flags);
      const sessions = await queryNode(flags, async (client, height) => {
        // All pages must be of one session, although a new one may begin, or another node may respond.
        const { session_height } = await client.call(listFishermanSessions, {
          address,
          session_height: height,
          per_page: 1,
        });
        // The first session begins at 0, which no request can name.
        const request = { address, session_height: session_height || 1 };
        return readAllPages(client, listFishermanSessions, request, (page) => page.sessions);
      });
      if (flags.json) return printJson(sessions);
      const formatAddress = await addressFormatOf(flags);
      const rows = sessions.map(({ application, service }) => [formatAddress(application), service]);
      print(formatColumns([['application', 'service'], ...rows]));
    });
}

const HEADINGS = ['session', 'service', 'servicer', 'samples', 'answered', 'correct', 'p50 ms', 'proved', 'settles at'];

export function reportsCommand(): Command {
  return withQuery(new Command('reports'))
    .description('List the reports that are not yet settled')
    .argument('[address]', 'address of one fisherman (default: all)')
    .option('--servicer <address>', 'only reports on this servicer')
    .examples('potoroo fisherman reports')
    .action(async (given: string | undefined, flags: QueryFlags & { servicer?: string }) => {
      const fisherman = await resolveOptionalAddress(given, flags);
      const servicer = await resolveOptionalAddress(flags.servicer, flags);
      const reports = await queryNode(flags, (client, height) =>
        readAllPages(client, listReports, { fisherman, servicer, height }, (page) => page.reports),
      );
      if (flags.json) return printJson(reports);
      const display = await displayOf(flags);
      print(formatColumns([HEADINGS, ...reports.map((one) => rowOf(one, display))], [1, 2, 7, 8]));
    });
}

function rowOf(report: ReportJson, display: Display) {
  const { session_height, service, servicer, samples, answered, correct, latency_p50_ms, settle_height } = report;
  const proved = report.proved ? 'yes' : 'no';
  return [
    session_height,
    service,
    display.address(servicer),
    samples,
    answered,
    correct,
    latency_p50_ms,
    proved,
    display.height(settle_height),
  ];
}
