import { listReferenda, type Referendum } from '#api/routes/governance/referenda.ts';
import { routeSource } from '../../data/lists/route-sources.ts';
import { useList } from '../../data/lists/use-list.ts';
import { summaryCount } from '../../data/live.ts';
import { toHref } from '../../data/route.ts';
import { UNKNOWN } from '../../text/format.ts';
import { List } from '../results/list.tsx';
import { type Column, Table } from '../table.tsx';
import { QUESTION_COLUMNS } from './referendum-table.tsx';
import { useValidatorVotes } from './votes.tsx';

/** Each takes a request. */
const PER_PAGE = 8;

/** How a validator voted on each referendum. */
export function VotingRecord({ validator }: { validator: string }) {
  const source = routeSource(listReferenda, {}, ({ referenda }) => referenda);
  const list = useList('referenda', source, { perPage: PER_PAGE, refreshKey: summaryCount.value });
  const vote: Column<Referendum> = {
    name: 'Its vote',
    class: 'end',
    cell: (referendum) => <Vote referendum={referendum} validator={validator} />,
  };
  return (
    <section aria-label="Votes">
      <header class="title">
        <h2>Votes</h2>
        <a href={toHref('referenda')}>All referenda</a>
      </header>
      <List list={list} what="referenda">
        {(referenda) => (
          <Table rows={referenda} columns={[...QUESTION_COLUMNS, vote]} keyOf={({ id }) => id} empty="No referenda." />
        )}
      </List>
    </section>
  );
}

function Vote({ referendum, validator }: { referendum: Referendum; validator: string }) {
  const { value, error } = useValidatorVotes(referendum, summaryCount.value);
  if (value === undefined) return <span title={error?.message}>{UNKNOWN}</span>;
  const option = value.validator_votes?.find((one) => one.validator === validator)?.option;
  if (option !== undefined) return <strong>{option}</strong>;
  return <span class="soft">{referendum.status === 'voting' ? 'none yet' : 'none'}</span>;
}
