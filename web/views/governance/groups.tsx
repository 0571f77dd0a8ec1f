import { type GroupSummary, listGroupSummaries } from '#api/routes/holders/explorer.ts';
import { Deadline } from '../../components/deadline.tsx';
import { Title } from '../../components/frame/title.tsx';
import { List } from '../../components/results/list.tsx';
import { type Column, Table } from '../../components/table.tsx';
import { Address, Amount } from '../../components/values.tsx';
import { forwardSource } from '../../data/lists/route-sources.ts';
import { useList } from '../../data/lists/use-list.ts';
import { toHref } from '../../data/route.ts';
import { messageName } from '../../text/message.ts';

function useGroups(filter: { has_proposals?: true } = {}) {
  const source = forwardSource(
    listGroupSummaries,
    (paging) => ({ ...filter, ...paging }),
    ({ groups }) => groups,
    { cursorOf: ({ address }) => address },
  );
  return useList('groups', source);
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

export function Groups() {
  const list = useGroups();
  return (
    <>
      <Title>Groups</Title>
      <List list={list} what="groups">
        {(rows) => <Table rows={rows} columns={GROUP_COLUMNS} keyOf={(row) => row.address} empty="No groups." />}
      </List>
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

export function Proposals() {
  const list = useGroups({ has_proposals: true });
  return (
    <>
      <Title>Open proposals of groups</Title>
      <List list={list} what="proposals">
        {(rows) => (
          <Table
            rows={rows.flatMap((group) => group.proposals.map((proposal) => ({ ...group, ...proposal })))}
            columns={PROPOSAL_COLUMNS}
            keyOf={({ address, id }) => `${address} ${id}`}
            empty="No open proposals."
          />
        )}
      </List>
    </>
  );
}
