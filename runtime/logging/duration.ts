/** Formats a duration as three digits and a unit, or as a dash if it is unknown. */
export function formatDuration(valueMs: number | null): string {
  if (valueMs === null) return '-';
  if (valueMs < 1_000) return `${Math.round(valueMs)} ms`;
  const seconds = valueMs / 1_000;
  if (seconds < 100) return `${seconds.toFixed(1)} s`;
  if (seconds < 6_000) return `${Math.round(seconds / 60)} min`;
  return seconds < 360_000 ? `${(seconds / 3_600).toFixed(1)} h` : `${(seconds / 86_400).toFixed(1)} d`;
}
