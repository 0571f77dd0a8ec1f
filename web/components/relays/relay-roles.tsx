import type { ComponentChildren } from 'preact';
import type { GatewayStatus, ServicerStatus } from '../../../actors/pocket/api/routes/relay-status.ts';
import { formatNumber, UNKNOWN } from '../../text/format.ts';
import { ProblemList } from '../problems.tsx';
import { Address, Amount, ChainText, Height } from '../values.tsx';

type RoleStatus = GatewayStatus | ServicerStatus;

const GOOD_STATES = ['ready', 'up', 'healthy', 'staked', 'paid'];
const BAD_STATES = ['stopped', 'silent', 'not_ready', 'down', 'failing', 'wrong_chain', 'missing', 'unstaked', 'lost'];
const DOUBTFUL_STATES = ['slow', 'behind', 'ahead', 'paused', 'unstaking'];

/** The node's gateway: its services, and the servicers of their sessions. */
export function Gateway({ status }: { status: GatewayStatus }) {
  return (
    <Role name="Gateway" status={status}>
      <Table headings={['Service', 'Servicers in the session']} figures={['Requests', 'Status 5xx']}>
        {Object.entries(status.readiness?.services ?? {}).map(([id, { ready, servicers }]) => (
          <tr key={id}>
            <td>
              <ChainText value={id} /> <State state={ready ? 'ready' : 'not_ready'} />
            </td>
            <td class="written">
              {Object.entries(servicers).map(([address, { state, score, last_failure }]) => (
                <div key={address}>
                  <Address value={address} /> <State state={state} />{' '}
                  <span class="soft">
                    score {formatNumber(score)} {state === 'failing' && last_failure}
                  </span>
                </div>
              ))}
            </td>
            <Counts status={status} service={id} labels={['Requests', 'Status 5xx']} />
          </tr>
        ))}
      </Table>
    </Role>
  );
}

/** The node's servicer: its keys, backends and earnings. */
export function Servicer({ status }: { status: ServicerStatus }) {
  const { readiness, earnings } = status;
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
        <Table headings={['Service', 'Backend']} figures={['In progress', 'Relays', 'Rejected']}>
          {Object.entries(readiness?.services ?? {}).map(([id, { backend }]) => (
            <tr key={id}>
              <td>
                <ChainText value={id} />
              </td>
              <td class="written">
                <State state={backend.state} /> <span class="soft">{backend.cause}</span>
              </td>
              <td class="end number" data-label="In progress">
                {formatNumber(backend.calls + backend.streams)}
              </td>
              <Counts status={status} service={id} labels={['Relays', 'Rejected']} />
            </tr>
          ))}
        </Table>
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

function Earnings({ earnings: { settled, sessions } }: { earnings: NonNullable<ServicerStatus['earnings']> }) {
  return (
    <section aria-label="Earnings">
      <header class="title">
        <h2>Earnings</h2>
        <p class="soft">
          Relays settled: {formatNumber(settled.relays)}, lost: {formatNumber(settled.lost)}. Paid:{' '}
          <Amount value={settled.paid} />
        </p>
      </header>
      <Table headings={['Session start', 'Service', 'Servicer', 'Application', 'State']} figures={['Relays', 'Amount']}>
        {sessions.toReversed().map(({ servicer, application, service, session_height, state, relays, upokt }) => (
          <tr key={`${servicer} ${application} ${service} ${session_height}`}>
            <td data-label="Session start">
              <Height value={BigInt(session_height)} />
            </td>
            <td>
              <ChainText value={service} />
            </td>
            <td data-label="Servicer">
              <Address value={servicer} />
            </td>
            <td data-label="Application">
              <Address value={application} />
            </td>
            <td>
              <State state={state} />
            </td>
            <td class="end number" data-label="Relays">
              {formatNumber(relays)}
            </td>
            <td class="end">
              <Amount value={upokt} />
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

/** @param figures the headings of the last columns, which are right-aligned */
function Table({
  headings,
  figures,
  children,
}: {
  headings: string[];
  figures: string[];
  children: ComponentChildren;
}) {
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            {[...headings, ...figures].map((heading) => (
              <th key={heading} class={figures.includes(heading) ? 'end' : undefined}>
                {heading}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>{children}</tbody>
      </table>
    </div>
  );
}

/** Two cells: all requests for a service, and the failed ones. */
function Counts({ status: { traffic }, service, labels }: { status: RoleStatus; service: string; labels: string[] }) {
  const { total = 0, failed = 0 } = traffic?.services[service] ?? {};
  return (
    <>
      {[total, failed].map((count, index) => (
        <td key={labels[index]} class="end number" data-label={labels[index]}>
          {traffic === null ? UNKNOWN : formatNumber(count)}
        </td>
      ))}
    </>
  );
}

function State({ state }: { state: string }) {
  return <span class={`tag ${colorOf(state)}`}>{state.replace('_', ' ')}</span>;
}

function colorOf(state: string): string {
  if (GOOD_STATES.includes(state)) return 'up';
  if (BAD_STATES.includes(state)) return 'down';
  return DOUBTFUL_STATES.includes(state) ? 'warn' : '';
}
