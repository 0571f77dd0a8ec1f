import { useEffect, useState } from 'preact/hooks';
import { readChangePages } from '#api/client/balance-changes.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { api } from '../../data/api.ts';
import { type ChangeRequest, collectCsv } from '../../data/changes/changes.ts';
import { formatCount } from '../../text/format.ts';
import { formatAddress } from '../values.tsx';

/** Without it, Excel does not read memos as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';

/** The time that a browser gets to begin saving the file. */
const KEPT_MS = 60_000;

/** Saves all pages of a list of balance changes. Leaving the view cancels it. */
export function CsvExport({ request }: { request: ChangeRequest }) {
  const [running, setRunning] = useState<AbortController | null>(null);
  const [status, setStatus] = useState('');
  useEffect(() => () => running?.abort(), [running]);
  const start = async (): Promise<void> => {
    const controller = new AbortController();
    setRunning(controller);
    try {
      const pages = readChangePages(api, { ...request, per_page: MAX_PER_PAGE }, { signal: controller.signal });
      const { lines, prunedBelow } = await collectCsv(pages, formatAddress, (rows) =>
        setStatus(formatCount(rows, 'row')),
      );
      const range = prunedBelow === undefined ? '' : `-from-block-${prunedBelow}`;
      save(`balance-changes-${request.address ? formatAddress(request.address) : 'all'}${range}.csv`, lines);
      if (range) setStatus(`The file begins at block ${prunedBelow}, because this node lacks the earlier ones.`);
    } catch (error) {
      setStatus(controller.signal.aborted ? '' : `Nothing was exported. ${(error as Error).message}`);
    }
    setRunning(null);
  };
  return (
    <p>
      <span role="status">{status}</span>{' '}
      {running && (
        <button type="button" onClick={() => running.abort()}>
          Cancel export
        </button>
      )}{' '}
      {/* It keeps its place and its meaning, so the second click of a double click does nothing. */}
      <button
        type="button"
        aria-disabled={running !== null}
        onClick={({ detail }) => running === null && detail < 2 && void start()}
      >
        Export CSV
      </button>
    </p>
  );
}

function save(name: string, lines: string[]): void {
  const href = URL.createObjectURL(new Blob([BYTE_ORDER_MARK, ...lines], { type: 'text/csv;charset=utf-8' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}
