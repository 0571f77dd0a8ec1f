import { Option } from 'commander';
import { readVoucherChanges, toVoucherCsvLine, VOUCHER_CSV_HEADER } from '#api/client/voucher-changes.ts';
import type { VoucherEntry } from '#api/routes/ibc-transfers.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { withQueryClient } from '../../client/query-node.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatFixedRow, quoted } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';

/** Widths are fixed, because rows are printed as they arrive. */
const WIDTHS = [19, -8, -20, 16, 0];

export function voucherChangesCommand(): Command {
  return withNode(new Command('voucher-changes'))
    .description("List every change of an account's IBC vouchers, oldest first")
    .argument('<address>', ADDRESS_FORMS)
    .addOption(new Option('--csv', 'print CSV for a spreadsheet, with all fields').conflicts(['json', 'field']))
    .jsonOption('print JSON, one line per change')
    .examples('potoroo query voucher-changes alice', 'potoroo query voucher-changes alice --csv > vouchers.csv')
    .action(async (text: string, flags: CommonFlags & { csv?: boolean }) => {
      const address = await resolveAddress(text, flags);
      await withQueryClient(flags, async (client) => {
        if (flags.csv) print(VOUCHER_CSV_HEADER);
        else if (!flags.json) print(formatFixedRow(['time (UTC)', 'height', 'amount', 'reason', 'path'], WIDTHS));
        for await (const change of readVoucherChanges(client, address)) {
          if (flags.json) printJson(change);
          else print(flags.csv ? toVoucherCsvLine(change) : formatChange(change));
        }
      });
    });
}

function formatChange({ timestamp_ms, height, amount, reason, path }: VoucherEntry): string {
  const time = new Date(timestamp_ms).toISOString().slice(0, 19).replace('T', ' ');
  return formatFixedRow([time, height, amount, reason, quoted(path)], WIDTHS);
}
