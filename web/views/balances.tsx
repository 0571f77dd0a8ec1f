import { ChangeTable, readChanges } from '../components/changes/change-table.tsx';
import { CsvExport } from '../components/changes/csv-export.tsx';
import { Filters } from '../components/changes/filters.tsx';
import { Title } from '../components/frame/title.tsx';
import { List } from '../components/results/list.tsx';
import { Empty, Loading } from '../components/results/query-result.tsx';
import { Address } from '../components/values.tsx';
import { changeSource } from '../data/changes/change-rows.ts';
import { type ChangeRequest, toChangeRequest } from '../data/changes/changes.ts';
import { useList } from '../data/lists/use-list.ts';
import { blocks } from '../data/live.ts';
import type { Route } from '../data/route.ts';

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
  return <Changes key={JSON.stringify(request)} route={route} request={request} />;
}

/** It does not refresh, because a filter can take a long search. */
function Changes({ route, request }: { route: Route; request: ChangeRequest }) {
  const list = useList('changes', changeSource(readChanges, request), { refreshKey: 0 });
  return (
    <section>
      <div class="end">
        <CsvExport request={request} />
      </div>
      <List list={list} what="balance changes">
        {(rows) => <ChangeTable rows={rows} of={route.id} />}
      </List>
    </section>
  );
}
