import type {
  GatewayReadiness,
  RelayProblem,
  Role,
  RoleState,
  ServicerReadiness,
} from '../../../api/routes/relays/relay-status.ts';
import { getBackendAdvice } from './backend-advice.ts';

/** The sections of the troubleshooting page. */
const SECTIONS = {
  process: 'a-servicer-or-gateway-is-not-running',
  node: 'a-servicer-or-gateway-has-no-node',
  backend: 'a-backend-is-down',
  key: 'a-servicer-gets-no-relays',
  output: 'someone-else-has-staked-your-key',
  balance: 'a-key-has-a-low-balance',
  store: 'valkey-is-unavailable',
  service: 'a-gateway-cannot-serve-a-service',
} as const;

const KEY_FIXES: Readonly<Record<string, string>> = {
  unstaked: 'run `potoroo servicer stake`, or move the key out of keys/servicer',
  paused: 'run `potoroo servicer unpause`',
  unstaking: 'wait until the stake is returned, then stake again or move the key out of keys/servicer',
  foreign_output:
    'add its output address to output_addresses if it is yours; otherwise unstake the key, and stake a new one',
};

const APPLICATION_FIXES: Readonly<Record<string, string>> = {
  unstaked: 'run `potoroo application stake`; the log names the application',
  not_delegated: 'run `potoroo application delegate`; the log names the application',
  paused: 'unpause the application that the log names',
  unstaking: 'replace the application that the log names in gateway.applications',
};

const SERVICE_FIXES: Readonly<Record<string, string>> = {
  NO_APPLICATION: 'stake an application of gateway.applications for this service, and delegate to the gateway',
  NOT_DELEGATED: 'wait for the next session, in which the delegation takes effect',
  NO_USABLE_SERVICER: "check each servicer's last_failure in /v1/ready, and your servicer lists",
  SESSION_EMPTY: 'stake a servicer for this service, or set fallback_url',
};

function problem(reason: string, todo: string, section: keyof typeof SECTIONS): RelayProblem {
  return { reason, todo, page: `docs/operate/troubleshooting.md#${SECTIONS[section]}` };
}

/** The problems with one fix. Their reasons are patterns, which a report replaces. */
const KNOWN = {
  silent: problem('ROLE: NOT_RESPONDING', 'read its log; it is restarting, overloaded or cannot start', 'process'),
  balance: problem(
    'ROLE: LOW_BALANCE',
    'send funds to this key, which pays the fees but does not receive the pay',
    'balance',
  ),
  servicerNode: problem(
    'servicer: NODE_…',
    'check servicer.node_url, and that the node is running and in sync',
    'node',
  ),
  store: problem('servicer: RELAY_STORE_…', 'check that Valkey is running and has free memory', 'store'),
  noServices: problem('servicer: NO_SERVICES', 'add a backend to servicer.services', 'backend'),
  noBackend: problem(
    'servicer: BACKEND_MISSING',
    'add a backend for this staked service to servicer.services',
    'backend',
  ),
  gatewayNode: problem('gateway: NODE_UNREACHABLE', 'check gateway.node_url, and that the node is running', 'node'),
  noApplication: problem('gateway: NO_APPLICATION', 'add an application to gateway.applications', 'service'),
} as const;

function notRunning(role: string): RelayProblem {
  const todo = `run \`potoroo ${role} start\`; if it exits again, the last line of its log gives the reason`;
  return problem(`${role}: NOT_RUNNING`, todo, 'process');
}

function keyProblem(state: string, todo: string, address: string): RelayProblem {
  return problem(
    `servicer: KEY_${state.toUpperCase()}: ${address}`,
    todo,
    state === 'foreign_output' ? 'output' : 'key',
  );
}

/** One problem of each kind, for the reference. The fixes for a failing backend are in `BACKEND_ADVICE`. */
export function listRelayProblems(): RelayProblem[] {
  return [
    notRunning('ROLE'),
    ...Object.values(KNOWN),
    ...Object.entries(KEY_FIXES).map(([state, todo]) => keyProblem(state, todo, 'ADDRESS')),
    ...Object.entries(APPLICATION_FIXES).map(([state, todo]) =>
      problem(`gateway: APPLICATION_${state.toUpperCase()}`, todo, 'service'),
    ),
    ...Object.entries(SERVICE_FIXES).map(([cause, todo]) => problem(`gateway: ${cause}: service ID`, todo, 'service')),
  ];
}

/** The problems of a role whose readiness is unknown. */
export function findProcessProblems(role: Role, state: RoleState): RelayProblem[] {
  if (state === 'starting') return [];
  return [state === 'stopped' ? notRunning(role) : { ...KNOWN.silent, reason: `${role}: NOT_RESPONDING` }];
}

export function findServicerProblems({
  node,
  store,
  services,
  servicers,
  low_balance = [],
}: ServicerReadiness): RelayProblem[] {
  const problems: RelayProblem[] = [];
  if (!node.ready) {
    problems.push({
      ...KNOWN.servicerNode,
      reason: `servicer: ${node.height < 0 ? 'NODE_UNREACHABLE' : 'NODE_BEHIND'}`,
    });
  }
  if (!store.ready) problems.push({ ...KNOWN.store, reason: `servicer: ${store.cause}` });
  if (Object.keys(services).length === 0) problems.push(KNOWN.noServices);
  for (const [id, { backend }] of Object.entries(services)) {
    const { state, cause } = backend;
    if (state === 'missing') {
      problems.push({ ...KNOWN.noBackend, reason: `servicer: BACKEND_MISSING: service ${id}` });
    } else if (state === 'down' || state === 'failing') {
      const reason = `servicer: BACKEND_${state.toUpperCase()}: service ${id}, ${cause}`;
      const advice = getBackendAdvice(cause) ?? "Read the backend's log.";
      problems.push(problem(reason, advice.charAt(0).toLowerCase() + advice.slice(1, -1), 'backend'));
    }
  }
  for (const [address, { state }] of Object.entries(servicers)) {
    const todo = KEY_FIXES[state];
    if (todo !== undefined) problems.push(keyProblem(state, todo, address));
  }
  return [...problems, ...findBalanceProblems('servicer', low_balance)];
}

export function findBalanceProblems(role: Role, addresses: readonly string[]): RelayProblem[] {
  return addresses.map((address) => ({ ...KNOWN.balance, reason: `${role}: LOW_BALANCE: ${address}` }));
}

export function findGatewayProblems({ node, services, applications }: GatewayReadiness): RelayProblem[] {
  // Without a node, no service has a session.
  if (!node.ready) return [KNOWN.gatewayNode];
  const problems: RelayProblem[] = [];
  for (const [state, count] of Object.entries(applications)) {
    const todo = APPLICATION_FIXES[state];
    const reason = `gateway: APPLICATION_${state.toUpperCase()}: ${count} of gateway.applications`;
    if (todo !== undefined) problems.push(problem(reason, todo, 'service'));
  }
  if (Object.keys(applications).length === 0) problems.push(KNOWN.noApplication);
  for (const [id, { cause, has_fallback }] of Object.entries(services)) {
    if (cause === '') continue;
    const reason = `gateway: ${cause}: service ${id}${has_fallback ? ', which now uses its fallback URL' : ''}`;
    problems.push(problem(reason, SERVICE_FIXES[cause] ?? 'look the code up in docs/reference/errors.md', 'service'));
  }
  return problems;
}
