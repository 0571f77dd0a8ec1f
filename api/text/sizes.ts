const BYTE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

/** A size in the largest decimal unit that leaves at least one digit before the point. */
export function formatBytes(bytes: number, format = (value: number, digits: 0 | 1) => value.toFixed(digits)): string {
  const power = Math.min(BYTE_UNITS.length - 1, Math.floor(Math.log10(Math.max(1, bytes)) / 3));
  return `${format(bytes / 1_000 ** power, power === 0 ? 0 : 1)} ${BYTE_UNITS[power]}`;
}
