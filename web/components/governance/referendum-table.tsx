import type { Referendum } from '../../../actors/pocket/api/routes/governance/referenda.ts';
import { toHref } from '../../data/route.ts';
import { formatBasisPoints } from '../../text/format.ts';
import { Deadline } from '../deadline.tsx';
import { type Column, Table } from '../table.tsx';
import { ChainText } from '../values.tsx';

const STATUS_COLORS: Readonly<Record<string, string>> = { voting: 'warn', passed: 'up', executed: 'up' };

const COLUMNS: readonly Column<Referendum>[] = [
  { name: 'Referendum', hasLabel: false, cell: ({ id }) => <a href={toHref('referendum', id)}>Referendum {id}</a> },
  { name: 'Status', hasLabel: false, cell: ({ status }) => <Status status={status} /> },
  { name: 'Title', cellClass: 'written', hasLabel: false, cell: ({ title }) => <ChainText value={title} /> },
  { name: 'Yes', class: 'end', cell: ({ tally }) => formatBasisPoints(shareOf(tally.yes, tally)) },
  { name: 'No', class: 'end', cell: ({ tally }) => formatBasisPoints(shareOf(tally.no, tally)) },
  { name: 'Tally at block', class: 'end', cell: ({ end_height }) => <Deadline height={end_height} /> },
];

export function ReferendumTable({ referenda }: { referenda: readonly Referendum[] }) {
  return <Table rows={referenda} columns={COLUMNS} keyOf={({ id }) => id} empty="No referenda." />;
}

export function Status({ status }: { status: string }) {
  return <span class={`tag ${STATUS_COLORS[status] ?? 'down'}`}>{status.replace('_', ' ')}</span>;
}

/** In basis points. It rounds down, so that a vote just short of the quorum does not seem to have it. */
export function shareOf(amount: string, { total }: Referendum['tally']): number {
  return total === '0' ? 0 : Number((BigInt(amount) * 10_000n) / BigInt(total));
}
