import { ChangeTable, readChanges } from '../components/changes/change-table.tsx';
import { CsvExport } from '../components/changes/csv-export.tsx';
import { Filters } from '../components/changes/filters.tsx';
import { Title } from '../components/frame/title.tsx';
import { CursorResult } from '../components/results/paged-result.tsx';
import { Empty, Loading } from '../components/results/query-result.tsx';
import { Address } from '../components/values.tsx';
import { useLoaded } from '../data/api.ts';
import { loadChanges } from '../data/changes/change-rows.ts';
import { type ChangeRequest, toChangeRequest } from '../data/changes/changes.ts';
import { blocks } from '../data/live.ts';
import type { Route } from '../data/route.ts';

const PER_PAGE = 25;

/** The balance changes of an account, or without an ID those of all accounts. */
export function Balances(route: Route) {
  return (
    <>
      <section>
        <Title>{route.id === '' ? 'Balance changes' : 'Balance history'}</Title>
        {route.id !== '' && (
          <p class="lead">
            <Address value={route.id} isWhole />
          </p>
        )}
      </section>
      <Filters {...route} />
      <Matches {...route} />
    </>
  );
}

/** Apart from the filters, so that a new block does not disturb a user who is setting one. */
function Matches(route: Route) {
  const latest = blocks.value[0];
  if (latest === undefined) return <Loading what="balance changes" />;
  const request = toChangeRequest(route.id, route.params, latest.timestamp_ms);
  if (request === null) return <Empty>No block was committed on these days.</Empty>;
  return <List key={JSON.stringify(request)} route={route} request={request} />;
}

/** It does not refresh, because a filter can take a long search. */
function List({ route, request }: { route: Route; request: ChangeRequest }) {
  const { cursor } = route.params;
  const query = useLoaded(cursor ?? '', () => loadChanges(readChanges, request, PER_PAGE, cursor));
  return (
    <section>
      <div class="end">
        <CsvExport request={request} />
      </div>
      <CursorResult query={query} what="balance changes" route={route}>
        {(page) => <ChangeTable page={page} of={route.id} />}
      </CursorResult>
    </section>
  );
}
