import type { Verdict } from '#actors/pocket/p2p/protocol.ts';
import type { ShownHeader } from '#actors/pocket/signer/protocol.ts';
import { equalBytes } from '#chain/encoding/hex.ts';
import { nullIfInvalid } from '#chain/encoding/invalid-data.ts';
import type { Checkpoint } from '#chain/ibc/checkpoint.ts';
import { type CheckpointVote, decodeCheckpointVote } from '#chain/ibc/checkpoint-vote.ts';
import { exponentialDelayMs } from '#runtime/util/backoff.ts';
import { HeldVotes, type Received } from './held-votes.ts';
import { Tally, type VoteResult } from './tally.ts';

/** The heights up to the tip that are always open. */
export const WINDOW = 64n;
/** Votes for this many heights above the tip are held, because other nodes commit a little earlier. */
const LOOKAHEAD = 4n;
/** Open heights below the window. Beyond that, the one that was opened first is given up. */
export const MAX_LATE_HEIGHTS = 128;
/** Gossip completes a checkpoint well within this time. After it, peers are asked, with exponential backoff. */
const FIRST_REPAIR_MS = 1_000;
const LAST_REPAIR_MS = 16_000;
/** How long an incomplete height stays open outside the window. Clients need every set change's checkpoint. */
const KEEP_OPEN_MS = { change: 600_000, requested: 30_000 };

/** Why a height is opened. For a `peer` it is only signed, or two nodes could request it from each other forever. */
export type Reason = 'recent' | 'wanted' | 'peer';

/** A decided block, ready to be signed. */
export interface Decided {
  readonly checkpoint: Checkpoint;
  readonly shown: ShownHeader;
  /** True if its complete checkpoint is in the database. */
  readonly isStored: boolean;
}

export interface OpenHeight {
  readonly tally: Tally;
  readonly shown: ShownHeader;
  isStored: boolean;
  /** Infinite if it is not repaired. */
  repairAtMs: number;
  repairs: number;
  keepUntilMs: number;
}

/** `dropped`: for a height that is too far away, or beyond the limits of held votes. */
type Outcome = VoteResult | 'dropped';

export type Effect =
  /** The fate of a vote. `verdict` is for the gossip that delivered it, and `reject` also penalizes the peer. */
  | { kind: 'verdict'; peerId: string | null; id: number | null; outcome: Outcome; verdict: Verdict }
  | { kind: 'store'; open: OpenHeight }
  | { kind: 'report'; vote: CheckpointVote }
  | { kind: 'abandoned'; height: bigint };

const VERDICTS: Readonly<Record<Outcome, Verdict>> = {
  counted: 'accept',
  unneeded: 'ignore',
  dropped: 'ignore',
  // An honest node forwards only the votes that it has counted.
  invalid: 'reject',
  false: 'reject',
};

/** Collects the votes for the checkpoints of recent heights, and of older ones that are still wanted. */
export class Collector {
  readonly #open = new Map<bigint, OpenHeight>();
  readonly #held = new HeldVotes();
  #tip = 0n;

  get tip(): bigint {
    return this.#tip;
  }

  /** The lowest height of the window. It is below 1 on a young chain. */
  get windowStart(): bigint {
    return this.#tip - WINDOW + 1n;
  }

  get heldVotes(): number {
    return this.#held.size;
  }

  /** The open heights that lack a quorum. */
  get incomplete(): number {
    return [...this.#open.values()].filter(({ tally }) => !tally.isComplete).length;
  }

  get(height: bigint): OpenHeight | undefined {
    return this.#open.get(height);
  }

  /** Sets the tip, and closes the heights below the window that are stored, expired or too many. */
  advance(tip: bigint, nowMs: number): Effect[] {
    this.#tip = tip;
    const effects = this.#held.takeBelow(this.windowStart).map((held) => verdictOn(held, 'dropped'));
    const late = [...this.#open].filter(([height]) => height < this.windowStart);
    const waiting = late.filter(([, open]) => !open.isStored && nowMs < open.keepUntilMs);
    const kept = new Set(waiting.slice(-MAX_LATE_HEIGHTS).map(([height]) => height));
    for (const [height, { isStored }] of late) {
      if (kept.has(height)) continue;
      this.#open.delete(height);
      if (!isStored) effects.push({ kind: 'abandoned', height });
    }
    return effects;
  }

  /** Starts to collect votes for a decided block, beginning with those that were held. */
  open({ checkpoint, shown, isStored }: Decided, reason: Reason, nowMs: number): Effect[] {
    const { height, validatorsHash, nextValidatorsHash } = checkpoint.header;
    if (!this.#open.has(height)) {
      const isChange = !equalBytes(validatorsHash, nextValidatorsHash);
      this.#open.set(height, {
        tally: new Tally(checkpoint, isStored),
        shown,
        isStored,
        repairAtMs: Number.POSITIVE_INFINITY,
        repairs: 0,
        keepUntilMs: isChange && reason !== 'peer' ? nowMs + KEEP_OPEN_MS.change : nowMs,
      });
    }
    this.keep(height, reason, nowMs);
    return this.#held.take(height).flatMap((held) => this.#validate(held));
  }

  /** Applies a further reason to an open height. */
  keep(height: bigint, reason: Reason, nowMs: number): void {
    const open = this.#open.get(height)!;
    if (reason !== 'recent') open.keepUntilMs = Math.max(open.keepUntilMs, nowMs + KEEP_OPEN_MS.requested);
    if (reason !== 'peer') open.repairAtMs = Math.min(open.repairAtMs, nowMs + FIRST_REPAIR_MS);
  }

  /** Takes a vote from gossip, or this node's own. */
  receive(bytes: Uint8Array, source: Omit<Received, 'vote'>): Effect[] {
    const vote = nullIfInvalid(() => decodeCheckpointVote(bytes));
    return vote === null ? [verdictOn(source, 'invalid')] : this.#validate({ ...source, vote });
  }

  /** Takes a peer's votes for a height. It stops at the first invalid one, which bounds the cost of a lie. */
  receiveResponse(height: bigint, votes: readonly Uint8Array[], peerId: string): Effect[] {
    const source = { peerId, id: null };
    const effects: Effect[] = [];
    for (const bytes of votes) {
      const vote = nullIfInvalid(() => decodeCheckpointVote(bytes));
      const results = vote?.height === height ? this.#validate({ ...source, vote }) : [verdictOn(source, 'invalid')];
      effects.push(...results);
      if (results.some((effect) => effect.kind === 'verdict' && effect.outcome === 'invalid')) break;
    }
    return effects;
  }

  /** The heights that are overdue, lowest first. Each is scheduled again. */
  takeOverdue(nowMs: number): OpenHeight[] {
    const overdue = [...this.#open.values()].filter(({ isStored, repairAtMs }) => !isStored && repairAtMs <= nowMs);
    for (const open of overdue) {
      open.repairAtMs = nowMs + exponentialDelayMs(open.repairs++, FIRST_REPAIR_MS, LAST_REPAIR_MS);
    }
    return overdue.sort((a, b) => Number(a.tally.checkpoint.header.height - b.tally.checkpoint.header.height));
  }

  #validate(received: Received): Effect[] {
    const { vote } = received;
    const open = this.#open.get(vote.height);
    if (open === undefined) {
      // This node may be lagging, so a vote far above its tip proves nothing.
      const isNear = vote.height >= this.windowStart && vote.height <= this.#tip + LOOKAHEAD;
      return isNear && this.#held.add(received) ? [] : [verdictOn(received, 'dropped')];
    }
    const result = open.tally.add(vote);
    const effects = [verdictOn(received, result)];
    if (result === 'false') effects.push({ kind: 'report', vote });
    if (result === 'counted' && open.tally.isComplete) effects.push({ kind: 'store', open });
    return effects;
  }
}

function verdictOn({ peerId, id }: Omit<Received, 'vote'>, outcome: Outcome): Effect {
  return { kind: 'verdict', peerId, id, outcome, verdict: VERDICTS[outcome] };
}
