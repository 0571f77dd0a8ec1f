import type { Referendum } from '#api/routes/governance/referenda.ts';
import { toHref } from '../../data/route.ts';
import { formatBasisPoints } from '../../text/format.ts';
import { Deadline } from '../deadline.tsx';
import { type Column, Table } from '../table.tsx';
import { ChainText } from '../values.tsx';
import { shareOf, TallyBar } from './tally.tsx';

const STATUS_COLORS: Readonly<Record<string, string>> = { voting: 'warn', passed: 'up', executed: 'up' };

export const QUESTION_COLUMNS: readonly Column<Referendum>[] = [
  {
    name: 'Referendum',
    cellClass: 'written question',
    hasLabel: false,
    cell: ({ id, title }) => (
      <a href={toHref('referendum', id)}>
        <span class="soft">#{id}</span> <ChainText value={title} />
      </a>
    ),
  },
  { name: 'Status', hasLabel: false, cell: ({ status }) => <Status status={status} /> },
];

const COLUMNS: readonly Column<Referendum>[] = [
  ...QUESTION_COLUMNS,
  { name: 'Tally', class: 'wide optional', cell: (referendum) => <TallyBar {...referendum} /> },
  { name: 'Yes', class: 'end', cell: ({ tally }) => formatBasisPoints(shareOf(tally.yes, tally)) },
  { name: 'No', class: 'end', cell: ({ tally }) => formatBasisPoints(shareOf(tally.no, tally)) },
  { name: 'Last block for votes', class: 'end', cell: ({ end_height }) => <Deadline height={end_height} /> },
];

export function ReferendumTable({ referenda }: { referenda: readonly Referendum[] }) {
  return <Table rows={referenda} columns={COLUMNS} keyOf={({ id }) => id} empty="No referenda." />;
}

export function Status({ status }: { status: string }) {
  return <span class={`tag ${STATUS_COLORS[status] ?? 'down'}`}>{status.replace('_', ' ')}</span>;
}
