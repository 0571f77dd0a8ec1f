import {
  type Referendum as Found,
  getReferendum,
  listReferenda,
  type ValidatorVote,
} from '../../actors/pocket/api/routes/referenda.ts';
import { NestedMessages } from '../components/field.tsx';
import { Title } from '../components/frame/title.tsx';
import { Properties } from '../components/properties.tsx';
import { PagedResult } from '../components/results/paged-result.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { type Column, Table } from '../components/table.tsx';
import { Address, Amount, ChainText, Height } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { refreshCount } from '../data/live.ts';
import { type Route, toHref } from '../data/route.ts';
import { formatBasisPoints, formatNumber } from '../text/format.ts';

const PER_PAGE = 25;
const STATUS_COLORS: Readonly<Record<string, string>> = { voting: 'warn', passed: 'up', executed: 'up' };

const COLUMNS: readonly Column<Found>[] = [
  { name: 'Referendum', hasLabel: false, cell: ({ id }) => <a href={toHref('referendum', id)}>Referendum {id}</a> },
  { name: 'Status', hasLabel: false, cell: ({ status }) => <Status status={status} /> },
  { name: 'Title', cellClass: 'written', hasLabel: false, cell: ({ title }) => <ChainText value={title} /> },
  { name: 'Yes', class: 'end', cell: ({ tally }) => formatBasisPoints(shareOf(tally.yes, tally)) },
  { name: 'No', class: 'end', cell: ({ tally }) => formatBasisPoints(shareOf(tally.no, tally)) },
  { name: 'Tally at block', class: 'end', cell: ({ end_height }) => formatNumber(end_height) },
];

const VOTE_COLUMNS: readonly Column<ValidatorVote>[] = [
  {
    name: 'Validator',
    hasLabel: false,
    cell: ({ validator, name }) => <Address value={validator} name={name ?? ''} />,
  },
  { name: 'Vote', cell: ({ option }) => option },
];

export function Referenda({ page }: Route) {
  const query = useQuery(listReferenda, { page, per_page: PER_PAGE }, refreshCount.value);
  return (
    <>
      <Title>Referenda</Title>
      <PagedResult query={query} what="referenda" view="referenda" page={page}>
        {({ referenda }) => <Table rows={referenda} columns={COLUMNS} keyOf={({ id }) => id} empty="No referenda." />}
      </PagedResult>
    </>
  );
}

export function Referendum({ id }: Route) {
  const query = useQuery(getReferendum, { id: Number(id) }, refreshCount.value);
  return (
    <>
      <header class="title">
        <Title>{query.value ? `Referendum ${query.value.id}` : 'Referendum'}</Title>
        {query.value && <Status status={query.value.status} />}
      </header>
      <QueryResult query={query} what="referendum">
        {({ validator_votes, ...referendum }) => (
          <>
            <Terms {...referendum} />
            <section>
              <h2>Messages</h2>
              {referendum.messages.length === 0 ? (
                <Empty>None. This is a poll.</Empty>
              ) : (
                <NestedMessages messages={referendum.messages} />
              )}
            </section>
            <Tally {...referendum} />
            {validator_votes && (
              <section>
                <h2>Votes of validators</h2>
                <Table
                  rows={validator_votes}
                  columns={VOTE_COLUMNS}
                  keyOf={({ validator }) => validator}
                  empty="None has voted."
                />
              </section>
            )}
          </>
        )}
      </QueryResult>
    </>
  );
}

function Status({ status }: { status: string }) {
  return <span class={`tag ${STATUS_COLORS[status] ?? 'down'}`}>{status.replace('_', ' ')}</span>;
}

function Terms({ title, submitter, deposit, status, messages, tally, ...heights }: Found) {
  const canBeExecuted = messages.length > 0 && (status === 'voting' || tally.passes);
  const depositName = status === 'voting' ? 'Deposit' : `Deposit (${tally.has_quorum ? 'returned' : 'burned'})`;
  return (
    <Properties
      entries={[
        ['Title', <ChainText key="title" value={title} />],
        ['Submitter', <Address key="submitter" value={submitter} isWhole />],
        [depositName, <Amount key="deposit" value={deposit} />],
        ['Submitted in block', <Height key="height" value={heights.submit_height} />],
        ['Validators vote until', `block ${formatNumber(heights.validator_end_height)}`],
        ['Delegators vote until', `block ${formatNumber(heights.end_height)}`],
        canBeExecuted && [
          'Executable in blocks',
          `${formatNumber(heights.executable_height)} to ${formatNumber(heights.last_height)}`,
        ],
      ]}
    />
  );
}

function Tally({ status, tally, quorum, threshold }: Found) {
  const silent = String(BigInt(tally.total) - BigInt(tally.yes) - BigInt(tally.no) - BigInt(tally.abstain));
  const stakes = { Yes: tally.yes, No: tally.no, Abstain: tally.abstain, 'Not voted': silent };
  const forecast = tally.passes ? 'pass' : tally.has_quorum ? 'be rejected' : 'miss the quorum';
  return (
    <section>
      <h2>{status === 'voting' ? 'Running tally' : 'Result'}</h2>
      <Table
        rows={Object.entries(stakes)}
        keyOf={([name]) => name}
        columns={[
          { name: 'Vote', hasLabel: false, cell: ([name]) => name },
          { name: 'Stake', class: 'end', hasLabel: false, cell: ([, amount]) => <Amount value={amount} /> },
          {
            name: 'Of all stake',
            class: 'end',
            hasLabel: false,
            cell: ([, amount]) => formatBasisPoints(shareOf(amount, tally)),
          },
          {
            name: 'Share',
            class: 'wide share',
            cell: ([name, amount]) => (
              <meter min={0} max={10_000} value={shareOf(amount, tally)} aria-label={`Share of ${name}`} />
            ),
          },
        ]}
      />
      <p class="soft">
        Yes needs {quorum} % of all stake, and more than {threshold} % of yes and no together.
        {status === 'voting' && ` If the vote ended now, it would ${forecast}.`}
      </p>
    </section>
  );
}

/** In basis points. It rounds down, so that a vote just short of the quorum does not seem to have it. */
function shareOf(amount: string, { total }: Found['tally']): number {
  return total === '0' ? 0 : Number((BigInt(amount) * 10_000n) / BigInt(total));
}
