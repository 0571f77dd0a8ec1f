import { type Claim, listClaims } from '#api/routes/relays/relays.ts';
import { useQuery } from '../../data/api.ts';
import { refreshCount } from '../../data/live.ts';
import { PagedResult } from '../results/paged-result.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, Height } from '../values.tsx';
import { SERVICE, SERVICER, SETTLEMENT } from './columns.tsx';

const PER_PAGE = 25;
const EMPTY = 'No open claims. Servicers submit claims after each session in which they served relays.';

const COLUMNS: readonly Column<Claim>[] = [
  SERVICER,
  { name: 'Application', class: 'wide', cell: ({ application }) => <Address value={application} /> },
  { ...SERVICE, class: 'wide' },
  { name: 'Session start', class: 'wide end', cell: ({ session_height }) => <Height value={session_height} /> },
  { name: 'Amount', class: 'end', hasLabel: false, cell: ({ amount }) => <Amount value={amount} /> },
  SETTLEMENT,
];

interface ClaimsProps {
  /** Filter; all claims if omitted. */
  readonly parties?: { readonly servicer?: string; readonly application?: string };
  /** If omitted, only the first page is shown, without a pager. */
  readonly page?: number;
}

/** Relay claims that are not settled yet. */
export function Claims({ parties, page }: ClaimsProps) {
  const request = { ...parties, page: page ?? 1, per_page: PER_PAGE };
  const query = useQuery(listClaims, request, refreshCount.value);
  const keyOf = (one: Claim): string => `${one.servicer} ${one.application} ${one.service} ${one.session_height}`;
  return (
    <PagedResult query={query} what="claims" view="relays" page={page}>
      {({ claims }) => <Table rows={claims} columns={COLUMNS} keyOf={keyOf} empty={EMPTY} />}
    </PagedResult>
  );
}
