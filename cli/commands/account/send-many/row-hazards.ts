import type { PlacedHazard } from '#cli/client/review/findings.ts';
import type { Payment } from '#cli/lists/payments.ts';

/** Gives a hazard the line of a row, and a subject that only this row has. @param cause what else tells hazards apart */
export type RowPlacer = (hazard: PlacedHazard, row: Payment, cause?: string) => PlacedHazard;

/**
 * A row is named by its address and amount, and not by its line, so an allowance survives sorting. Rows that share both
 * are numbered.
 * @param list with its paid rows, so that no number changes during a run
 */
export function rowPlacer(list: readonly Payment[]): RowPlacer {
  const counts = new Map<string, number>();
  const suffixes = new Map<number, string>();
  for (const { line, to, amount } of list) {
    const count = (counts.get(`${to} ${amount}`) ?? 0) + 1;
    counts.set(`${to} ${amount}`, count);
    if (count > 1) suffixes.set(line, `:copy-${count}`);
  }
  return (hazard, { line, to, amount }, cause) => ({
    ...hazard,
    place: `line ${line}`,
    subject: `${cause === undefined ? '' : `${cause}:`}${to}:${amount}${suffixes.get(line) ?? ''}`,
  });
}
