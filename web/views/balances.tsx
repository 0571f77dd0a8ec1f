import { useRef } from 'preact/hooks';
import { ChangeTable, readChanges } from '../components/changes/change-table.tsx';
import { CsvExport } from '../components/changes/csv-export.tsx';
import { Filters } from '../components/changes/filters.tsx';
import { Title } from '../components/frame/title.tsx';
import { VoucherHistory } from '../components/ibc/voucher-history.tsx';
import { List } from '../components/results/list.tsx';
import { Empty, Loading } from '../components/results/query-result.tsx';
import { Address } from '../components/values.tsx';
import { changeSource, isRewardDay } from '../data/changes/change-rows.ts';
import { type ChangeRequest, isFiltered, toChangeRequest } from '../data/changes/changes.ts';
import { useList } from '../data/lists/use-list.ts';
import { addressPrefix, blocks, refreshCount, summaryCount } from '../data/live.ts';
import { currentRoute } from '../data/location.ts';
import type { Route } from '../data/route.ts';

/** A page with more rewards is too costly to read again with each block. */
const MAX_REFRESHED_REWARDS = 1_000;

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
      <Filters />
      <Matches {...route} />
      {route.id !== '' && <VoucherHistory address={route.id} />}
    </>
  );
}

/** Apart from the filters, so that a new block does not disturb a user who is setting one. */
function Matches(route: Route) {
  const latest = blocks.value[0];
  const prefix = addressPrefix.value;
  if (latest === undefined || prefix === undefined) return <Loading what="balance changes" />;
  const readRequest = () => toChangeRequest(route.id, currentRoute.value.params, latest.timestamp_ms, prefix);
  const request = readRequest();
  if (request === null) return <Empty>No block was committed on these days.</Empty>;
  return (
    <section>
      <div class="end">
        <CsvExport readRequest={readRequest} />
      </div>
      <Changes key={JSON.stringify(request)} route={route} request={request} />
    </section>
  );
}

function Changes({ route, request }: { route: Route; request: ChangeRequest }) {
  const rewards = useRef(0);
  // A filter can take a long search.
  const isCostly = isFiltered(request) || rewards.current > MAX_REFRESHED_REWARDS;
  const refreshKey = isCostly ? summaryCount.value : refreshCount.value;
  const list = useList('changes', changeSource(readChanges, request), { refreshKey });
  rewards.current = list.query.value?.rows.filter(isRewardDay).reduce((sum, { count }) => sum + count, 0) ?? 0;
  return (
    <List list={list} what="balance changes">
      {(rows) => <ChangeTable rows={rows} of={route.id} />}
    </List>
  );
}
