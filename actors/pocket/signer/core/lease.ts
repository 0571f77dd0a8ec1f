import { NODE_STATES, type NodeReport, type NodeState, type Role } from '../protocol.ts';

/**
 * Which of a validator's nodes the remote signer serves. The lease is for liveness alone: it keeps two nodes from
 * spoiling each other's rounds. The safety record decides what is signed, whichever node asks.
 *
 * The lease moves only when a standby reports, so the response tells the new holder at once. It never moves back
 * without a cause.
 */

/** Eight missed reports. The next block and one round timeout then still fit in five seconds. */
const SILENCE_MS = 2_000;
/** After a pause of the signer itself, all nodes look silent. The holder's report arrives within this time. */
const STEADY_MS = 1_000;
/** After a restart of the signer, the previous holder reconnects within this time. */
const RECLAIM_MS = 4_000;
/** How long a standby must be in a better position than the holder. It doubles with each such takeover. */
const PATIENCE_MS = 2_000;
/** The patience is reset after this long without such a takeover. */
const CALM_MS = 300_000;
/** A handover waits this long for a gap between two heights. A halted chain has none. */
export const HANDOVER_WAIT_MS = 5_000;
/** A standby commits a block a little after the validators, and its report can be older still. */
const READY_LAG = 4n;

/**
 * Why the lease moved.
 * - `vacant`: nobody has held it since the signer started.
 * - `disconnected`, `silent`: the holder is gone, or has stopped reporting.
 * - `behind`: the holder does not keep up with the standby, or reaches no quorum.
 * - `stalled`: the chain waits for a block, perhaps for this key's vote.
 * - `handover`: the holder asked for it.
 */
export type TakeoverCause = 'vacant' | 'disconnected' | 'silent' | 'behind' | 'stalled' | 'handover';

interface Member {
  report: NodeReport;
  reportedMs: number;
  /** Since when it has reported without a gap. */
  steadyMs: number;
  /** Since when it has been in a better position than the holder. */
  betterMs: number | null;
  /** Since when it has asked for a handover. */
  leavingMs: number | null;
}

export interface LeaseOptions {
  /** How many nodes may connect. A single one always holds the lease. */
  readonly nodes: number;
  /** Above the terms of all earlier runs of this signer. */
  readonly firstTerm: number;
  readonly startedMs: number;
}

export class Lease {
  readonly #options: LeaseOptions;
  readonly #members = new Map<string, Member>();
  #holder: string | null = null;
  #term: number;
  #patienceMs = PATIENCE_MS;
  #doubledMs = Number.NEGATIVE_INFINITY;

  constructor(options: LeaseOptions) {
    this.#options = options;
    this.#term = options.firstTerm;
  }

  /** The node that was last given the lease. It keeps it, even while disconnected, until another takes over. */
  get holder(): string | null {
    return this.#holder;
  }

  isHeldBy(node: string): boolean {
    return this.#options.nodes === 1 || node === this.#holder;
  }

  /**
   * @param signedHeight the last height in the safety record
   * @returns the cause, if this report moved the lease to the node
   */
  onReport(node: string, report: NodeReport, signedHeight: bigint, nowMs: number): TakeoverCause | null {
    const member = this.#update(node, report, nowMs);
    const cause = this.isHeldBy(node) ? null : this.#findCause(member, signedHeight, nowMs);
    if (cause === null) return null;
    if (cause === 'behind' || cause === 'stalled') {
      this.#patienceMs *= 2;
      this.#doubledMs = nowMs;
    }
    this.#holder = node;
    this.#term++;
    for (const one of this.#members.values()) one.betterMs = null;
    return cause;
  }

  onDisconnected(node: string): void {
    this.#members.delete(node);
  }

  /** The response to a node's report. */
  roleOf(node: string, signedHeight: bigint, nowMs: number): Role {
    const stateOf = (one: string): NodeState => {
      const member = this.#members.get(one);
      if (member === undefined || isSilent(member, nowMs)) return 'absent';
      if (this.isHeldBy(one)) return 'active';
      if (member.report.isSyncing || member.report.height + READY_LAG < signedHeight) return 'behind';
      return member.report.hasQuorum ? 'ready' : 'no_quorum';
    };
    const nodes = Object.fromEntries(NODE_STATES.map((state) => [state, 0])) as Role['nodes'];
    nodes.absent = this.#options.nodes - this.#members.size;
    for (const one of this.#members.keys()) nodes[stateOf(one)]++;
    // Nobody else signs, so a single node need not reload the record after a restart of the signer.
    const term = this.#options.nodes === 1 ? 1 : this.#term;
    return { term: this.isHeldBy(node) ? term : 0, state: stateOf(node), nodes };
  }

  #update(node: string, report: NodeReport, nowMs: number): Member {
    const known = this.#members.get(node);
    const earlier = known && !isSilent(known, nowMs) ? known : undefined;
    const member = {
      report,
      reportedMs: nowMs,
      steadyMs: earlier?.steadyMs ?? nowMs,
      betterMs: earlier?.betterMs ?? null,
      leavingMs: report.wantsHandover ? (earlier?.leavingMs ?? nowMs) : null,
    };
    this.#members.set(node, member);
    const holder = this.#findHolder();
    for (const one of this.#members.values()) {
      const isBetter = holder !== undefined && one !== holder && findAdvantage(one.report, holder.report) !== null;
      one.betterMs = isBetter ? (one.betterMs ?? nowMs) : null;
    }
    if (nowMs - this.#doubledMs > CALM_MS + this.#patienceMs) this.#patienceMs = PATIENCE_MS;
    return member;
  }

  #findHolder(): Member | undefined {
    return this.#holder === null ? undefined : this.#members.get(this.#holder);
  }

  #findCause({ report, steadyMs, betterMs }: Member, signedHeight: bigint, nowMs: number): TakeoverCause | null {
    // The signer would refuse everything below the record.
    if (report.isSyncing || report.height < signedHeight) return null;
    if (this.#holder === null)
      return report.wasActive || nowMs - this.#options.startedMs >= RECLAIM_MS ? 'vacant' : null;
    const holder = this.#findHolder();
    if (holder === undefined) return 'disconnected';
    if (nowMs - steadyMs < STEADY_MS) return null;
    if (isSilent(holder, nowMs)) return 'silent';
    if (holder.leavingMs !== null && report.hasQuorum) {
      // Late votes go to the next leader. A new leader would lack its own key's vote for the last block.
      const isGap = report.height > signedHeight && holder.report.height >= report.height && !report.isLeader;
      if (isGap || nowMs - holder.leavingMs >= HANDOVER_WAIT_MS) return 'handover';
    }
    return betterMs !== null && nowMs - betterMs >= this.#patienceMs ? findAdvantage(report, holder.report) : null;
  }
}

function isSilent({ reportedMs }: Member, nowMs: number): boolean {
  return nowMs - reportedMs >= SILENCE_MS;
}

/** A holder can be broken in ways that it cannot see. If the chain needs its vote, only the stall shows that. */
function findAdvantage(standby: NodeReport, holder: NodeReport): 'behind' | 'stalled' | null {
  if (standby.isSyncing || !standby.hasQuorum) return null;
  if (holder.height < standby.height || holder.isSyncing || !holder.hasQuorum) return 'behind';
  return standby.isStalled && standby.height === holder.height ? 'stalled' : null;
}
