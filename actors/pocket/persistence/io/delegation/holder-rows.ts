import { tallyJson } from '#chain/state/referenda/referendum-json.ts';
import type { PositionKey } from '../../core/delegation/position-keys.ts';
import type { StagedBlock } from '../../core/staging.ts';
import type { ColumnValue, CopyTarget } from '../sql/copy.ts';
import type { TableRows } from '../sql/insert.ts';

/**
 * What SQL knows about delegations and referenda beyond their tries. No hash covers it. A snapshot restore rebuilds the
 * position keys, and leaves the votes and results empty.
 */

export const POSITION_KEYS: CopyTarget = {
  table: 'position_key',
  columns: { height: 'int8', validator: 'text', delegator: 'text' },
};
const VOTES: CopyTarget = {
  table: 'referendum_vote',
  columns: {
    height: 'int8',
    id: 'int8',
    index: 'int4',
    ordinal: 'int4',
    voter: 'text',
    validator: 'text',
    option: 'text',
  },
};
const RESULTS: CopyTarget = {
  table: 'referendum_result',
  columns: { height: 'int8', id: 'int8', status: 'text', tally: 'json' },
};

export const HOLDER_TABLES: readonly string[] = [POSITION_KEYS, VOTES, RESULTS].map(({ table }) => table);

export function holderRows(blocks: readonly StagedBlock[]): TableRows[] {
  return [
    { target: POSITION_KEYS, rows: blocks.flatMap(keyRows) },
    { target: VOTES, rows: blocks.flatMap(voteRows) },
    { target: RESULTS, rows: blocks.flatMap(resultRows) },
  ];
}

export function positionKeyRow(height: bigint, { validator, delegator }: PositionKey): ColumnValue[] {
  return [height, validator, delegator];
}

function keyRows({ header, openedPositions }: StagedBlock): ColumnValue[][] {
  return openedPositions.map((key) => positionKeyRow(header.height, key));
}

function voteRows({ header: { height }, changes }: StagedBlock): ColumnValue[][] {
  return (changes.history?.referendumEvents ?? [])
    .filter((event) => event.kind === 'vote')
    .map(({ id, index, voter, validator, option }, ordinal) => [height, id, index, ordinal, voter, validator, option]);
}

function resultRows({ header: { height }, changes }: StagedBlock): ColumnValue[][] {
  return (changes.history?.referendumEvents ?? [])
    .filter((event) => event.kind !== 'vote')
    .map((event) =>
      event.kind === 'tally'
        ? [height, event.id, event.outcome, JSON.stringify(tallyJson(event.referendum.result!))]
        : [height, event.id, event.kind === 'execution' ? 'executed' : 'expired', null],
    );
}
