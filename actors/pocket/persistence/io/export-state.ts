import { CodedError } from '../../../../runtime/errors.ts';
import { decodeHeader } from '../../chain/blocks/block.ts';
import type { ExportedState } from '../../chain/genesis/export-genesis.ts';
import { decodeClaim } from '../../chain/state/claim.ts';
import { decodeGroup } from '../../chain/state/groups/group.ts';
import { completeCards, decodeReportCards } from '../../chain/state/report-cards.ts';
import { decodeService } from '../../chain/state/service.ts';
import type { AccountRow } from '../protocol.ts';
import type { Transaction } from './database.ts';
import { decodeActorRow, readActorRowsAt, readValuesAt } from './load-state.ts';
import { readExtent, requireUnpruned } from './read-chain.ts';
import { balancesAt, paramsAt } from './snapshots/snapshot-write.ts';

/**
 * Reads the whole state at a height. Rows are versioned by height, so the node may keep running.
 * @param wanted 0 for the latest height
 * @throws BLOCK_NOT_FOUND, HEIGHT_PRUNED
 */
export async function exportState(
  tx: Transaction,
  wanted: bigint,
): Promise<{ height: bigint; blockHash: Uint8Array; state: ExportedState }> {
  await tx()`set transaction isolation level repeatable read, read only`;
  await tx()`set local statement_timeout = 0`;
  const { stateFrom, latest } = await readExtent(tx());
  const height = wanted === 0n ? latest : wanted;
  requireUnpruned(height, stateFrom);
  if (height > latest) {
    const text = `This node has the state of heights ${stateFrom} to ${latest}, but not of ${height}.`;
    throw new CodedError('BLOCK_NOT_FOUND', text, { height });
  }
  const [block] = await tx()<
    { hash: Uint8Array; header: Uint8Array }[]
  >`select hash, header from block where height = ${height}`;
  const balances = async (table: 'account' | 'pool'): Promise<AccountRow[]> => {
    const slices: AccountRow[][] = [];
    for await (const rows of balancesAt(tx(), table, height)) slices.push(rows);
    return slices.flat();
  };
  const values = async (tree: 'claim' | 'service' | 'card' | 'group') =>
    (await readValuesAt(tx(), tree, height)).map(({ value }) => value);
  const state: ExportedState = {
    timestamp_ms: decodeHeader(block!.header).timestamp_ms,
    accounts: await balances('account'),
    pools: await balances('pool'),
    actors: (await readActorRowsAt(tx(), height, null)).map(decodeActorRow),
    params: new Map((await paramsAt(tx(), height)).map(({ name, value }) => [name, value])),
    claims: (await values('claim')).map(decodeClaim),
    services: (await values('service')).map(decodeService),
    reportCards: completeCards((await values('card')).map(decodeReportCards)),
    groups: (await values('group')).map(decodeGroup),
  };
  return { height, blockHash: block!.hash, state };
}
