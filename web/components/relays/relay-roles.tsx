import type { ComponentChildren } from 'preact';
import type {
  GatewayReadiness,
  GatewayStatus,
  ServicerReadiness,
  ServicerStatus,
} from '#api/routes/relays/relay-status.ts';
import { formatCount, formatNumber, UNKNOWN } from '../../text/format.ts';
import { ProblemList } from '../frame/problems.tsx';
import { type Column, Table } from '../table.tsx';
import { Address, ChainText } from '../values.tsx';
import { Earnings } from './earnings.tsx';
import { State } from './state.tsx';

type RoleStatus = GatewayStatus | ServicerStatus;
/** A service's ID, and its readiness in a role. */
type ServiceRow<Readiness extends GatewayReadiness | ServicerReadiness> = [string, Readiness['services'][string]];

type GatewayRow = ServiceRow<GatewayReadiness> | ['', null];

const GATEWAY_COLUMNS: readonly Column<GatewayRow>[] = [
  {
    name: 'Service',
    hasLabel: false,
    cell: ([id, service]) =>
      service === null ? (
        'Any service'
      ) : (
        <>
          <ChainText value={id} /> <State state={service.ready ? 'ready' : 'not_ready'} />
        </>
      ),
  },
  {
    name: 'Servicers in the session',
    cellClass: 'written',
    hasLabel: false,
    cell: ([, service]) =>
      service === null ? (
        <span class="soft">Answered without a servicer: errors, cache and fallback</span>
      ) : (
        Object.entries(service.servicers).map(([address, { state, score, last_failure }]) => (
          <div key={address}>
            <Address value={address} /> <State state={state} />{' '}
            <span class="soft">
              score {formatNumber(score)} {state === 'failing' && last_failure}
            </span>
          </div>
        ))
      ),
  },
];

/** The node's gateway: its services, and the servicers of their sessions. */
export function Gateway({ status }: { status: GatewayStatus }) {
  const columns = [...GATEWAY_COLUMNS, ...trafficColumns(status, 'Requests', 'Status 5xx')];
  // The metrics count what no servicer has answered, such as the gateway's own 502s, under an empty service.
  const own: GatewayRow[] = status.traffic?.services[''] === undefined ? [] : [['', null]];
  return (
    <Role name="Gateway" status={status}>
      <Table
        rows={[...Object.entries(status.readiness?.services ?? {}), ...own]}
        columns={columns}
        keyOf={([id]) => id}
      />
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
        <p class="soft">{formatTotals(status.traffic)}</p>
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

function formatTotals(traffic: RoleStatus['traffic']): string {
  if (traffic === null) return 'No counts';
  const sum = (count: 'total' | 'failed') => Object.values(traffic.services).reduce((all, one) => all + one[count], 0);
  return `Since it started: ${formatCount(sum('total'), 'request')}, ${formatNumber(sum('failed'))} failed`;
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
