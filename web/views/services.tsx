import { listServices } from '#api/routes/relays/services.ts';
import type { ServiceJson } from '#chain/state/record-json.ts';
import { Title } from '../components/frame/title.tsx';
import { List } from '../components/results/list.tsx';
import { type Column, Table } from '../components/table.tsx';
import { Address, ChainText } from '../components/values.tsx';
import { routeSource } from '../data/lists/route-sources.ts';
import { useList } from '../data/lists/use-list.ts';
import { formatNumber, formatShare } from '../text/format.ts';

const PER_PAGE = 50;
const EMPTY = 'No services have been added, and no relays were paid for recently.';

const COLUMNS: readonly Column<ServiceJson>[] = [
  {
    name: 'Service',
    cellClass: 'written',
    hasLabel: false,
    cell: ({ id, name }) => (
      <>
        <code>{id}</code> <ChainText value={name} />
      </>
    ),
  },
  { name: 'Owner', class: 'wide', cell: ({ owner }) => <Address value={owner} /> },
  {
    name: 'Compute units per call',
    cellClass: 'written',
    cell: ({ compute_units, methods }) => (
      <>
        {formatNumber(compute_units)}
        {methods.map((method) => (
          <div key={method.name} class="soft">
            <ChainText value={method.name} /> {formatNumber(method.units)}
          </div>
        ))}
      </>
    ),
  },
  { name: 'Relays per session', class: 'wide end', cell: (row) => formatNumber(BigInt(row.average_relays)) },
  { name: 'Relays that count', class: 'end', cell: ({ probability }) => formatShare(probability) },
];

/** The services, with their prices and difficulty. */
export function Services() {
  const source = routeSource(listServices, {}, ({ services }) => services);
  const list = useList('services', source, { perPage: PER_PAGE });
  return (
    <>
      <Title>Services</Title>
      <List list={list} what="services">
        {(services) => <Table rows={services} columns={COLUMNS} keyOf={({ id }) => id} empty={EMPTY} />}
      </List>
    </>
  );
}
