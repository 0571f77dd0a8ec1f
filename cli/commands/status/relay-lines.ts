import type {
  FishermanStatus,
  GatewayStatus,
  RelayStatus,
  RoleState,
  ServicerStatus,
} from '#api/routes/relays/relay-status.ts';
import { tokenName } from '#api/text/amounts.ts';
import { formatUrls } from './url-lines.ts';

const STATE_TEXTS: Readonly<Record<RoleState, string>> = {
  stopped: 'stopped',
  starting: 'starting',
  silent: 'running, but its port does not respond',
  not_ready: 'not ready',
  ready: 'ready',
};

/** One line for each role of a home, followed by one for each of its services. */
export function formatRelayRoles({ servicer, gateway, fisherman }: RelayStatus, nowMs: number): string[] {
  return [
    ...(servicer ? servicerLines(servicer, gateway?.urls !== undefined) : []),
    ...(gateway ? gatewayLines(gateway) : []),
    ...formatUrls(gateway?.urls ?? [], nowMs),
    ...(fisherman ? [fishermanLine(fisherman)] : []),
  ];
}

/** @param hasUrls true if the gateway's lines show each backend */
function servicerLines(servicer: ServicerStatus, hasUrls: boolean): string[] {
  const { readiness, earnings } = servicer;
  const lines = [`servicer ${roleText(servicer)}`];
  if (readiness !== null) lines.push(`  keys   ${countStates(readiness.servicers)}`);
  for (const [id, { backend }] of Object.entries(readiness?.services ?? {})) {
    if (hasUrls && id.includes('/')) continue;
    // Relays are counted for a whole service, and not for the backend of one key.
    const traffic = id.includes('/') ? '' : trafficText(servicer, id, 'relays');
    lines.push(`  ${id}   backend ${backend.state}${traffic}`);
  }
  if (earnings !== null) {
    const { paid, relays, lost } = earnings.settled;
    lines.push(`  earned ${paid} u${tokenName()}; relays paid: ${relays - lost}, lost: ${lost}`);
  }
  if (earnings?.result) {
    const { net, from_day, fees, fines } = earnings.result;
    lines.push(`  net    ${net} u${tokenName()} since ${from_day}; fees: ${fees}, fines: ${fines}`);
  }
  return lines;
}

function gatewayLines(gateway: GatewayStatus): string[] {
  const services = Object.entries(gateway.readiness?.services ?? {}).map(
    ([id, { servicers }]) => `  ${id}   servicers: ${countStates(servicers)}${trafficText(gateway, id, 'requests')}`,
  );
  // The metrics have no service for a request that no servicer has answered.
  const unanswered = gateway.traffic?.services['']?.failed ?? 0;
  return [
    `gateway  ${roleText(gateway)}`,
    ...services,
    ...(unanswered > 0 ? [`  requests without an answer: ${unanswered}`] : []),
  ];
}

function fishermanLine({ state, pid, samples }: FishermanStatus): string {
  if (state !== 'ready') return `fisherman ${STATE_TEXTS[state] ?? state}`;
  const counts = Object.entries(samples).map(([result, count]) => `${count} ${result}`);
  return `fisherman running${pid === null ? '' : `; process ${pid}`}; samples: ${counts.join(', ') || 'none'}`;
}

function roleText({ state, pid, readiness }: ServicerStatus | GatewayStatus): string {
  const height = readiness?.node.height ?? -1;
  return (
    (STATE_TEXTS[state] ?? state) +
    (height < 0 ? '' : ` at height ${height}`) +
    (pid === null ? '' : `; process ${pid}`)
  );
}

function trafficText({ traffic }: ServicerStatus | GatewayStatus, service: string, what: string): string {
  const { total = 0, failed = 0 } = traffic?.services[service] ?? {};
  return traffic === null ? '' : `; ${what}: ${total}, failed: ${failed}`;
}

/** For example `2 healthy, 1 failing`. */
function countStates(members: Readonly<Record<string, { readonly state: string }>>): string {
  const counts = new Map<string, number>();
  for (const { state } of Object.values(members)) counts.set(state, (counts.get(state) ?? 0) + 1);
  return [...counts].map(([state, count]) => `${count} ${state}`).join(', ') || 'none';
}
