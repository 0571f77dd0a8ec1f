import { readChangePages } from '#api/client/balance-changes.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { api } from '../../data/api.ts';
import { type ChangeRequest, collectCsv } from '../../data/changes/changes.ts';
import { formatAddress } from '../values.tsx';
import { type CsvFile, ExportButton } from './export-button.tsx';

/** Saves all pages of a list of balance changes, in uPOKT, with each reward in a row of its own. */
export function CsvExport({ request }: { request: ChangeRequest }) {
  const collect = async (signal: AbortSignal, onProgress: (rows: number) => void): Promise<CsvFile> => {
    const pages = readChangePages(api, { ...request, per_page: MAX_PER_PAGE }, { signal });
    const { lines, prunedBelow } = await collectCsv(pages, formatAddress, onProgress);
    const range = prunedBelow === undefined ? '' : `-from-block-${prunedBelow}`;
    const name = `balance-changes-${request.address ? formatAddress(request.address) : 'all'}${range}.csv`;
    const note = `The file begins at block ${prunedBelow}, because this node lacks the earlier ones.`;
    return { name, lines, note: range ? note : undefined };
  };
  return <ExportButton label="Export CSV" collect={collect} />;
}
