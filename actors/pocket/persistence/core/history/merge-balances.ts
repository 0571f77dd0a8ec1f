import { ADDRESS_BYTES } from '#chain/encoding/address.ts';
import { copyWords, viewOf } from '#wasm/slices.ts';
import { DATED_BYTES, type DatedBalances } from './balance-pages.ts';
import { compareRows } from './sort-rows.ts';

/**
 * Applies changes to one batch of a checkpoint. Both are ordered by address, and so is the result.
 * @returns the batch with the changes up to its last address, and the `later` changes
 */
export function mergeBalances(
  batch: DatedBalances,
  changes: DatedBalances,
): { merged: DatedBalances; later: DatedBalances } {
  const [old, changed] = [viewOf(batch), viewOf(changes)];
  const end = endOfChanges(old, changed);
  if (end === 0) return { merged: batch, later: changes };
  const merged = new Uint8Array(batch.length + end);
  const target = viewOf(merged);
  let to = 0;
  for (let at = 0, next = 0; at < batch.length; to += DATED_BYTES) {
    const order = next === end ? -1 : compareRows(old, at, changed, next, ADDRESS_BYTES);
    if (order < 0) copyWords(old, at, target, to, DATED_BYTES);
    else copyWords(changed, next, target, to, DATED_BYTES);
    if (order <= 0) at += DATED_BYTES;
    if (order >= 0) next += DATED_BYTES;
  }
  return { merged: merged.subarray(0, to), later: changes.subarray(end) };
}

/** The offset of the first change above the batch's last address. */
function endOfChanges(batch: DataView, changes: DataView): number {
  const last = batch.byteLength - DATED_BYTES;
  let end = 0;
  while (end < changes.byteLength && compareRows(changes, end, batch, last, ADDRESS_BYTES) <= 0) end += DATED_BYTES;
  return end;
}
