import { readVoucherChanges, toVoucherCsvLine, VOUCHER_CSV_HEADER } from '#api/client/voucher-changes.ts';
import { CodedError } from '#runtime/errors.ts';
import { api } from '../../data/api.ts';
import { MAX_CSV_ROWS } from '../../data/changes/changes.ts';
import { formatAddress } from '../../data/network-text.ts';
import { type CsvFile, ExportButton } from '../changes/export-button.tsx';

/** Saves every change of an account's vouchers. They have a file of their own, so that no sum mixes them with uPOKT. */
export function VoucherExport({ address }: { address: string }) {
  const collect = async (signal: AbortSignal, onProgress: (rows: number) => void): Promise<CsvFile> => {
    const lines = [`${VOUCHER_CSV_HEADER}\n`];
    for await (const change of readVoucherChanges(api, address, { signal })) {
      if (lines.length > MAX_CSV_ROWS)
        throw new CodedError(
          'PAGE_TOO_LARGE',
          'This history is too long for the browser. Use `potoroo query voucher-changes --csv`.',
        );
      lines.push(`${toVoucherCsvLine(change, formatAddress)}\n`);
      onProgress(lines.length - 1);
    }
    return { name: `voucher-changes-${formatAddress(address)}.csv`, lines };
  };
  return <ExportButton label="Export vouchers as CSV" collect={collect} />;
}
