import type { ComponentChildren } from 'preact';
import type {
  GatewayReadiness,
  GatewayStatus,
  ServicerReadiness,
  ServicerStatus,
} from '#api/routes/relays/relay-status.ts';
import { formatNumber, UNKNOWN } from '../../text/format.ts';
import { ProblemList } from '../frame/problems.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, Amount, ChainText, Height } from '../values.tsx';
import { SERVICE, SERVICER } from './columns.tsx';

type RoleStatus = GatewayStatus | ServicerStatus;
type EarningsSummary = NonNullable<ServicerStatus['earnings']>;
/** A service's ID, and its readiness in a role. */
type ServiceRow<Readiness extends GatewayReadiness | ServicerReadiness> = [string, Readiness['services'][string]];

const GOOD_STATES = ['ready', 'up', 'healthy', 'staked', 'paid'];
const BAD_STATES = ['stopped', 'silent', 'not_ready', 'down', 'failing', 'wrong_chain', 'missing', 'unstaked', 'lost'];
const DOUBTFUL_STATES = ['slow', 'behind', 'ahead', 'paused', 'unstaking', 'foreign_output'];

const GATEWAY_COLUMNS: readonly Column<ServiceRow<GatewayReadiness>>[] = [
  {
    name: 'Service',
    hasLabel: false,
    cell: ([id, { ready }]) => (
      <>
        <ChainText value={id} /> <State state={ready ? 'ready' : 'not_ready'} />
      </>
    ),
  },
  {
    name: 'Servicers in the session',
    cellClass: 'written',
    hasLabel: false,
    cell: ([, { servicers }]) =>
      Object.entries(servicers).map(([address, { state, score, last_failure }]) => (
        <div key={address}>
          <Address value={address} /> <State state={state} />{' '}
          <span class="soft">
            score {formatNumber(score)} {state === 'failing' && last_failure}
          </span>
        </div>
      )),
  },
];

/** The node's gateway: its services, and the servicers of their sessions. */
export function Gateway({ status }: { status: GatewayStatus }) {
  const columns = [...GATEWAY_COLUMNS, ...trafficColumns(status, 'Requests', 'Status 5xx')];
  return (
    <Role name="Gateway" status={status}>
      <Table rows={Object.entries(status.readiness?.services ?? {})} columns={columns} keyOf={([id]) => id} />
    </Role>
  );
}

const SERVICER_COLUMNS: readonly Column<ServiceRow<ServicerReadiness>>[] = [
  { name: 'Service', hasLabel: false, cell: ([id]) => <ChainText value={id} /> },
  {
    name: 'Backend',
    cellClass: 'written',
    hasLabel: false,
    cell: ([, { backend }]) => (
      <>
        <State state={backend.state} /> <span class="soft">{backend.cause}</span>
      </>
    ),
  },
  { name: 'In progress', class: 'end', cell: ([, { backend }]) => formatNumber(backend.calls + backend.streams) },
];

/** The node's servicer: its keys, backends and earnings. */
export function Servicer({ status }: { status: ServicerStatus }) {
  const { readiness, earnings } = status;
  const columns = [...SERVICER_COLUMNS, ...trafficColumns(status, 'Relays', 'Rejected')];
  return (
    <>
      <Role name="Servicer" status={status}>
        <ul class="plain">
          {Object.entries(readiness?.servicers ?? {}).map(([address, { state }]) => (
            <li key={address}>
              Key <Address value={address} /> <State state={state} />
            </li>
          ))}
        </ul>
        <Table rows={Object.entries(readiness?.services ?? {})} columns={columns} keyOf={([id]) => id} />
      </Role>
      {earnings && <Earnings earnings={earnings} />}
    </>
  );
}

function Role({ name, status, children }: { name: string; status: RoleStatus; children: ComponentChildren }) {
  const errors = Object.entries(status.traffic?.errors ?? {}).sort(([, one], [, other]) => other - one);
  return (
    <section aria-label={name}>
      <header class="title">
        <h2>
          {name} <State state={status.state} />
        </h2>
        <p class="soft">Counts since it started</p>
      </header>
      <ProblemList label={`${name} problems`} problems={status.problems} />
      {status.readiness && children}
      {errors.length > 0 && (
        <p class="soft written">
          Errors: {errors.map(([code, count]) => `${code} (${formatNumber(count)})`).join(', ')}
        </p>
      )}
    </section>
  );
}

const EARNINGS_COLUMNS: readonly Column<EarningsSummary['sessions'][number]>[] = [
  { name: 'Session start', cell: ({ session_height }) => <Height value={BigInt(session_height)} /> },
  { ...SERVICE, hasLabel: false },
  { ...SERVICER, hasLabel: true },
  { name: 'Application', cell: ({ application }) => <Address value={application} /> },
  { name: 'State', hasLabel: false, cell: ({ state }) => <State state={state} /> },
  { name: 'Relays', class: 'end', cell: ({ relays }) => formatNumber(relays) },
  { name: 'Amount', class: 'end', hasLabel: false, cell: ({ upokt }) => <Amount value={upokt} /> },
];

function Earnings({ earnings: { settled, sessions } }: { earnings: EarningsSummary }) {
  return (
    <section aria-label="Earnings">
      <header class="title">
        <h2>Earnings</h2>
        <p class="soft">
          Relays paid: {formatNumber(settled.relays - settled.lost)}, lost: {formatNumber(settled.lost)}. Earned:{' '}
          <Amount value={settled.paid} />
        </p>
      </header>
      <Table
        rows={sessions.toReversed()}
        columns={EARNINGS_COLUMNS}
        keyOf={(one) => `${one.servicer} ${one.application} ${one.service} ${one.session_height}`}
      />
    </section>
  );
}

/** Two columns, with these names: all requests for a service, and the failed ones. */
function trafficColumns({ traffic }: RoleStatus, total: string, failed: string): Column<[string, unknown]>[] {
  const countOf = (id: string, count: 'total' | 'failed'): string =>
    traffic === null ? UNKNOWN : formatNumber(traffic.services[id]?.[count] ?? 0);
  return [
    { name: total, class: 'end', cell: ([id]) => countOf(id, 'total') },
    { name: failed, class: 'end', cell: ([id]) => countOf(id, 'failed') },
  ];
}

function State({ state }: { state: string }) {
  return <span class={`tag ${colorOf(state)}`}>{state.replace('_', ' ')}</span>;
}

function colorOf(state: string): string {
  if (GOOD_STATES.includes(state)) return 'up';
  if (BAD_STATES.includes(state)) return 'down';
  return DOUBTFUL_STATES.includes(state) ? 'warn' : '';
}
