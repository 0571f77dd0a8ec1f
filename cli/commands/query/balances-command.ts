import { followCursor } from '#api/client/paging.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { listTokenBalances, type TokenBalances } from '#api/routes/ibc.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { formatDenom } from '../../client/denom.ts';
import { type QueryFlags, queryAtOneHeight, withQuery } from '../../client/query-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

/** Anyone can send worthless vouchers to an account, so the list needs an end. */
const MAX_VOUCHERS = 100_000;

export function balancesCommand(): Command {
  return withQuery(new Command('balances'))
    .description("Show an account's uPOKT and its IBC vouchers")
    .argument('<address>', ADDRESS_FORMS)
    .examples('potoroo query balances alice')
    .action(async (text: string, flags: QueryFlags) => {
      const address = await resolveAddress(text, flags);
      const balances: TokenBalances['balances'] = [];
      const height = await queryAtOneHeight(flags, async (client, height) => {
        const request = { address, height, limit: MAX_PER_PAGE };
        for await (const balance of followCursor(client, listTokenBalances, request, (page) => page.balances)) {
          // The first item is uPOKT.
          if (balances.length > MAX_VOUCHERS) {
            note(`Only the first ${MAX_VOUCHERS} vouchers are shown.`);
            break;
          }
          balances.push(balance);
        }
        return height;
      });
      if (flags.json) return printJson({ address, height, balances });
      const rows = balances.map(({ denom, path, amount }) => [amount, formatDenom(denom), path]);
      print(formatColumns([['amount', 'denom', 'path'], ...rows], [1, 2]));
    });
}
