import { listServices } from '../../actors/pocket/api/routes/services.ts';
import type { ServiceJson } from '../../actors/pocket/chain/state/record-json.ts';
import { Pager } from '../components/pager.tsx';
import { Empty, QueryResult } from '../components/query-result.tsx';
import { Title } from '../components/title.tsx';
import { Address, ChainText } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { formatNumber, formatShare } from '../text/format.ts';

const PER_PAGE = 50;

/** The services, with their prices and difficulty. */
export function Services({ page }: Route) {
  const query = useQuery(listServices, { page, per_page: PER_PAGE }, refreshCount.value);
  return (
    <>
      <Title>Services</Title>
      <QueryResult query={query} what="services">
        {({ services, total_pages }) => (
          <>
            <ServiceTable services={services} />
            <Pager view="services" page={page} pages={total_pages} />
          </>
        )}
      </QueryResult>
    </>
  );
}

function ServiceTable({ services }: { services: readonly ServiceJson[] }) {
  if (services.length === 0) return <Empty>No services have been added, and no relays were paid for recently.</Empty>;
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            <th>Service</th>
            <th class="wide">Owner</th>
            <th>Compute units per call</th>
            <th class="wide end">Relays per session</th>
            <th class="end">Relays that count</th>
          </tr>
        </thead>
        <tbody>
          {services.map(({ id, name, owner, compute_units, methods, average_relays, probability }) => (
            <tr key={id}>
              <td class="written">
                <code>{id}</code> <ChainText value={name} />
              </td>
              <td class="wide">
                <Address value={owner} />
              </td>
              <td class="written" data-label="Compute units per call">
                {formatNumber(compute_units)}
                {methods.map((method) => (
                  <div key={method.name} class="soft">
                    <ChainText value={method.name} /> {formatNumber(method.units)}
                  </div>
                ))}
              </td>
              <td class="wide end number">{formatNumber(BigInt(average_relays))}</td>
              <td class="end number" data-label="Relays that count">
                {formatShare(probability)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
