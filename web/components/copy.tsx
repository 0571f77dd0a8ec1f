import { signal } from '@preact/signals';

/** The value that has just been copied, or null. */
export const copied = signal<string | null>(null);

/** @param what the value's name for screen readers */
export function Copy({ value, what }: { value: string; what: string }) {
  if (value === '') return null;
  const isDone = copied.value === value;
  return (
    <button
      type="button"
      class={isDone ? 'copy done' : 'copy'}
      title={isDone ? 'Copied' : `Copy ${what}`}
      aria-label={`Copy ${what}`}
      onClick={() => void copy(value)}
    >
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={isDone ? 'M3 8.5 6.5 12 13 4.5' : 'M5.5 5.5V3h7.500v7.500h-2.500M3 5.500h7.500v7.500H3z'} />
      </svg>
    </button>
  );
}

/** How long the check mark is shown. */
const SHOWN_MS = 1_500;

async function copy(value: string): Promise<void> {
  // The Clipboard API is available only over TLS or from localhost.
  if (navigator.clipboard) await navigator.clipboard.writeText(value);
  else copyBySelection(value);
  copied.value = value;
  setTimeout(() => {
    if (copied.value === value) copied.value = null;
  }, SHOWN_MS);
}

function copyBySelection(value: string): void {
  const area = document.createElement('textarea');
  area.value = value;
  document.body.append(area);
  area.select();
  document.execCommand('copy');
  area.remove();
}
