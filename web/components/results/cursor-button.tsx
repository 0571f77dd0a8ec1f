interface CursorProps {
  /** Undefined on the first page. */
  readonly current: string | undefined;
  /** Undefined on the last page. */
  readonly next: string | undefined;
  readonly onChange: (cursor: string | undefined) => void;
}

/** Pages through a list that has cursors instead of page numbers. */
export function CursorButton({ current, next, onChange }: CursorProps) {
  if ((current ?? next) === undefined) return null;
  return (
    <button type="button" onClick={() => onChange(next)}>
      {next === undefined ? 'First page' : 'Next page'}
    </button>
  );
}
