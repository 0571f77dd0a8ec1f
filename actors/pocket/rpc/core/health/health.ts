import type { SyncStatus, Uptime } from '#actors/pocket/consensus/protocol.ts';
import type { Role } from '#actors/pocket/signer/protocol.ts';
import type { DeliveryStatus, PendingCause } from '#actors/pocket/utility/protocol.ts';
import type { HealthCause, HealthReason } from '#api/health-reason.ts';
import type { Health, SignerRole, StandbyStatus } from '#api/routes/node.ts';
import { describeUnsupported } from '#chain/activation/halt.ts';
import { hashParams } from '#chain/governance/params-hash.ts';
import { findUnsupported, type Params, protocolVersion } from '#chain/governance/protocol-state.ts';
import type { ActorHealth } from '#runtime/supervision/main-protocol.ts';
import type { Serializable } from '../json.ts';
import { renderStateSize } from '../state-size.ts';
import { type OwnValidator, uptimeProblem, validatorProblem } from './validator-status.ts';

/** Actors that the node needs to follow the chain and to serve queries. */
const NEEDED: ReadonlySet<string> = new Set(['database', 'signer', 'persistence', 'p2p', 'utility', 'consensus']);

/** This actor. It is evidently running, whatever the supervisor last reported. */
const SELF = 'rpc';

/** A standby that is unusable for less than this is no reason for concern: the primary answers meanwhile. */
const STANDBY_GRACE_S = 10;

/** Every halt of the chain causes these. They do not keep a node from answering queries. */
const HALT_CODES: ReadonlySet<string> = new Set(['NO_BLOCK_FOR', 'NO_PEERS_FOR']);

/** The response of a probe, or its error. */
export type ProbeResult<T> = { readonly answer: T } | { readonly code: string; readonly detail?: string };

/** The response of `/v1/health` before its reasons are rendered. */
export type NodeHealth = Omit<Serializable<Health>, 'reasons' | 'network_id' | 'address_prefix' | 'signer_role'> & {
  readonly signer_role?: SignerRole;
  readonly reasons: readonly HealthReason[];
};

export interface LatestBlock {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
}

interface ConsensusReport {
  readonly syncing: boolean;
  readonly quorum: boolean;
  readonly sync: { readonly state: SyncStatus['state'] | 'unknown' };
  readonly signer: HealthCause | null;
  readonly role?: Role | null;
  readonly stalledSeconds: number;
  readonly aloneSeconds: number;
  readonly clockErrorMs?: number;
  readonly missingBlock?: string;
  readonly halt?: HealthCause | null;
  readonly uptime?: Uptime | null;
}

/** Each key is also the part of a reason. */
interface ActorProbes {
  readonly database: ProbeResult<LatestBlock>;
  readonly consensus: ProbeResult<ConsensusReport>;
  readonly p2p: ProbeResult<{
    readonly peers: readonly { readonly connected: boolean }[];
    readonly problems?: readonly HealthCause[];
  }>;
  readonly persistence: { readonly fault: HealthCause | null };
  readonly supervisor: ProbeResult<{ readonly actors: readonly ActorHealth[] }>;
}

export interface ProbeResults extends ActorProbes {
  /** The node's own validator; null if it is not staked, or not known yet. */
  readonly validator: OwnValidator | null;
  /** The parameters at the tip; null until persistence has responded. */
  readonly params: Params | null;
  readonly stateBytes?: number | undefined;
  readonly skipUpgrades?: readonly number[] | undefined;
  readonly standbys: readonly StandbyStatus[];
  /** Null until utility has responded. */
  readonly delivery: DeliveryStatus | null;
}

/** Assumed while consensus does not respond. The node may be behind, so it does not claim to be in sync. */
const SILENT = {
  syncing: true,
  quorum: true,
  sync: { state: 'unknown' },
  signer: null,
  role: null,
  stalledSeconds: 0,
  aloneSeconds: 0,
  clockErrorMs: 0,
  missingBlock: '',
  halt: null,
  uptime: null,
} as const;

const PENDING_CAUSES: Readonly<Record<PendingCause, string>> = {
  unfunded: 'their senders no longer have the funds',
  no_blocks: 'no blocks arrive',
  blocks_full: 'blocks are full',
  not_proposed: 'blocks have room, but no validator proposes them',
};

/** Computes node health from the probes and the supervisor's status. */
export function computeHealth(results: ProbeResults): NodeHealth {
  const { validator, params, stateBytes, skipUpgrades, standbys, delivery, ...probes } = results;
  const consensus = answered(probes.consensus) ?? SILENT;
  const { syncing, uptime } = consensus;
  const outages = [...findActorFaults(probes), ...findStalls(consensus)];
  const hasStorage = !outages.some(({ part }) => part === 'database' || part === 'persistence');
  // Any client can cause these, so they never make the node unready.
  const undelivered = delivery === null ? [] : describeDelivery(delivery, syncing, hasStorage);
  const reasons = [...keepFirstOfEachPart([...outages, ...findOtherProblems(results, consensus)]), ...undelivered];
  const works = !outages.some(({ part }) => NEEDED.has(part));
  const latest = answered(probes.database);
  return {
    live: true,
    ready: !syncing && works,
    degraded: reasons.length > 0,
    reasons:
      syncing && consensus !== SILENT ? [...reasons, { part: 'consensus', code: 'SYNCING', detail: '' }] : reasons,
    height: latest?.height ?? -1n,
    block_time: latest ? new Date(Number(latest.timestamp_ms)).toISOString() : '',
    peers: answered(probes.p2p)?.peers.filter((peer) => peer.connected).length ?? -1,
    syncing,
    sync_state: consensus.sync.state,
    ...(params && { protocol_version: protocolVersion(params), params_hash: hashParams(params) }),
    ...(consensus.role && { signer_role: { state: consensus.role.state, nodes: consensus.role.nodes } }),
    ...renderStateSize(params, stateBytes),
    ...(standbys.length > 0 && { standbys: [...standbys] }),
    ...(uptime && { validator_uptime: { blocks: uptime.blocks, missed: uptime.missed, causes: uptime.causes } }),
  };
}

/** The first reason of a part is the most actionable. */
function keepFirstOfEachPart(reasons: readonly HealthReason[]): HealthReason[] {
  return reasons.filter(({ part }, index) => reasons.findIndex((one) => one.part === part) === index);
}

function reasonOf(part: string, cause: HealthCause | null | undefined | false): HealthReason[] {
  return cause ? [{ part, ...cause }] : [];
}

function findActorFaults(probes: ActorProbes): HealthReason[] {
  const down = (answered(probes.supervisor)?.actors ?? []).filter(
    ({ phase, name }) => phase !== 'running' && name !== SELF,
  );
  return [
    // The supervisor knows why an actor is down, which is more useful than the probe's error.
    ...down.map((actor) => ({ part: actor.name, ...causeOf(actor) })),
    ...Object.entries(probes).flatMap(([part, probe]) =>
      reasonOf(part, 'code' in probe && { code: probe.code, detail: probe.detail ?? '' }),
    ),
    ...reasonOf('persistence', probes.persistence.fault),
  ];
}

function findStalls({
  syncing,
  sync,
  stalledSeconds,
  aloneSeconds,
  missingBlock = '',
}: ConsensusReport): HealthReason[] {
  // Syncing is already reported as its own reason.
  const isStalled = stalledSeconds > 0 && !(syncing && sync.state === 'sync_mode');
  return [
    ...reasonOf('p2p', aloneSeconds > 0 && { code: 'NO_PEERS_FOR', detail: `${aloneSeconds} s` }),
    ...reasonOf('consensus', missingBlock !== '' && { code: 'SYNC_BLOCKS_PRUNED', detail: missingBlock }),
    ...reasonOf('consensus', isStalled && { code: 'NO_BLOCK_FOR', detail: `${stalledSeconds} s` }),
  ];
}

/** The problems with which a node stays ready. */
function findOtherProblems(results: ProbeResults, consensus: ConsensusReport): HealthReason[] {
  const { validator, params, skipUpgrades, standbys, p2p } = results;
  const { syncing, clockErrorMs = 0, uptime } = consensus;
  const unsupported = params && findUnsupported(params, skipUpgrades);
  const unusable = standbys.filter(({ state, lag_seconds }) => state === 'diverged' || lag_seconds >= STANDBY_GRACE_S);
  return [
    // The node still follows the chain, and votes as long as one of its sentries works.
    ...reasonOf('route', joinCauses(answered(p2p)?.problems ?? [])),
    // The node serves requests and accepts transactions, but decides nothing until a quorum is back.
    ...reasonOf('validators', !consensus.quorum && { code: 'NO_QUORUM', detail: '' }),
    ...reasonOf('halt', consensus.halt),
    // The node follows the chain, but a validator that does not sign earns nothing and misses blocks.
    ...reasonOf('signer', consensus.signer ?? (!syncing && findStandbyProblem(consensus.role))),
    // While the node syncs, its state is history: a pause in it may have ended long ago.
    ...reasonOf('validator', validator !== null && !syncing && validatorProblem(validator)),
    ...reasonOf('validator', validator !== null && !syncing && uptime && uptimeProblem(uptime)),
    ...reasonOf(
      'protocol',
      unsupported !== null && { code: 'UPGRADE_NEEDED', detail: describeUnsupported(unsupported) },
    ),
    ...reasonOf(
      'standby',
      joinCauses(unusable.map(({ state, address }) => ({ code: state.toUpperCase(), detail: address }))),
    ),
    ...reasonOf('clock', clockErrorMs !== 0 && describeClockError(clockErrorMs)),
  ];
}

/** True if the node is ready, or has a chain and lacks only new blocks or peers, as every node does during a halt. */
export function canServeQueries({ ready, reasons, height }: NodeHealth): boolean {
  const obstacles = reasons.filter(({ part }) => NEEDED.has(part));
  return ready || (height > 0n && obstacles.every(({ code }) => HALT_CODES.has(code)));
}

/** A part has one reason. It has the code of the first cause, and its detail lists the others. */
function joinCauses([first, ...others]: readonly HealthCause[]): HealthCause | null {
  if (first === undefined) return null;
  return {
    code: first.code,
    detail: [first.detail, ...others.map(({ code, detail }) => `${code} ${detail}`)].join(', '),
  };
}

function findStandbyProblem(role: Role | null | undefined): HealthCause | null {
  if (role?.state !== 'behind' && role?.state !== 'no_quorum') return null;
  const detail = role.state === 'behind' ? 'it lacks the latest blocks' : 'it reaches too few validators';
  return { code: 'SIGNER_STANDBY_NOT_READY', detail };
}

function describeClockError(errorMs: number): HealthCause {
  return { code: errorMs > 0 ? 'AHEAD_BY' : 'BEHIND_BY', detail: `${(Math.abs(errorMs) / 1_000).toFixed(1)} s` };
}

/** A node that is syncing cannot know whether its transactions are committed. Without storage, it commits no block. */
function describeDelivery({ overdue, dropped }: DeliveryStatus, syncing: boolean, hasStorage: boolean): HealthReason[] {
  const part = 'transactions';
  const reasons: HealthReason[] = [];
  if (overdue !== null && !syncing) {
    const { transactions, seconds } = overdue;
    const cause = hasStorage ? overdue.cause : 'no_blocks';
    reasons.push({ part, code: 'PENDING', detail: `${transactions} for over ${seconds} s: ${PENDING_CAUSES[cause]}` });
  }
  if (dropped.length > 0)
    reasons.push({ part, code: 'DROPPED', detail: dropped.map(([reason, count]) => `${count} ${reason}`).join(', ') });
  return reasons;
}

export function answered<T>(probe: ProbeResult<T>): T | undefined {
  return 'answer' in probe ? probe.answer : undefined;
}

/** The state of an actor that is not running, with the code of its last crash. */
function causeOf({ phase, reason, restarts }: ActorHealth): HealthCause {
  const hasLived = restarts > 0 || reason !== '';
  const state = phase === 'resting' || phase === 'ended' ? phase.toUpperCase() : hasLived ? 'RESTARTING' : 'STARTING';
  return { code: state, detail: reason };
}
