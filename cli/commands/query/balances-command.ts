import { Command } from 'commander';
import * as z from 'zod';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';

/** The largest page that a node allows. */
const PAGE = 1_000;
/** Anyone can send worthless vouchers to an account, so the list needs an end. */
const MAX_PAGES = 100;

const pageSchema = z.object({
  height: z.int(),
  balances: z.array(z.object({ denom: z.string(), path: z.string(), amount: z.string() })),
  next_cursor: z.string().nullish(),
});

export function balancesCommand(): Command {
  return withQuery(new Command('balances'))
    .description("Show an account's uPOKT and its IBC vouchers")
    .argument('<address>', ADDRESS_FORMS)
    .addHelpText('after', '\nExample:\n  $ potoroo query balances 0554f492a74730076d738a63bf7a4a8e581dbc15\n')
    .action(async (text: string, flags: QueryFlags) => {
      const address = await resolveAddress(text, flags);
      const { height, balances } = await queryNode(flags, async (client, wanted) => {
        const read = (at: number, cursor?: string) =>
          client.requestJson('/v1/query/token_balances', { address, height: at, cursor, limit: PAGE }, pageSchema);
        const first = await read(wanted);
        let cursor = first.next_cursor;
        for (let pages = 1; cursor && pages < MAX_PAGES; pages++) {
          const page = await read(first.height, cursor);
          first.balances.push(...page.balances);
          cursor = page.next_cursor;
        }
        if (cursor) note(`Only the first ${PAGE * MAX_PAGES} vouchers are shown.`);
        return first;
      });
      if (flags.json) return printJson({ address, height, balances });
      const rows = balances.map(({ denom, path, amount }) => [amount, denom, path]);
      print(formatColumns([['amount', 'denom', 'path'], ...rows], [1, 2]));
    });
}
