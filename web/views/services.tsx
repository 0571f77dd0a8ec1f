import { listServices } from '#api/routes/relays/services.ts';
import type { ServiceJson } from '#chain/state/record-json.ts';
import { Title } from '../components/frame/title.tsx';
import { PagedResult } from '../components/results/paged-result.tsx';
import { type Column, Table } from '../components/table.tsx';
import { Address, ChainText } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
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
export function Services({ page }: Route) {
  const query = useQuery(listServices, { page, per_page: PER_PAGE }, refreshCount.value);
  return (
    <>
      <Title>Services</Title>
      <PagedResult query={query} what="services" view="services" page={page}>
        {({ services }) => <Table rows={services} columns={COLUMNS} keyOf={({ id }) => id} empty={EMPTY} />}
      </PagedResult>
    </>
  );
}
