import { listEarnings, type ServicerStatus, type SessionEarnings } from '#api/routes/relays/relay-status.ts';
import { useQuery } from '../../data/api.ts';
import { listOf } from '../../data/lists/use-list.ts';
import { summaryCount } from '../../data/live.ts';
import { formatAmount } from '../../data/network-text.ts';
import { formatNumber, UNKNOWN } from '../../text/format.ts';
import { List } from '../results/list.tsx';
import { QueryResult } from '../results/query-result.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, Height } from '../values.tsx';
import { ClaimLink, SERVICE, SERVICER } from './columns.tsx';
import { State } from './state.tsx';

type Summary = NonNullable<ServicerStatus['earnings']>;

const COLUMNS: readonly Column<SessionEarnings>[] = [
  { name: 'Session start', cell: ({ session_height }) => <Height value={BigInt(session_height)} /> },
  { ...SERVICE, hasLabel: false },
  { ...SERVICER, hasLabel: true },
  { name: 'Application', cell: ({ application }) => <Address value={application} /> },
  {
    name: 'State',
    hasLabel: false,
    cell: (row) => (
      <>
        <State state={row.state} /> {row.settle_height !== null && <ClaimLink {...row} />}
      </>
    ),
  },
  { name: 'Relays', class: 'end', cell: ({ relays }) => formatNumber(relays) },
  { name: 'Fees', class: 'end', cell: ({ fees }) => (fees === undefined ? UNKNOWN : <Amount value={fees} />) },
  { name: 'Fine', class: 'end', cell: ({ fine }) => (fine === undefined ? UNKNOWN : <Amount value={fine} />) },
  { name: 'Amount', class: 'end', cell: ({ upokt }) => <Amount value={upokt} /> },
];

const keyOf = (one: SessionEarnings): string =>
  [one.session_height, one.servicer, one.application, one.service].join('.');

/** The miner moves a session within its file when it is settled, so the page gives each a fixed place. */
function newestFirst(sessions: readonly SessionEarnings[]): SessionEarnings[] {
  return sessions.toSorted(
    (a, b) => Number(b.session_height) - Number(a.session_height) || keyOf(a).localeCompare(keyOf(b)),
  );
}

/** What the node's servicer has earned and paid, in all and in each session. */
export function Earnings({ earnings }: { earnings: Summary }) {
  const { settled, result } = earnings;
  // The summary changes with the latest sessions, but not when an earlier one is claimed.
  const query = useQuery(listEarnings, undefined, `${summaryCount.value} ${JSON.stringify(earnings)}`);
  return (
    <section aria-label="Earnings">
      <header class="title">
        <h2>Earnings</h2>
        <p class="soft">
          Relays paid: {formatNumber(settled.relays - settled.lost)}, lost: {formatNumber(settled.lost)}. Earned:{' '}
          <Amount value={settled.paid} />
        </p>
      </header>
      {result && (
        <p class="soft">
          Since {result.from_day} (UTC): paid {formatAmount(result.paid)}, fees {formatAmount(result.fees)}, fines{' '}
          {formatAmount(result.fines)}, net {formatAmount(result.net)}
        </p>
      )}
      <QueryResult query={query} what="sessions">
        {({ sessions }) => (
          <>
            <List list={listOf('earnings', newestFirst(sessions), keyOf)} what="earnings">
              {(rows) => <Table rows={rows} columns={COLUMNS} keyOf={keyOf} empty="No sessions yet." />}
            </List>
            {countSettled(sessions) < settled.relays && (
              <p class="soft">The servicer no longer keeps its earlier sessions. The sums include them.</p>
            )}
          </>
        )}
      </QueryResult>
    </section>
  );
}

function countSettled(sessions: readonly SessionEarnings[]): number {
  return sessions.reduce((sum, { state, relays }) => sum + (state === 'paid' || state === 'lost' ? relays : 0), 0);
}
