import { readAllPages } from '#api/client/paging.ts';
import { listReportCards, type ReportCard } from '#api/routes/relays/services.ts';
import { resolveOptionalAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { addressFormatOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

const HEADINGS = ['servicer', 'service', 'reports', 'samples', 'correct', 'score', 'pay'];

export function reportCardsCommand(): Command {
  return withQuery(new Command('report-cards'))
    .description('Show how fishermen have scored servicers, and the share of its pay that each keeps')
    .argument('[address]', 'address of one servicer (default: all)')
    .notes('A servicer without a card is paid in full.')
    .examples('potoroo servicer report-cards')
    .action(async (given: string | undefined, flags: QueryFlags) => {
      const servicer = await resolveOptionalAddress(given, flags);
      const cards = await queryNode(flags, (client, height) =>
        readAllPages(client, listReportCards, { servicer, height }, (page) => page.report_cards),
      );
      if (flags.json) return printJson(cards);
      const formatAddress = await addressFormatOf(flags);
      print(
        formatColumns(
          [HEADINGS, ...cards.map((one) => rowOf({ ...one, servicer: formatAddress(one.servicer) }))],
          [0, 1],
        ),
      );
    });
}

function rowOf({ servicer, service, reports, samples, correct, score_ppm, pay_ppm }: ReportCard) {
  const percent = (ppm: number): string => `${(Math.floor(ppm / 1_000) / 10).toFixed(1)} %`;
  return [servicer, service, reports, samples, correct, percent(score_ppm), percent(pay_ppm)];
}
