import { readChangePages } from '#api/client/balance-changes.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { api } from '../../data/api.ts';
import { type ChangeRequest, collectCsv } from '../../data/changes/changes.ts';
import { formatAddress } from '../../data/network-text.ts';
import { type CsvFile, ExportButton } from './export-button.tsx';

/**
 * Saves all pages of a list of balance changes, in uPOKT, with each reward in a row of its own.
 * @param readRequest is called after the click, which can apply a filter. It returns null if no block can match
 */
export function CsvExport({ readRequest }: { readRequest(): ChangeRequest | null }) {
  const collect = async (signal: AbortSignal, onProgress: (rows: number) => void): Promise<CsvFile> => {
    const request = readRequest();
    if (request === null) throw new Error('No block was committed on these days.');
    const pages = readChangePages(api, { ...request, per_page: MAX_PER_PAGE }, { signal });
    const { lines, prunedBelow } = await collectCsv(pages, formatAddress, onProgress);
    const range = prunedBelow === undefined ? '' : `-from-block-${prunedBelow}`;
    const name = `balance-changes-${request.address ? formatAddress(request.address) : 'all'}${range}.csv`;
    const note = `The file begins at block ${prunedBelow}, because this node lacks the earlier ones.`;
    return { name, lines, note: range ? note : undefined };
  };
  return <ExportButton label="Export CSV" readFilter={() => JSON.stringify(readRequest())} collect={collect} />;
}
