import { type HealthReason, renderReason } from '#api/health-reason.ts';
import type {
  GatewayReadiness,
  RelayProblem,
  Role,
  RoleState,
  ServicerReadiness,
  UrlStatus,
} from '#api/routes/relays/relay-status.ts';
import { FULL_SCORE } from '#chain/state/relays/report-cards.ts';
import type { Earnings } from '../../earnings/earnings.ts';
import { getBackendAdvice } from './backend-advice.ts';

/** A fine is a problem for this long after the servicer has learned of it. */
const FINE_SHOWN_MS = 86_400_000;

/** The sections of the troubleshooting page. */
const SECTIONS = {
  process: 'a-servicer-or-gateway-is-not-running',
  node: 'a-servicer-or-gateway-has-no-node',
  backend: 'a-backend-is-down',
  url: 'a-url-gets-no-calls',
  key: 'a-servicer-gets-no-relays',
  output: 'someone-else-has-staked-your-key',
  balance: 'a-key-has-a-low-balance',
  fine: 'a-servicer-is-fined',
  card: 'a-report-card-reduces-the-pay',
  stake: 'an-application-is-running-out-of-stake',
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

/** By the state of a URL of `gateway local`. The advice for a known cause replaces them. */
const URL_FIXES: Readonly<Record<string, string>> = {
  down: 'check that the node is running and not overloaded',
  refused: "check the URL's key and the provider's quota",
  wrong_protocol: "check the URL's port and path",
  wrong_chain: "restart with URLs of one chain, or correct the service's chain_id",
  behind: 'check that the node syncs',
  ahead: 'check that it is on the same network as the others, and that those sync',
  failing: 'read the log: the URL passes its checks, but fails calls',
};

/** By the cause that a check has found. */
const URL_CAUSE_FIXES: Readonly<Record<string, string>> = {
  SYNCING: 'wait until the node has started and caught up; until then it gets calls only if no other URL is left',
  RETRY_AFTER: "wait for the time that the provider has asked for, or raise the plan's rate limit",
  OTHER_BLOCKS: 'restart with URLs of one chain; another coin, a fork or a second test network can have the same name',
};

/** A suggested fix, and the section that explains it. */
type Fix = readonly [todo: string, section: keyof typeof SECTIONS];

/** The fixes that do not depend on a state or a cause. */
const FIXES = {
  silent: ['read its log; it is restarting, overloaded or cannot start', 'process'],
  balance: ['send funds to this key, which pays the fees but does not receive the pay', 'balance'],
  fine: ['see `potoroo servicer earnings`, and keep the servicer running until its claims are proved', 'fine'],
  card: ['check that the backend is in sync and on the right chain; see `potoroo servicer report-cards`', 'card'],
  lowStake: ['raise its stake with `potoroo application edit`, or it will begin to unstake', 'stake'],
  servicerNode: ['check servicer.node_url, and that the node is running and in sync', 'node'],
  store: ['check that Valkey is running and has free memory', 'store'],
  noServices: ['add a backend to servicer.services', 'backend'],
  noBackend: ['add a backend for this staked service to servicer.services', 'backend'],
  gatewayNode: ['check gateway.node_url, and that the node is running', 'node'],
  noApplication: ['add an application to gateway.applications', 'service'],
} as const satisfies Record<string, Fix>;

function problem(reason: HealthReason, [todo, section]: Fix): RelayProblem {
  return { reason: renderReason(reason), todo, page: `docs/operate/troubleshooting.md#${SECTIONS[section]}` };
}

const reasonOf = (part: string, code: string, detail = ''): HealthReason => ({ part, code, detail });

const NO_SERVICES = problem(reasonOf('servicer', 'NO_SERVICES'), FIXES.noServices);
const NO_NODE = problem(reasonOf('gateway', 'NODE_UNREACHABLE'), FIXES.gatewayNode);
const NO_APPLICATION = problem(reasonOf('gateway', 'NO_APPLICATION'), FIXES.noApplication);

function notRunning(role: string): RelayProblem {
  const todo = `run \`potoroo ${role} start\`; if it exits again, the last line of its log gives the reason`;
  return problem(reasonOf(role, 'NOT_RUNNING'), [todo, 'process']);
}

function keyProblem(state: string, todo: string, address: string): RelayProblem {
  const section = state === 'foreign_output' ? 'output' : 'key';
  return problem(reasonOf('servicer', `KEY_${state.toUpperCase()}`, address), [todo, section]);
}

function applicationProblem(state: string, todo: string, detail = ''): RelayProblem {
  return problem(reasonOf('gateway', `APPLICATION_${state.toUpperCase()}`, detail), [todo, 'service']);
}

function serviceProblem(code: string, detail: string): RelayProblem {
  const todo = SERVICE_FIXES[code] ?? 'look the code up in docs/reference/errors.md';
  return problem(reasonOf('gateway', code, detail), [todo, 'service']);
}

function urlProblem(state: string, detail: string, todo: string): RelayProblem {
  return problem(reasonOf('gateway', `URL_${state.toUpperCase()}`, detail), [todo, 'url']);
}

/** The advice for a cause, in the form of the other fixes. */
function findBackendFix(cause: string): string | undefined {
  const advice = getBackendAdvice(cause);
  return advice && advice.charAt(0).toLowerCase() + advice.slice(1, -1);
}

/** One problem of each kind, for the reference. The fixes for a failing backend are in `BACKEND_ADVICE`. */
export function listRelayProblems(): RelayProblem[] {
  return [
    notRunning('ROLE'),
    problem(reasonOf('ROLE', 'NOT_RESPONDING'), FIXES.silent),
    problem(reasonOf('ROLE', 'LOW_BALANCE'), FIXES.balance),
    problem(reasonOf('servicer', 'NODE_…'), FIXES.servicerNode),
    problem(reasonOf('servicer', 'RELAY_STORE_…'), FIXES.store),
    problem(reasonOf('servicer', 'BACKEND_MISSING'), FIXES.noBackend),
    problem(reasonOf('servicer', 'FINED', 'ADDRESS'), FIXES.fine),
    problem(reasonOf('servicer', 'LOW_SCORE', 'ADDRESS'), FIXES.card),
    ...findLowStakeProblems(['ADDRESS']),
    NO_SERVICES,
    NO_NODE,
    NO_APPLICATION,
    ...Object.entries(KEY_FIXES).map(([state, todo]) => keyProblem(state, todo, 'ADDRESS')),
    ...Object.entries(APPLICATION_FIXES).map(([state, todo]) => applicationProblem(state, todo)),
    ...Object.keys(SERVICE_FIXES).map((code) => serviceProblem(code, 'service ID')),
    ...Object.entries(URL_FIXES).map(([state, todo]) => urlProblem(state, 'URL', todo)),
  ];
}

/** The problems of a role whose readiness is unknown. */
export function findProcessProblems(role: Role, state: RoleState): RelayProblem[] {
  if (state === 'starting') return [];
  return [state === 'stopped' ? notRunning(role) : problem(reasonOf(role, 'NOT_RESPONDING'), FIXES.silent)];
}

export function findServicerProblems({
  node,
  store,
  services,
  servicers,
  low_balance,
}: ServicerReadiness): RelayProblem[] {
  const problems: RelayProblem[] = [];
  if (!node.ready) {
    problems.push(
      problem(reasonOf('servicer', node.height < 0 ? 'NODE_UNREACHABLE' : 'NODE_BEHIND'), FIXES.servicerNode),
    );
  }
  if (!store.ready) problems.push(problem(reasonOf('servicer', store.cause), FIXES.store));
  if (Object.keys(services).length === 0) problems.push(NO_SERVICES);
  for (const [id, { backend }] of Object.entries(services)) {
    if (backend.state === 'missing')
      problems.push(problem(reasonOf('servicer', 'BACKEND_MISSING', `service ${id}`), FIXES.noBackend));
    problems.push(...findBackendProblems(`service ${id}`, backend));
  }
  for (const [address, { state }] of Object.entries(servicers)) {
    const todo = KEY_FIXES[state];
    if (todo !== undefined) problems.push(keyProblem(state, todo, address));
  }
  return [...problems, ...findBalanceProblems('servicer', low_balance)];
}

/** A recent fine, and each report card that reduces the pay. */
export function findPayProblems({ last_fine: fine, cards }: Earnings, nowMs: number): RelayProblem[] {
  const problems = cards
    .filter(({ pay_ppm }) => pay_ppm < FULL_SCORE)
    .map(({ servicer, service, score_ppm, pay_ppm }) => {
      const detail = `${servicer}, service ${service}, a score of ${score_ppm / 1e4} % leaves ${pay_ppm / 1e4} % of the pay`;
      return problem(reasonOf('servicer', 'LOW_SCORE', detail), FIXES.card);
    });
  if (fine === undefined || nowMs - fine.noticed_ms >= FINE_SHOWN_MS) return problems;
  const detail = `${fine.servicer}, no proof for the session at height ${fine.session_height}`;
  return [problem(reasonOf('servicer', 'FINED', detail), FIXES.fine), ...problems];
}

export function findLowStakeProblems(applications: readonly string[]): RelayProblem[] {
  return applications.map((address) => problem(reasonOf('gateway', 'APPLICATION_LOW_STAKE', address), FIXES.lowStake));
}

function findBackendProblems(name: string, { state, cause }: { state: string; cause: string }): RelayProblem[] {
  if (state !== 'down' && state !== 'failing') return [];
  const reason = reasonOf('servicer', `BACKEND_${state.toUpperCase()}`, `${name}, ${cause}`);
  return [problem(reason, [findBackendFix(cause) ?? "read the backend's log", 'backend'])];
}

export function findBalanceProblems(role: Role, addresses: readonly string[]): RelayProblem[] {
  return addresses.map((address) => problem(reasonOf(role, 'LOW_BALANCE', address), FIXES.balance));
}

export function needsAttention({ state }: UrlStatus): boolean {
  return Object.hasOwn(URL_FIXES, state);
}

export function findUrlProblems(urls: readonly UrlStatus[]): RelayProblem[] {
  return urls.filter(needsAttention).map((one) => {
    const cause = one.last_error ?? '';
    // Raising a relay's timeout would not help a check.
    const fix = URL_CAUSE_FIXES[cause] ?? (cause === 'HTTP_TIMEOUT' ? undefined : findBackendFix(cause));
    return urlProblem(one.state, `${one.url}, ${explainUrlState(one, urls)}`, fix ?? URL_FIXES[one.state]!);
  });
}

/** For example `ECONNREFUSED` or `1000 blocks behind`. */
export function explainUrlState(url: UrlStatus, all: readonly UrlStatus[]): string {
  const { state, chain, service_chain, height, last_error } = url;
  if (last_error === 'OTHER_BLOCKS') return 'its blocks differ from those of the other URLs';
  if (last_error === 'SYNCING') return 'the node says that it is syncing or starting';
  if (state === 'wrong_chain') {
    const effect = url.url.startsWith('ws') ? ', so its HTTP URL gets no calls either' : '';
    return `on chain ${chain}${service_chain === null ? '' : `, not ${service_chain}`}${effect}`;
  }
  const others = all.filter((one) => one !== url && one.state !== 'wrong_chain').flatMap((one) => one.height ?? []);
  const lead = height === null || others.length === 0 ? 0 : height - Math.max(...others);
  if (last_error === 'BEHIND' && lead < 0) return `${-lead} blocks behind`;
  return last_error === 'AHEAD' && lead > 0 ? `${lead} blocks ahead` : (last_error ?? state);
}

export function findGatewayProblems({ node, services, applications }: GatewayReadiness): RelayProblem[] {
  // Without a node, no service has a session.
  if (!node.ready) return [NO_NODE];
  const problems: RelayProblem[] = [];
  for (const [state, count] of Object.entries(applications)) {
    const todo = APPLICATION_FIXES[state];
    if (todo !== undefined) problems.push(applicationProblem(state, todo, `${count} of gateway.applications`));
  }
  if (Object.keys(applications).length === 0) problems.push(NO_APPLICATION);
  for (const [id, { cause, has_fallback }] of Object.entries(services)) {
    if (cause === '') continue;
    problems.push(serviceProblem(cause, `service ${id}${has_fallback ? ', which now uses its fallback URL' : ''}`));
  }
  return problems;
}
