import {
  FROZEN,
  GENESIS_CHANGED,
  getAdvice,
  listProblems,
  NOT_RUNNING,
  type Problem,
} from '#actors/pocket/rpc/core/health/advice.ts';
import { listCauses } from '#actors/pocket/rpc/core/health/validator-status.ts';
import { describeStandbys } from '#actors/pocket/signer/protocol.ts';
import { parseReason } from '#api/health-reason.ts';
import type { StateSize } from '#api/routes/fields.ts';
import type { SignerRole, StandbyStatus, ValidatorUptime } from '#api/routes/node.ts';
import type { RelayStatus } from '#api/routes/relays/relay-status.ts';
import { tokenName } from '#api/text/amounts.ts';
import { known } from '#local-network/node-observer.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { describeTakeover, type TakeoverCost } from '../../client/takeover.ts';
import { formatUptime } from '../../client/text/uptime.ts';
import { formatMegabytes } from '../actor/format-status.ts';
import type { ActorSummary, NodeProbe } from './probe.ts';
import { formatRelayRoles } from './relay-lines.ts';
import { inTermsOfUrls } from './url-lines.ts';

/** Exit codes of `status`, for scripts. */
const EXIT_HEALTHY = 0;
const EXIT_PROBLEM = 1;
const EXIT_NOT_READY = 3;

type NodeState =
  | 'no_node'
  | 'stopped'
  | 'starting'
  | 'silent'
  | 'syncing'
  | 'standing_still'
  | 'signing_nothing'
  | 'voting'
  | 'following';

/** A node with a reason that has one of these codes, or one of these parts, commits no blocks. */
const STALLED_CODES = [
  'NO_BLOCK_FOR',
  'SYNC_BLOCKS_PRUNED',
  'NO_PEERS_FOR',
  'NO_QUORUM',
  'TRANSACTIONS_WAITING',
  'VALIDATORS_SILENT',
];
const STALLED_PARTS = ['database', 'persistence'];

/** The status of a home. `--json` prints it, so the field names are stable. */
export interface StatusReport extends RelayStatus {
  readonly state: NodeState;
  readonly exit: number;
  readonly height: number | null;
  readonly block_age_s: number | null;
  /** Present only before the genesis time. */
  readonly launch?: { readonly time: string; readonly in_s: number };
  /** The first stored block; 0 if the node has all. */
  readonly blocks_from: number | null;
  readonly pruned: boolean | null;
  /** True if the blocks below `blocks_from` were never fetched. */
  readonly from_snapshot: boolean | null;
  readonly sync_target: number | null;
  readonly sync_eta_s: number | null;
  readonly peers: number | null;
  /** Absent until the node's validator has had a block to sign. */
  readonly validator_uptime?: ValidatorUptime;
  /** Present if a remote signer allows several nodes. */
  readonly signer_role?: SignerRole;
  /** Null before protocol version 4. */
  readonly state_size: StateSize | null;
  /** Absent before protocol version 5. */
  readonly takeover?: TakeoverCost;
  /** The hosts of `database.read_url`. */
  readonly standbys: readonly StandbyStatus[];
  readonly pid: number | null;
  /** The host name of the process, if it runs in another container or on another machine. */
  readonly host: string | null;
  readonly uptime_s: number | null;
  readonly memory_bytes: number | null;
  readonly restarts: number;
  /** Present if the supervisor did not answer, so that `restarts` is 0 for lack of data. */
  readonly restarts_unknown?: true;
  readonly last_death: { readonly actor: string; readonly code: string; readonly ago_s: number } | null;
  /** The problems of the node and of the relay roles. */
  readonly problems: readonly Problem[];
  /** Risks in the configuration of the network. They do not affect the exit code. */
  readonly warnings?: readonly string[];
}

const GATEWAY_NOT_RUNNING = { ...NOT_RUNNING, todo: 'run `potoroo gateway local`, with the --dir that it had' };

const NO_ROLES: RelayStatus = { servicer: null, gateway: null, fisherman: null };

export function buildStatusReport(view: NodeProbe, nowMs: number, relays = NO_ROLES): StatusReport {
  const { health, sync, actors } = view;
  const roles = Object.values(relays).filter((role) => role !== null);
  const state = !view.hasNode && roles.length > 0 ? 'no_node' : stateOf(view);
  const isNodeStarting = state === 'starting' || state === 'syncing';
  // The roles of a home cannot be ready before its node is.
  const roleProblems = isNodeStarting ? [] : roles.flatMap((role) => role.problems);
  const problems = [...problemsOf(view, state), ...roleProblems];
  // A role that is not ready and has no problem is waiting for its first checks.
  const isStarting = isNodeStarting || roles.some((role) => role.state !== 'ready');
  const sinceBlockMs = health?.block_time ? nowMs - Date.parse(health.block_time) : null;
  return {
    state,
    exit: problems.length > 0 ? EXIT_PROBLEM : isStarting ? EXIT_NOT_READY : EXIT_HEALTHY,
    height: known(health?.height),
    // The clock of a proposer may be ahead of ours.
    block_age_s: sinceBlockMs === null ? null : Math.max(0, Math.round(sinceBlockMs / 1_000)),
    ...launchOf(view, nowMs),
    blocks_from: view.retention?.blocks_from ?? null,
    pruned: view.retention?.pruned ?? null,
    from_snapshot: view.retention ? view.retention.from_snapshot === true : null,
    sync_target: state === 'syncing' ? (sync?.target ?? null) : null,
    sync_eta_s: state === 'syncing' ? (sync?.eta_s ?? null) : null,
    peers: known(health?.peers),
    ...(health?.validator_uptime && { validator_uptime: health.validator_uptime }),
    ...(health?.signer_role && { signer_role: health.signer_role }),
    state_size: health?.state_size ?? null,
    ...(view.takeover && { takeover: view.takeover }),
    standbys: health?.standbys ?? [],
    pid: view.pid,
    host: view.host,
    uptime_s: view.startedMs === null ? null : Math.round((nowMs - view.startedMs) / 1_000),
    memory_bytes: view.rssBytes,
    restarts: actors.reduce((sum, { restarts }) => sum + restarts, 0),
    ...(view.pid !== null && actors.length === 0 && { restarts_unknown: true }),
    last_death: lastDeath(actors, nowMs),
    ...relays,
    problems,
    ...(view.health?.warnings && { warnings: view.health.warnings }),
  };
}

/** Block 0 has the genesis time. */
function launchOf({ health }: NodeProbe, nowMs: number): Pick<StatusReport, 'launch'> {
  if (health?.height !== 0 || !health.block_time) return {};
  const leftMs = Date.parse(health.block_time) - nowMs;
  return leftMs > 0 ? { launch: { time: health.block_time, in_s: Math.ceil(leftMs / 1_000) } } : {};
}

function stateOf({ pid, startedMs, health, isLocalGateway, isSupervisorSilent }: NodeProbe): NodeState {
  if (pid === null) return 'stopped';
  if (startedMs === null) return 'starting';
  if (isLocalGateway && !isSupervisorSilent) return 'no_node';
  if (health === null) return 'silent';
  const reasons = health.reasons.map(parseReason);
  if (reasons.some(({ part, code }) => STALLED_PARTS.includes(part) || STALLED_CODES.includes(code)))
    return 'standing_still';
  if (reasons.some(({ code }) => code === 'SYNCING')) return 'syncing';
  if (reasons.some(({ part, code }) => part === 'signer' || code === 'CONSENSUS_STARTING')) return 'signing_nothing';
  return health.sync_state === 'synced' ? 'following' : 'voting';
}

function problemsOf(view: NodeProbe, state: NodeState): Problem[] {
  const { health, silence, isSupervisorSilent, launchProblem } = view;
  if (launchProblem) return [{ reason: `it does not run: ${launchProblem}`, ...GENESIS_CHANGED }];
  if (state === 'stopped' && view.isLocalGateway) return [{ reason: 'it does not run', ...GATEWAY_NOT_RUNNING }];
  if (state === 'stopped') return [{ reason: 'it does not run', ...NOT_RUNNING }];
  // The supervisor has a thread of its own, so no busy actor keeps it from answering.
  if (state === 'silent' && isSupervisorSilent)
    return [{ reason: 'the process is frozen: neither its HTTP API nor its supervisor responds', ...FROZEN }];
  if (state === 'silent') return [{ reason: `rpc: ${silence}`, ...getAdvice(parseReason(`rpc: ${silence}`)) }];
  return listProblems(health?.reasons ?? []);
}

function lastDeath(actors: readonly ActorSummary[], nowMs: number): StatusReport['last_death'] {
  const deaths = actors.flatMap(({ name, lastDeath: death }) => (death ? [{ actor: name, ...death }] : []));
  const latest = deaths.sort((a, b) => b.at_ms - a.at_ms)[0];
  if (latest === undefined) return null;
  return { actor: latest.actor, code: latest.code, ago_s: Math.round((nowMs - latest.at_ms) / 1_000) };
}

const STATE_TEXTS: Readonly<Record<NodeState, string>> = {
  no_node: 'this home has no node',
  stopped: 'stopped',
  starting: 'starting',
  silent: 'running, but the HTTP API does not respond',
  syncing: 'syncing',
  standing_still: 'stalled',
  signing_nothing: 'following the chain, but not signing',
  voting: 'voting',
  following: 'following the chain',
};

/** The text output: four lines for a node, those of its relay roles, and two for each further problem. */
export function formatStatusReport(report: StatusReport): string[] {
  const { state } = report;
  const problems = inTermsOfUrls(report.problems, report);
  const lines = [`state    ${stateText(report)}`];
  if (report.signer_role) lines.push(`role     ${roleText(report.signer_role)}`);
  if (state !== 'stopped' && state !== 'no_node') lines.push(`peers    ${report.peers ?? 'unknown'}`);
  if (report.pid !== null) lines.push(`process  ${processText(report)}`);
  if (report.validator_uptime) lines.push(uptimeLine(report.validator_uptime));
  if (report.blocks_from) {
    const cause =
      report.pruned && !report.from_snapshot ? 'earlier ones are pruned' : 'the node started from a snapshot';
    lines.push(`history  blocks from ${report.blocks_from} on; ${cause}`);
  }
  if (report.state_size) lines.push(stateSizeLine(report.state_size));
  lines.push(...describeTakeover(report.takeover ?? null).map((line) => `stake    ${line}`));
  lines.push(...report.standbys.map(standbyLine), ...formatRelayRoles(report, Date.now()));
  for (const warning of report.warnings ?? []) lines.push(`warning  ${warning}`);
  if (problems.length === 0) lines.push('problem  none');
  for (const { reason, todo, page } of problems) lines.push(`problem  ${reason}`, `to do    ${todo} (${page})`);
  return lines;
}

function stateText(report: StatusReport): string {
  const { state, height, launch } = report;
  if (launch)
    return `waiting for the launch at ${launch.time.replace('.000', '')}, in ${formatDuration(launch.in_s * 1_000)}`;
  const at = height === null ? '' : ` at height ${height}${targetText(report)}`;
  if (state === 'no_node' && report.pid !== null) return 'running, without a chain';
  return `${STATE_TEXTS[state]}${at}${agoText(report.block_age_s)}`;
}

function uptimeLine(uptime: ValidatorUptime): string {
  const { blocks, missed } = uptime;
  const period = blocks === 1 ? 'block' : `${blocks} blocks`;
  const misses = missed === 0 ? '' : `; missed ${missed}: ${listCauses(uptime)}`;
  return `uptime   ${formatUptime((blocks - missed) / blocks)} of the last ${period}${misses}`;
}

function roleText(role: SignerRole): string {
  if (role.state === 'active') return `active; standbys: ${describeStandbys(role)}`;
  return `standby, ${role.state === 'ready' ? 'ready' : 'not ready'} to take over`;
}

function stateSizeLine({ bytes, max_bytes, byte_price }: StateSize): string {
  const share = `${Math.floor((100 * bytes) / max_bytes)} % of max_state_bytes`;
  return `size     ${formatMegabytes(bytes)} of state, ${share}; growth ${byte_price === '0' ? 'is free' : `costs ${byte_price} u${tokenName()} per byte`}`;
}

function standbyLine({ address, state, lag_blocks, lag_seconds, error }: StandbyStatus): string {
  const since = lag_seconds === 0 ? '' : ` for ${formatDuration(lag_seconds * 1_000)}`;
  const behind = lag_blocks ? `, ${lag_blocks} ${lag_blocks === 1 ? 'block' : 'blocks'} behind` : '';
  return `standby  ${address}: ${state}${since}${error && ` (${error})`}${behind}`;
}

/** A node this close to the target catches up before a rate can be measured. */
const NEARLY_BLOCKS = 5;

function targetText({ state, height, sync_target, sync_eta_s }: StatusReport): string {
  if (state !== 'syncing' || sync_target === null) return '';
  if (sync_eta_s !== null) return ` of ${sync_target}, ${formatDuration(sync_eta_s * 1_000)} to go`;
  return sync_target - (height ?? 0) > NEARLY_BLOCKS ? ` of ${sync_target}, no progress` : ` of ${sync_target}`;
}

function agoText(ageSeconds: number | null): string {
  return ageSeconds === null
    ? ''
    : `; the last block is ${ageSeconds === 0 ? 'less than 1 s' : formatDuration(ageSeconds * 1_000)} old`;
}

function processText({
  pid,
  host,
  uptime_s,
  memory_bytes,
  restarts,
  restarts_unknown,
  last_death,
}: StatusReport): string {
  const up = uptime_s === null ? '' : `, up for ${formatDuration(uptime_s * 1_000)}`;
  const memory = memory_bytes === null ? '' : `, ${formatMegabytes(memory_bytes)}`;
  const last =
    last_death === null
      ? ''
      : `, the last ${formatDuration(last_death.ago_s * 1_000)} ago: ${last_death.actor} (${last_death.code})`;
  const where = host === null ? '' : ` in another container or on another machine (${host})`;
  if (restarts_unknown) return `${pid}${where}${up}${memory}`;
  return `${pid}${where}${up}${memory}; ${restarts === 0 ? 'no' : restarts} actor ${restarts === 1 ? 'restart' : 'restarts'}${last}`;
}
