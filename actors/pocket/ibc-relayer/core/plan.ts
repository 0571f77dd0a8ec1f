/** Decides what a round does with the open packets of one direction. */

import { max } from '#chain/encoding/bigint.ts';
import type { Packet } from '#chain/gen/ibc/channel_pb.ts';
import { hasTimedOut } from '#chain/ibc/packet.ts';
import { heightOf } from '#chain/ibc/tendermint/height.ts';
import { NS_PER_SECOND } from '#chain/ibc/tendermint/time.ts';
import type { Head } from './chain.ts';
import { batchLimit, type Failures } from './failures.ts';

/** A packet is not sent this close to its timeout, because it would arrive late and fail its whole batch. */
const MARGIN_NS = 2n * NS_PER_SECOND;
const MARGIN_BLOCKS = 2n;
/** The latest block of a busy chain is younger than this, even if clocks differ a little. */
const IDLE_NS = 15n * NS_PER_SECOND;
/** For each chain and number of failures. The state is read again afterwards, since another relayer may be at work. */
const BATCHES_PER_ROUND = 2;

/** `receive` goes to the packet's destination, and the other two to its source. */
type Action = 'receive' | 'acknowledge' | 'timeout';

export interface Task {
  readonly action: Action;
  readonly packet: Packet;
}

export interface RoundState {
  readonly open: readonly Packet[];
  /** The sequences for which the destination has a receipt. */
  readonly received: ReadonlySet<bigint>;
  readonly destination: Head;
  readonly failures: Failures;
  readonly nowMs: number;
  /** A larger packet is not delivered. It is still acknowledged or refunded. */
  readonly maxPacketBytes?: number | undefined;
}

export interface Plan {
  /** Batches, each of which is proven at one header. */
  readonly toDestination: Task[][];
  readonly toSource: Task[][];
  /** The number of packets that have failed alone several times. */
  readonly stuck: number;
  /** The number of packets that are too large, and wait for their timeout. */
  readonly filtered: number;
}

/** A packet's failures count for each action, so that a packet that cannot be received is still refunded on time. */
export function taskKey({ action, packet }: Task): string {
  return `${action}/${packet.sequence}`;
}

export function planRound(state: RoundState): Plan {
  const { open, received, destination, failures, nowMs, maxPacketBytes = Infinity } = state;
  const all = open
    .toSorted((a, b) => Number(a.sequence - b.sequence))
    .flatMap((packet) => {
      const action = received.has(packet.sequence) ? 'acknowledge' : actionOfUnreceived(packet, destination);
      return action === null ? [] : { action, packet };
    });
  const tasks = all.filter(({ action, packet }) => action !== 'receive' || packet.data.length <= maxPacketBytes);
  const due = tasks.filter((task) => failures.isDue(taskKey(task), nowMs));
  const receiving = due.filter(({ action }) => action === 'receive');
  const returning = due.filter(({ action }) => action !== 'receive');
  return {
    toDestination: toBatches(receiving, failures),
    toSource: toBatches(returning, failures),
    stuck: tasks.filter((task) => failures.isStuck(taskKey(task))).length,
    filtered: all.length - tasks.length,
  };
}

/**
 * Finds the packets that have timed out by the clock, but not by the destination's latest block. A delivery would fail,
 * and a refund needs a newer block.
 * @param wokenAtNs when the destination was last woken. Its blocks alone decide about the packets that were due then,
 * so a wrong clock delays a packet only once.
 */
export function findOverdue(
  unreceived: readonly Packet[],
  destination: Head,
  nowNs: bigint,
  wokenAtNs: bigint,
): { overdue: Packet[]; needsBlock: boolean } {
  const decidedNs = max(destination.timeNs, wokenAtNs - IDLE_NS);
  const overdue = unreceived.filter(({ timeoutTimestamp: ns }) => ns > decidedNs && ns <= nowNs + MARGIN_NS);
  return { overdue, needsBlock: overdue.some(({ timeoutTimestamp }) => timeoutTimestamp <= nowNs - IDLE_NS) };
}

/**
 * True if the packet times out before a transaction that is sent now can be committed.
 * @param before the destination's head before the last attempt. The next one is given twice as long.
 */
export function wouldArriveLate({ action, packet }: Task, now: Head, before: Head = now): boolean {
  const height = now.height + 2n * (now.height - before.height);
  const timeNs = now.timeNs + 2n * (now.timeNs - before.timeNs);
  return action === 'receive' && actionOfUnreceived(packet, { ...now, height, timeNs }) !== 'receive';
}

function actionOfUnreceived(packet: Packet, { chainId, height, timeNs }: Head): Action | null {
  if (hasTimedOut(packet, heightOf(chainId, height), timeNs)) return 'timeout';
  return hasTimedOut(packet, heightOf(chainId, height + MARGIN_BLOCKS), timeNs + MARGIN_NS) ? null : 'receive';
}

/** Tasks share a batch only with tasks that are as suspect, and the least suspect go first. */
function toBatches(tasks: readonly Task[], failures: Failures): Task[][] {
  const limitOf = (task: Task): number => batchLimit(failures.count(taskKey(task)));
  const limits = [...new Set(tasks.map(limitOf))].sort((a, b) => b - a);
  return limits.flatMap((limit) => {
    const peers = tasks
      .filter((task) => limitOf(task) === limit)
      .toSorted((a, b) => failures.count(taskKey(a)) - failures.count(taskKey(b)));
    const batches = Array.from({ length: BATCHES_PER_ROUND }, (_, i) => peers.slice(i * limit, (i + 1) * limit));
    return batches.filter((batch) => batch.length > 0);
  });
}
