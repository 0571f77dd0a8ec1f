import type { Connection, RequestOptions } from '#api/client/connection.ts';
import { checkArgument } from '#api/client/errors.ts';
import { followCursor, readAllPages } from '#api/client/paging.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { listReferenda, MAX_REFERENDA_PER_PAGE } from '#api/routes/governance/referenda.ts';
import { listDelegations } from '#api/routes/holders/delegations.ts';
import type { RequestOf, ResponseOf } from '#api/routes/route.ts';
import { CodedError } from '#runtime/errors.ts';
import type { ReferendaOptions } from './options.ts';
import { toDelegation, toReferendum } from './results.ts';
import type { Delegation, Referendum } from './types.ts';

/** Reads all pages at the height of the first, because rewards change the values in every block. */
export async function* readDelegations(
  node: Connection,
  request: RequestOf<typeof listDelegations>,
  options: RequestOptions,
): AsyncGenerator<Delegation, void> {
  checkArgument((request.delegator ?? request.validator) !== undefined, 'delegator or validator', 'set');
  const first = { ...request, per_page: MAX_PER_PAGE };
  const { delegations, height, next_cursor: cursor } = await node.call(listDelegations, first, options);
  yield* delegations.map(toDelegation);
  if (cursor === undefined) return;
  const rest = { ...first, height, cursor };
  yield* followCursor(node, listDelegations, rest, (page) => page.delegations.map(toDelegation), options);
}

export function readReferenda(
  node: Connection,
  request: RequestOf<typeof listReferenda>,
  options: ReferendaOptions,
): Promise<Referendum[]> {
  const itemsOf = ({ referenda, pruned_below }: ResponseOf<typeof listReferenda>): Referendum[] => {
    if (pruned_below === undefined || options.allowPruned) return referenda.map(toReferendum);
    const message = `${node.url} lacks referenda that ended below height ${pruned_below}. Use an archive node, or set allowPruned.`;
    throw new CodedError('HEIGHT_PRUNED', message, { prunedBelow: BigInt(pruned_below) });
  };
  const isMissing = (result: unknown): boolean => Object(result).pruned_below !== undefined;
  return readAllPages(node, listReferenda, { ...request, per_page: MAX_REFERENDA_PER_PAGE }, itemsOf, {
    ...options,
    isMissing,
  });
}
