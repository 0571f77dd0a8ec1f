import type { ActorHealth } from '../../../../../runtime/supervision/main-protocol.ts';
import type { Health, StandbyStatus } from '../../../api/routes/node.ts';
import { describeUnsupported } from '../../../chain/activation/halt.ts';
import { hashParams } from '../../../chain/governance/params-hash.ts';
import {
  findUnsupported,
  type Params,
  pendingUpgrade,
  protocolVersion,
} from '../../../chain/governance/protocol-state.ts';
import { hasRule, RULES_SINCE } from '../../../chain/governance/versions.ts';
import type { SyncStatus } from '../../../consensus/protocol.ts';
import type { DeliveryStatus, PendingCause } from '../../../utility/protocol.ts';
import type { Serializable } from '../json.ts';
import { renderStateSize } from '../state-size.ts';
import { type OwnValidator, validatorProblem } from './validator-status.ts';

/** Actors that the node needs to follow the chain and to serve queries. */
const NEEDED: ReadonlySet<string> = new Set(['database', 'signer', 'persistence', 'p2p', 'utility', 'consensus']);

/** This actor. It is evidently running, whatever the supervisor last reported. */
const SELF = 'rpc';

/** A standby that is unusable for less than this is no reason for concern: the primary answers meanwhile. */
const STANDBY_GRACE_S = 10;

/** The response of a probe, or its error code. */
export type ProbeResult<T> = { readonly answer: T } | { readonly code: string };

export interface LatestBlock {
  readonly height: bigint;
  readonly timestamp_ms: bigint;
}

export interface ProbeResults {
  readonly database: ProbeResult<LatestBlock>;
  readonly consensus: ProbeResult<{
    readonly syncing: boolean;
    readonly quorum: boolean;
    readonly sync: Pick<SyncStatus, 'state'>;
    readonly signer: string;
    readonly stalledSeconds: number;
    readonly aloneSeconds: number;
    readonly clockErrorMs?: number;
    readonly missingBlock?: string;
    readonly halt?: string;
  }>;
  readonly p2p: ProbeResult<{
    readonly peers: readonly { readonly connected: boolean }[];
    readonly problems?: readonly string[];
  }>;
  readonly persistence: { readonly fault: string };
  readonly supervisor: ProbeResult<{ readonly actors: readonly ActorHealth[] }>;
  /** The node's own validator; null if it is not staked, or not known yet. */
  readonly validator: OwnValidator | null;
  /** The parameters at the tip; null if persistence did not respond. */
  readonly params: Params | null;
  /** Absent if the signer did not respond. */
  readonly signer?: { readonly hasTwoPhases: boolean } | undefined;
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
  signer: '',
  stalledSeconds: 0,
  aloneSeconds: 0,
  clockErrorMs: 0,
  missingBlock: '',
  halt: '',
} as const;

const PENDING_CAUSES: Readonly<Record<PendingCause, string>> = {
  unfunded: 'their senders no longer have the funds',
  no_blocks: 'no blocks arrive',
  blocks_full: 'blocks are full',
  not_proposed: 'blocks have room, but no validator proposes them',
};

/** Computes node health from the probes and the supervisor's status. */
export function computeHealth(results: ProbeResults): Serializable<Health> {
  const { validator, params, signer, stateBytes, skipUpgrades, standbys, delivery, ...probes } = results;
  const causes = new Map<string, string>();
  // Keep the first reason for each part: it is the most actionable.
  const add = (part: string, cause: string) => void (causes.has(part) || causes.set(part, cause));
  const consensus = answered(probes.consensus) ?? SILENT;
  // The supervisor knows why an actor is down, which is more useful than the probe's error.
  for (const actor of answered(probes.supervisor)?.actors ?? []) {
    if (actor.phase !== 'running' && actor.name !== SELF) add(actor.name, causeOf(actor));
  }
  for (const [part, probe] of Object.entries(probes)) {
    if ('code' in probe) add(part, probe.code);
  }
  if (probes.persistence.fault !== '') add('persistence', probes.persistence.fault);
  const { syncing, sync, stalledSeconds, aloneSeconds, clockErrorMs = 0, missingBlock } = consensus;
  if (aloneSeconds > 0) add('p2p', `NO_PEERS_FOR ${aloneSeconds} s`);
  if (missingBlock) add('consensus', `SYNC_BLOCKS_PRUNED: ${missingBlock}`);
  // Syncing is already reported as its own reason.
  if (stalledSeconds > 0 && !(syncing && sync.state === 'sync_mode'))
    add('consensus', `NO_BLOCK_FOR ${stalledSeconds} s`);
  const works = ![...causes.keys()].some((part) => NEEDED.has(part));
  // The node still follows the chain, and votes as long as one of its sentries works.
  const routeProblems = answered(probes.p2p)?.problems ?? [];
  if (routeProblems.length > 0) add('route', routeProblems.join(', '));
  // The node serves requests and accepts transactions, but decides nothing until a quorum is back.
  if (!consensus.quorum) add('validators', 'NO_QUORUM');
  if (consensus.halt) add('halt', consensus.halt);
  // The node follows the chain, but a validator that does not sign earns nothing and misses blocks.
  if (consensus.signer !== '') add('signer', consensus.signer);
  // While the node syncs, its state is history: a pause in it may have ended long ago.
  const problem = validator === null || syncing ? null : validatorProblem(validator);
  if (problem !== null) add('validator', problem);
  const unsupported = params && findUnsupported(params, skipUpgrades);
  if (unsupported !== null) add('protocol', `UPGRADE_NEEDED: ${describeUnsupported(unsupported)}`);
  const outdated = params && signer?.hasTwoPhases === false ? describeOutdatedSigner(params, skipUpgrades) : null;
  if (outdated !== null) add('protocol', `SIGNER_OUTDATED: ${outdated}`);
  const unusable = standbys.filter(({ state, lag_seconds }) => state === 'diverged' || lag_seconds >= STANDBY_GRACE_S);
  if (unusable.length > 0)
    add('standby', unusable.map(({ state, address }) => `${state.toUpperCase()} ${address}`).join(', '));
  if (clockErrorMs !== 0) add('clock', describeClockError(clockErrorMs));
  // Any client can cause these, so they never make the node unready.
  const undelivered = delivery === null ? [] : describeDelivery(delivery, syncing);
  const reasons = [...[...causes].map(([part, cause]) => `${part}: ${cause}`), ...undelivered];
  const latest = answered(probes.database);
  return {
    live: true,
    ready: !syncing && works,
    degraded: reasons.length > 0,
    reasons: syncing && consensus !== SILENT ? [...reasons, 'consensus: SYNCING'] : reasons,
    height: latest?.height ?? -1n,
    block_time: latest ? new Date(Number(latest.timestamp_ms)).toISOString() : '',
    peers: answered(probes.p2p)?.peers.filter((peer) => peer.connected).length ?? -1,
    syncing,
    sync_state: consensus.sync.state,
    ...(params && { protocol_version: protocolVersion(params), params_hash: hashParams(params) }),
    ...renderStateSize(params, stateBytes),
    ...(standbys.length > 0 && { standbys: [...standbys] }),
  };
}

/** True if the node is ready, or has a chain and lacks only new blocks or peers, as every node does during a halt. */
export function canServeQueries({ ready, reasons, height }: Serializable<Health>): boolean {
  const obstacles = reasons.filter((reason) => NEEDED.has(reason.split(':')[0]!));
  return ready || (height > 0n && obstacles.every((reason) => /^\w+: NO_(BLOCK|PEERS)_FOR /.test(reason)));
}

/** Null while no version that needs a newer signer is in force or scheduled. */
function describeOutdatedSigner(params: Params, skipUpgrades: readonly number[] = []): string | null {
  const lack = `the remote signer lacks protocol version ${RULES_SINCE.twoPhases}`;
  if (hasRule(protocolVersion(params), 'twoPhases')) return lack;
  const upgrade = pendingUpgrade(params);
  if (upgrade === null || skipUpgrades.includes(Number(upgrade.height))) return null;
  return hasRule(upgrade.version, 'twoPhases') ? `${lack}, which begins at block ${upgrade.height}` : null;
}

function describeClockError(errorMs: number): string {
  return `${errorMs > 0 ? 'AHEAD' : 'BEHIND'}_BY ${(Math.abs(errorMs) / 1_000).toFixed(1)} s`;
}

/** A node that is syncing cannot know whether its transactions are committed. */
function describeDelivery({ overdue, dropped }: DeliveryStatus, syncing: boolean): string[] {
  const reasons: string[] = [];
  if (overdue !== null && !syncing) {
    const { transactions, seconds, cause } = overdue;
    reasons.push(`transactions: PENDING ${transactions} for over ${seconds} s: ${PENDING_CAUSES[cause]}`);
  }
  if (dropped.length > 0)
    reasons.push(`transactions: DROPPED ${dropped.map(([reason, count]) => `${count} ${reason}`).join(', ')}`);
  return reasons;
}

function answered<T>(probe: ProbeResult<T>): T | undefined {
  return 'answer' in probe ? probe.answer : undefined;
}

/** The state of an actor that is not running, with the code of its last crash. */
function causeOf({ phase, reason, restarts }: ActorHealth): string {
  const hasLived = restarts > 0 || reason !== '';
  const state = phase === 'resting' || phase === 'ended' ? phase.toUpperCase() : hasLived ? 'RESTARTING' : 'STARTING';
  return reason === '' ? state : `${state} ${reason}`;
}
