import { listApplications, type StakedActor } from '#api/routes/actors.ts';
import { getRelayStatus } from '#api/routes/relays/relay-status.ts';
import { Title } from '../components/frame/title.tsx';
import { Claims } from '../components/relays/claims.tsx';
import { Gateway, Servicer } from '../components/relays/relay-roles.tsx';
import { Session } from '../components/relays/session.tsx';
import { List } from '../components/results/list.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { Address } from '../components/values.tsx';
import { useQuery } from '../data/api.ts';
import { routeSource } from '../data/lists/route-sources.ts';
import { useList } from '../data/lists/use-list.ts';
import { hasDiagnostics, nowMs } from '../data/live.ts';

/** The number of applications on a page of sessions. Each of their services takes a request. */
const SESSIONS = 6;
/** Each refresh makes the node collect its metrics. It is timed, because backends also fail while no blocks arrive. */
const REFRESH_MS = 3_000;

/** This node's servicer and gateway, and the network's claims and sessions. */
export function Relays() {
  const source = routeSource(listApplications, {}, ({ apps }) => apps);
  const applications = useList('sessions', source, { perPage: SESSIONS });
  return (
    <>
      <Title>Relays</Title>
      {hasDiagnostics.value && <OwnRoles />}
      <section>
        <h2>Open claims of the network</h2>
        <Claims />
      </section>
      <section>
        <h2>Sessions</h2>
        <List list={applications} what="sessions">
          {(apps) => <Sessions apps={apps} />}
        </List>
      </section>
    </>
  );
}

function OwnRoles() {
  const roles = useQuery(getRelayStatus, undefined, Math.floor(nowMs.value / REFRESH_MS));
  return (
    <QueryResult query={roles} what="the servicer and the gateway">
      {({ servicer, gateway }) => (
        <>
          {gateway && <Gateway status={gateway} />}
          {servicer && <Servicer status={servicer} />}
          {!gateway && !servicer && <Empty>This node runs no servicer and no gateway.</Empty>}
        </>
      )}
    </QueryResult>
  );
}

function Sessions({ apps }: { apps: readonly StakedActor[] }) {
  if (apps.length === 0) return <Empty>No applications are staked.</Empty>;
  return (
    <div class="sessions">
      {apps.flatMap(({ address, chains }) =>
        chains.map((chain) => (
          <div key={`${address} ${chain}`} data-key={`${address} ${chain}`}>
            <Address value={address} />
            <Session application={address} chain={chain} />
          </div>
        )),
      )}
    </div>
  );
}
