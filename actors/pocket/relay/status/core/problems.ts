import type {
  GatewayReadiness,
  RelayProblem,
  Role,
  RoleState,
  ServicerReadiness,
} from '../../../api/routes/relay-status.ts';
import { getBackendAdvice } from './backend-advice.ts';

/** The sections of the troubleshooting page. */
export const SECTIONS = {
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
  unstaked: 'run `potoroo servicer stake`, or remove the key from keys/servicer',
  paused: 'run `potoroo servicer unpause`',
  unstaking: 'wait until the stake is returned, then stake again or remove the key',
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

/** The problems of a role whose readiness is unknown. */
export function findProcessProblems(role: Role, state: RoleState): RelayProblem[] {
  if (state === 'starting') return [];
  if (state === 'stopped') {
    const todo = `run \`potoroo ${role} start\`; if it exits again, the last line of its log gives the reason`;
    return [problem(`${role}: NOT_RUNNING`, todo, 'process')];
  }
  return [problem(`${role}: NOT_RESPONDING`, 'read its log; it is restarting, overloaded or cannot start', 'process')];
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
    const todo = 'check servicer.node_url, and that the node is running and in sync';
    problems.push(problem(`servicer: ${node.height < 0 ? 'NODE_UNREACHABLE' : 'NODE_BEHIND'}`, todo, 'node'));
  }
  if (!store.ready) {
    problems.push(problem(`servicer: ${store.cause}`, 'check that Valkey is running and has free memory', 'store'));
  }
  if (Object.keys(services).length === 0) {
    problems.push(problem('servicer: NO_SERVICES', 'add a backend to servicer.services', 'backend'));
  }
  for (const [id, { backend }] of Object.entries(services)) {
    const { state, cause } = backend;
    if (state === 'missing') {
      const todo = 'add a backend for this staked service to servicer.services';
      problems.push(problem(`servicer: BACKEND_MISSING: service ${id}`, todo, 'backend'));
    } else if (state === 'down' || state === 'failing') {
      const reason = `servicer: BACKEND_${state.toUpperCase()}: service ${id}, ${cause}`;
      const advice = getBackendAdvice(cause) ?? "Read the backend's log.";
      problems.push(problem(reason, advice.charAt(0).toLowerCase() + advice.slice(1, -1), 'backend'));
    }
  }
  for (const [address, { state }] of Object.entries(servicers)) {
    const todo = KEY_FIXES[state];
    const section = state === 'foreign_output' ? 'output' : 'key';
    if (todo !== undefined) problems.push(problem(`servicer: KEY_${state.toUpperCase()}: ${address}`, todo, section));
  }
  return [...problems, ...findBalanceProblems('servicer', low_balance)];
}

export function findBalanceProblems(role: Role, addresses: readonly string[]): RelayProblem[] {
  const todo = 'send funds to this key, which pays the fees but does not receive the pay';
  return addresses.map((address) => problem(`${role}: LOW_BALANCE: ${address}`, todo, 'balance'));
}

export function findGatewayProblems({ node, services, applications }: GatewayReadiness): RelayProblem[] {
  // Without a node, no service has a session.
  if (!node.ready) {
    return [problem('gateway: NODE_UNREACHABLE', 'check gateway.node_url, and that the node is running', 'node')];
  }
  const problems: RelayProblem[] = [];
  for (const [state, count] of Object.entries(applications)) {
    const todo = APPLICATION_FIXES[state];
    const reason = `gateway: APPLICATION_${state.toUpperCase()}: ${count} of gateway.applications`;
    if (todo !== undefined) problems.push(problem(reason, todo, 'service'));
  }
  if (Object.keys(applications).length === 0) {
    problems.push(problem('gateway: NO_APPLICATION', 'add an application to gateway.applications', 'service'));
  }
  for (const [id, { cause, has_fallback }] of Object.entries(services)) {
    if (cause === '') continue;
    const reason = `gateway: ${cause}: service ${id}${has_fallback ? ', which now uses its fallback URL' : ''}`;
    problems.push(problem(reason, SERVICE_FIXES[cause] ?? 'look the code up in docs/reference/errors.md', 'service'));
  }
  return problems;
}
