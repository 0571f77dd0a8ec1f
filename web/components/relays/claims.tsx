import { type Claim, listClaims } from '#api/routes/relays/relays.ts';
import { routeSource } from '../../data/lists/route-sources.ts';
import { useList } from '../../data/lists/use-list.ts';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, Height } from '../values.tsx';
import { ClaimLink, SERVICE, SERVICER, SETTLEMENT } from './columns.tsx';

const EMPTY = 'No open claims. Servicers submit claims after each session in which they served relays.';

const COLUMNS: readonly Column<Claim>[] = [
  SERVICER,
  { name: 'Application', class: 'wide', cell: ({ application }) => <Address value={application} /> },
  { ...SERVICE, class: 'wide' },
  { name: 'Session start', class: 'wide end', cell: ({ session_height }) => <Height value={session_height} /> },
  { name: 'Amount', class: 'end', hasLabel: false, cell: ({ amount }) => <Amount value={amount} /> },
  SETTLEMENT,
  { name: 'Transaction', hasLabel: false, cell: (row) => <ClaimLink {...row} /> },
];

interface ClaimsProps {
  /** Filter; all claims if omitted. */
  readonly parties?: { readonly servicer?: string; readonly application?: string };
}

/** Relay claims that are not settled yet. */
export function Claims({ parties = {} }: ClaimsProps) {
  // An account can be both.
  const name = parties.application === undefined ? 'claims' : 'app_claims';
  const list = useList(
    name,
    routeSource(listClaims, parties, ({ claims }) => claims),
  );
  const keyOf = (one: Claim): string => `${one.servicer} ${one.application} ${one.service} ${one.session_height}`;
  return (
    <List list={list} what="claims">
      {(claims) => <Table rows={claims} columns={COLUMNS} keyOf={keyOf} empty={EMPTY} />}
    </List>
  );
}
