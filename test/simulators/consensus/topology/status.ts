import { describeHalt, describeWait } from '#actors/pocket/consensus/core/halt.ts';
import type { State } from '#actors/pocket/consensus/core/state.ts';
import { getSyncStatus, isSyncing } from '#actors/pocket/consensus/core/sync/sync.ts';
import { findRootCauses, getAdvice } from '#actors/pocket/rpc/core/health/advice.ts';
import { HALT_CAUSES, type HaltCause } from '#actors/pocket/rpc/core/health/halt-causes.ts';
import { computeHealth } from '#actors/pocket/rpc/core/health/health.ts';
import { type HealthReason, renderReason } from '#api/health-reason.ts';
import { Violation } from '../invariants.ts';
import type { Host } from './host.ts';
import type { TopologyWorld } from './topology-world.ts';

/** A node reports a stalled chain after this long. */
export const STALL_MS = 60_000;
/** Until this many empty intervals have passed too, it reports only the transactions that wait. */
const STALL_BLOCKS = 10;

function isStalled({ nowMs, blockMs, settings }: TopologyWorld): boolean {
  return nowMs - blockMs > STALL_BLOCKS * settings.emptyBlockIntervalMs;
}

/** The problems that `potoroo status` shows on a running node of a stalled chain. */
function listProblems(world: TopologyWorld, { node, peers, reachability }: Host, state: State): HealthReason[] {
  const seconds = Math.floor((world.nowMs - world.blockMs) / 1_000);
  const quorum = !state.isValidator || reachability.hasQuorum(state.validators, state.settings.self);
  const consensus = {
    syncing: isSyncing(state),
    quorum,
    sync: getSyncStatus(state),
    signer: node.refusal === '' ? null : { code: node.refusal, detail: '' },
    stalledSeconds: isStalled(world) ? seconds : 0,
    aloneSeconds: peers.length === 0 ? seconds : 0,
    halt: isStalled(world) ? describeHalt(state) : describeWait(state, quorum ? seconds : 0),
  };
  const { reasons } = computeHealth({
    database: { answer: state.tip },
    consensus: { answer: consensus },
    p2p: { answer: { peers: peers.map(() => ({ connected: true })) } },
    persistence: { fault: null },
    supervisor: { answer: { actors: [] } },
    validator: null,
    params: null,
    standbys: [],
    delivery: null,
  });
  return findRootCauses(reasons);
}

/**
 * Every running node names a cause from the table, and each validator one that fits the incident.
 * @returns all causes that were named @throws Violation
 */
export function checkStatus(world: TopologyWorld, expectedAt: (validator: Host) => readonly HaltCause[]): HaltCause[] {
  return world.hosts.flatMap((host) => {
    const { state, isPaused, name } = host.node;
    if (!state || isPaused) return [];
    const problems = listProblems(world, host, state);
    const named = (Object.keys(HALT_CAUSES) as HaltCause[]).filter((cause) =>
      problems.some(
        (reason) =>
          [`${reason.part}: ${reason.code}`, `${reason.part}: *`].includes(cause) &&
          getAdvice(reason).todo === HALT_CAUSES[cause].todo,
      ),
    );
    const connected: readonly HaltCause[] = state.isValidator ? expectedAt(host) : ['halt: PEERS_STALLED'];
    const expected: readonly HaltCause[] = host.peers.length === 0 ? ['p2p: NO_PEERS_FOR'] : connected;
    if (named.some((cause) => expected.includes(cause))) return named;
    // The report of waiting transactions goes on with the cause.
    const texts = problems.map(renderReason);
    const details = texts.map((reason) => reason.replace(/TRANSACTIONS_WAITING for \d+ s: /, ''));
    const isDetailed = expected.some((cause) => details.some((reason) => reason.startsWith(cause)));
    if (named.includes('halt: TRANSACTIONS_WAITING') && isDetailed) return named;
    throw new Violation(
      'status',
      `${host.role} ${name} reports "${texts.join('; ')}" instead of ${expected.join(' or ')}`,
    );
  });
}
