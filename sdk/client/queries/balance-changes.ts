import { readChangePages } from '#api/client/balance-changes.ts';
import type { Connection } from '#api/client/connection.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { type BalanceChangesOptions, toJsonHeight } from './options.ts';
import { toBalanceEntry } from './results.ts';
import type { BalanceEntry } from './types.ts';

export async function* readBalanceChanges(
  node: Connection,
  address: string | undefined,
  options: BalanceChangesOptions,
): AsyncGenerator<BalanceEntry, void> {
  const { reason, type, direction, cursor, sort = 'asc' } = options;
  const bound = (name: 'height' | 'fromHeight' | 'toHeight' | 'fromTimeMs' | 'toTimeMs') =>
    options[name] === undefined ? undefined : toJsonHeight(name, options[name]);
  const request = {
    address,
    height: bound('height'),
    from_height: bound('fromHeight'),
    to_height: bound('toHeight'),
    from_time_ms: bound('fromTimeMs'),
    to_time_ms: bound('toTimeMs'),
    reason,
    type,
    direction,
    sort,
    cursor,
    per_page: MAX_PER_PAGE,
    allow_pruned: options.allowPruned,
  };
  for await (const { changes } of readChangePages(node, request, options)) yield* changes.map(toBalanceEntry);
}
