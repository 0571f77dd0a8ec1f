import { Title } from '../components/frame/title.tsx';
import { PerformanceNote, usePerformance } from '../components/holders/performance.tsx';
import { HaltingMark, validatorColumns } from '../components/holders/validators.tsx';
import { List } from '../components/results/list.tsx';
import { QueryResult } from '../components/results/query-result.tsx';
import { type Sorting, Table } from '../components/table.tsx';
import { useLoaded } from '../data/api.ts';
import { type RankedValidator, sortRows } from '../data/holders/ranking.ts';
import { readValidators } from '../data/holders/validators.ts';
import { listOf } from '../data/lists/use-list.ts';
import { freshness, summaryCount } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';
import { formatCount, formatNumber } from '../text/format.ts';

const PER_PAGE = 50;

/** All validators. The parameters `sort` and `order` choose the column and its direction. */
export function Validators(route: Route) {
  const query = useLoaded('validators', readValidators, summaryCount.value);
  return (
    <section>
      <Title>Validators</Title>
      <QueryResult query={query} what="validators">
        {({ validators, isComplete }) => (
          <>
            <Halting validators={validators} />
            {!isComplete && <p class="notice">Only {formatNumber(validators.length)} validators were read.</p>}
            <Ranking validators={validators} route={route} />
          </>
        )}
      </QueryResult>
    </section>
  );
}

function Halting({ validators }: { validators: readonly RankedValidator[] }) {
  const halting = validators.filter(({ canHalt }) => canHalt).length;
  const { state, silent, unnamed } = freshness.value;
  const isAlone = validators.some(({ canHaltAlone }) => canHaltAlone);
  const active = validators.filter(({ rank }) => rank !== null).length;
  return (
    <p class="soft">
      {formatCount(active, 'validator is', 'validators are')} {state === 'live' ? 'active' : 'in the set'}
      {silent.length > 0 && `, of which ${formatCount(silent.length + unnamed, 'is', 'are')} silent`}.{' '}
      {isAlone && halting > 1 ? 'Each of the' : 'The'} {halting > 1 ? formatNumber(halting) : 'one'} marked{' '}
      <HaltingMark isAlone={isAlone} />{' '}
      {isAlone ? 'has at least a third of the voting power' : 'can halt the chain together'}.
      {active > halting && ' Delegating to others spreads that power.'}
    </p>
  );
}

function Ranking({ validators, route: { params } }: { validators: readonly RankedValidator[]; route: Route }) {
  const performance = usePerformance();
  const columns = validatorColumns(validators, performance);
  const sortBy = (wanted = '') => columns.find(({ sort }) => sort?.key === wanted)?.sort;
  const sort = sortBy(params.sort) ?? sortBy('power')!;
  const sorting: Sorting = {
    key: sort.key,
    isDescending: params.order === undefined ? sort.isDescending : params.order === 'desc',
    hrefOf: (key, isDescending) => toHref('staked', 'validators', { sort: key, order: isDescending ? 'desc' : 'asc' }),
  };
  const sorted = sortRows(validators, sort.read, sorting.isDescending);
  return (
    <>
      <List list={listOf('validators', sorted, ({ address }) => address, PER_PAGE)} what="validators">
        {(rows) => (
          <Table
            class="ranking"
            rows={rows}
            columns={columns}
            sorting={sorting}
            keyOf={({ address }) => address}
            empty="No validators."
          />
        )}
      </List>
      <PerformanceNote performance={performance} />
    </>
  );
}
