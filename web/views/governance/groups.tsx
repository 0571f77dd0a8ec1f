import { type GroupSummary, listGroupSummaries } from '#api/routes/holders/explorer.ts';
import { Deadline } from '../../components/deadline.tsx';
import { Title } from '../../components/frame/title.tsx';
import { CursorResult } from '../../components/results/paged-result.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Address, Amount } from '../../components/values.tsx';
import { api, useLoaded } from '../../data/api.ts';
import { fillPage } from '../../data/changes/fill-page.ts';
import { type Route, toHref } from '../../data/route.ts';
import { messageName } from '../../text/message.ts';

const PER_PAGE = 25;

function useGroups({ params: { cursor } }: Route, filter: { has_proposals?: true } = {}) {
  return useLoaded(cursor ?? '', () =>
    fillPage(PER_PAGE, cursor, async (paging) => {
      const { groups, next_cursor } = await api.call(listGroupSummaries, { ...filter, ...paging });
      return { rows: groups, next_cursor };
    }),
  );
}

const GROUP: Column<GroupSummary> = {
  name: 'Group',
  hasLabel: false,
  cell: ({ address }) => <Address value={address} />,
};

const GROUP_COLUMNS: readonly Column<GroupSummary>[] = [
  GROUP,
  { name: 'Threshold', cell: ({ threshold, members }) => `${threshold} of ${members}` },
  { name: 'Open proposals', class: 'end', cell: ({ proposals }) => proposals.length },
  { name: 'Balance', class: 'end', cell: ({ balance }) => <Amount value={balance} /> },
];

export function Groups(route: Route) {
  const query = useGroups(route);
  return (
    <>
      <Title>Groups</Title>
      <CursorResult query={query} what="groups" route={route}>
        {({ rows }) => <Table rows={rows} columns={GROUP_COLUMNS} keyOf={(row) => row.address} empty="No groups." />}
      </CursorResult>
    </>
  );
}

const PROPOSAL_COLUMNS: readonly Column<GroupSummary & GroupSummary['proposals'][number]>[] = [
  GROUP,
  {
    name: 'Proposal',
    cell: (row) => (
      <a href={toHref('account', row.address)}>
        {row.id}: {messageName(row.message_type)}
      </a>
    ),
  },
  { name: 'Approvals', cell: ({ approvals, threshold }) => `${approvals} of ${threshold}` },
  {
    name: 'Executable',
    cell: ({ executable_height: at }) =>
      at === null ? (
        'with more approvals'
      ) : (
        <>
          from block <Deadline height={at} />
        </>
      ),
  },
  { name: 'Expires after block', class: 'end', cell: ({ last_height }) => <Deadline height={last_height} /> },
];

export function Proposals(route: Route) {
  const query = useGroups(route, { has_proposals: true });
  return (
    <>
      <Title>Open proposals of groups</Title>
      <CursorResult query={query} what="proposals" route={route}>
        {({ rows, next_cursor }) => (
          <Table
            rows={rows.flatMap((group) => group.proposals.map((proposal) => ({ ...group, ...proposal })))}
            columns={PROPOSAL_COLUMNS}
            keyOf={({ address, id }) => `${address} ${id}`}
            empty={next_cursor === undefined ? 'No open proposals.' : 'None found yet. The next page searches further.'}
          />
        )}
      </CursorResult>
    </>
  );
}
