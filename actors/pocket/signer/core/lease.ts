import { decodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import { max } from '#chain/encoding/bigint.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import {
  HANDOVER_WAIT_MS,
  NODE_STATES,
  type NodeReport,
  type NodeState,
  type Role,
  type SignRequest,
} from '../protocol.ts';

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
/** How long a standby must be in a better position than the holder. It doubles with each takeover for that cause. */
const PATIENCE_MS = 2_000;
/** Two of the longest rounds. Without a limit, a broken node could prolong a halt by as long as it has lasted. */
const MAX_PATIENCE_MS = 128_000;
/** The patience is reset after this long without such a takeover. */
const CALM_MS = 300_000;
/** A standby normally learns of a decision from its peers within this time. */
const SPREAD_MS = 1_000;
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

type Advantage = Extract<TakeoverCause, 'behind' | 'stalled'>;

interface Member {
  report: NodeReport;
  reportedMs: number;
  /** True if that report was its first of the height. */
  isNewHeight: boolean;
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
  /** The recent takeovers for each cause, and the time of the last. A halt must not excuse a holder that lags. */
  readonly #recent = new Map<Advantage, { readonly count: number; readonly lastMs: number }>();
  /** The newest commit QC that came with a request for a signature. */
  #decision: { readonly height: bigint; readonly commitQc: Uint8Array; readonly seenMs: number } | null = null;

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
    const member = this.#update(node, report, signedHeight, nowMs);
    const cause = this.isHeldBy(node) ? null : this.#findCause(member, signedHeight, nowMs);
    if (cause === null) return null;
    if (cause === 'behind' || cause === 'stalled')
      this.#recent.set(cause, { count: this.#countRecent(cause, nowMs) + 1, lastMs: nowMs });
    this.#holder = node;
    this.#term++;
    for (const one of this.#members.values()) one.betterMs = null;
    return cause;
  }

  /** Call with each request that was signed. */
  onSigned({ justify }: Pick<SignRequest, 'justify'>, nowMs: number): void {
    if (justify === null || this.#options.nodes === 1) return;
    const { height, step } = decodeQc(justify);
    if (step === STEP_COMMIT && height > (this.#decision?.height ?? 0n))
      this.#decision = { height, commitQc: justify, seenMs: nowMs };
  }

  /**
   * A holder that fails just after it has decided a block may have told only the signer. The key then never signs at
   * that height again, so a chain that needs its vote can go on only with this certificate.
   */
  findMissedDecision(node: string, nowMs: number): Uint8Array | null {
    const decision = this.#decision;
    if (decision === null || this.isHeldBy(node) || nowMs - decision.seenMs < SPREAD_MS) return null;
    return this.#members.get(node)?.report.height === decision.height ? decision.commitQc : null;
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

  #update(node: string, report: NodeReport, signedHeight: bigint, nowMs: number): Member {
    const known = this.#members.get(node);
    const earlier = known && !isSilent(known, nowMs) ? known : undefined;
    const member = {
      report,
      reportedMs: nowMs,
      isNewHeight: earlier !== undefined && report.height > earlier.report.height,
      steadyMs: earlier?.steadyMs ?? nowMs,
      betterMs: earlier?.betterMs ?? null,
      leavingMs: report.wantsHandover ? (earlier?.leavingMs ?? nowMs) : null,
    };
    this.#members.set(node, member);
    const holder = this.#findHolder();
    for (const one of this.#members.values()) {
      const isBetter = holder && one !== holder && findAdvantage(one.report, holder.report, signedHeight);
      one.betterMs = isBetter ? (one.betterMs ?? nowMs) : null;
    }
    return member;
  }

  #countRecent(cause: Advantage, nowMs: number): number {
    const recent = this.#recent.get(cause);
    return recent && nowMs - recent.lastMs <= CALM_MS ? recent.count : 0;
  }

  #findHolder(): Member | undefined {
    return this.#holder === null ? undefined : this.#members.get(this.#holder);
  }

  #findCause(member: Member, signedHeight: bigint, nowMs: number): TakeoverCause | null {
    const { report, steadyMs, betterMs } = member;
    // The signer would refuse everything below the record.
    if (report.isSyncing || report.height < signedHeight) return null;
    if (this.#holder === null)
      return report.wasActive || nowMs - this.#options.startedMs >= RECLAIM_MS ? 'vacant' : null;
    const holder = this.#findHolder();
    if (holder === undefined) return 'disconnected';
    if (nowMs - steadyMs < STEADY_MS) return null;
    if (isSilent(holder, nowMs)) return 'silent';
    if (report.hasQuorum && isHandoverDue(member, holder, signedHeight, nowMs)) return 'handover';
    const advantage = findAdvantage(report, holder.report, signedHeight);
    if (advantage === null || betterMs === null) return null;
    const patienceMs = exponentialDelayMs(this.#countRecent(advantage, nowMs), PATIENCE_MS, MAX_PATIENCE_MS);
    return nowMs - betterMs >= patienceMs ? advantage : null;
  }
}

function isSilent({ reportedMs }: Member, nowMs: number): boolean {
  return nowMs - reportedMs >= SILENCE_MS;
}

/** A handover takes ever worse moments as it waits. */
function isHandoverDue({ report, isNewHeight }: Member, holder: Member, signedHeight: bigint, nowMs: number): boolean {
  if (holder.leavingMs === null) return false;
  const waitedMs = nowMs - holder.leavingMs;
  const isGap = report.height > signedHeight && holder.report.height >= report.height;
  // Late votes go to the next leader. A new leader would lack its own key's vote for the last block.
  if (isGap && !report.isLeader) return true;
  // A key may lead every height. And under load or with sortition, it signs a NEWROUND before a standby sees the height.
  return waitedMs >= (isGap || (isNewHeight && !report.isLeader) ? HANDOVER_WAIT_MS / 2 : HANDOVER_WAIT_MS);
}

/** A holder can be broken in ways that it cannot see. If the chain needs its vote, only the stall shows that. */
function findAdvantage(standby: NodeReport, holder: NodeReport, signedHeight: bigint): Advantage | null {
  if (standby.isSyncing) return null;
  // On a fast chain, a distant holder's signatures are more recent than its reports.
  const holderHeight = max(holder.height, signedHeight);
  if (standby.height < signedHeight) return null;
  if (standby.hasQuorum && (holderHeight < standby.height || holder.isSyncing || !holder.hasQuorum)) return 'behind';
  // Standbys do not count each other towards a quorum, so none has one if the holders of many keys are cut off.
  const isNoWorse = standby.height >= holderHeight && (standby.hasQuorum || !holder.hasQuorum);
  return standby.isStalled && isNoWorse ? 'stalled' : null;
}
