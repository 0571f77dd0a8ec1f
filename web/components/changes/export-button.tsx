import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { formatCount } from '../../text/format.ts';
import { applyTyping, keepTyping } from '../typed-filter.ts';

/** Without it, Excel does not read memos as UTF-8. */
const BYTE_ORDER_MARK = '\ufeff';

/** The time that a browser gets to begin saving the file. */
const KEPT_MS = 60_000;

export interface CsvFile {
  readonly name: string;
  /** With their line breaks. */
  readonly lines: string[];
  /** Shown after the file is saved. */
  readonly note?: string | undefined;
}

interface ExportButtonProps {
  readonly label: string;
  /** Describes the filter that `collect` would use now. */
  readFilter?(): string;
  collect(signal: AbortSignal, onProgress: (rows: number) => void): Promise<CsvFile>;
}

/** Collects a CSV file and saves it. Leaving the view cancels it, and so does another filter. */
export function ExportButton({ label, readFilter, collect }: ExportButtonProps) {
  const [running, setRunning] = useState<AbortController | null>(null);
  const [status, setStatus] = useState('');
  useEffect(() => () => running?.abort(), [running]);
  const [usedFilter, setUsedFilter] = useState<string | undefined>();
  const isCurrent = usedFilter === readFilter?.();
  useLayoutEffect(() => {
    if (!isCurrent) running?.abort();
  }, [isCurrent, running]);
  const start = async (): Promise<void> => {
    const controller = new AbortController();
    setRunning(controller);
    setUsedFilter(readFilter?.());
    setStatus('');
    try {
      const { name, lines, note } = await collect(controller.signal, (rows) => setStatus(formatCount(rows, 'row')));
      save(name, lines);
      if (note !== undefined) setStatus(note);
    } catch (error) {
      setStatus(controller.signal.aborted ? '' : `Nothing was exported. ${(error as Error).message}`);
    }
    setRunning((latest) => (latest === controller ? null : latest));
  };
  const onClick = (event: MouseEvent): void => {
    const hasNewFilter = applyTyping(event);
    if (hasNewFilter || (running === null && event.detail < 2)) void start();
  };
  return (
    <p>
      <span role="status">{isCurrent && status}</span>{' '}
      {running && (
        <button type="button" onClick={() => running.abort()}>
          Cancel export
        </button>
      )}{' '}
      {/* It keeps its place and its meaning, so the second click of a double click does nothing. */}
      <button type="button" aria-disabled={running !== null} onMouseDown={keepTyping} onClick={onClick}>
        {label}
      </button>
    </p>
  );
}

function save(name: string, lines: string[]): void {
  const href = URL.createObjectURL(new Blob([BYTE_ORDER_MARK, ...lines], { type: 'text/csv;charset=utf-8' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), KEPT_MS);
}
