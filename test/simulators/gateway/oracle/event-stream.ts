import { type Block, findBlockIn, leadsTo } from './block-tree.ts';
import type { Facts } from './history.ts';
import { type Log, logsOf } from './reference-node.ts';
import type { Moment, Shown } from './shown.ts';

export type Topic = 'blocks' | { readonly address?: string };

/** Checks the events of one filter or subscription. Create it when the client receives the id. */
export class EventStream {
  readonly #facts: Facts;
  readonly #name: string;
  readonly #topic: Topic;
  readonly #shown: Shown;
  /** The client may have loaded the logs up to this block before it subscribed. */
  readonly #loaded: Block;
  /** The events of canonical blocks with a higher id are due. */
  #startId: number;
  /** For each log that has arrived: false if it is withdrawn. */
  readonly #logs = new Map<string, boolean>();
  readonly #blocks: Block[] = [];
  #hasEnded = false;

  constructor(facts: Facts, name: string, topic: Topic, began: Moment) {
    this.#facts = facts;
    this.#name = name;
    this.#topic = topic;
    this.#shown = began.shown;
    this.#loaded = facts.tree.head.branch[began.floor('latest')]!;
    this.#startId = facts.tree.head.id;
  }

  /** The gateway has since named this height. A client loads the history up to it, and relies on events for the rest. */
  continuesFrom(height: number): void {
    this.#startId = Math.min(this.#startId, this.#facts.tree.head.branch[height]?.id ?? this.#startId);
  }

  receive(event: unknown): void {
    const text = JSON.stringify(event);
    const block = findBlockIn(this.#facts.tree, text);
    if (block === undefined) this.#report(`got ${text}, which belongs to no block`);
    else if (this.#topic === 'blocks') this.#receiveBlock(block);
    else this.#receiveLog(block, event as Log, logsOf(block, this.#topic.address));
  }

  /** The client was told that it gets no more events. */
  end(reason: string): void {
    const { mustProgress, tree, report } = this.#facts;
    this.#hasEnded = true;
    // Backends may forget the logs that a reorganization withdraws.
    if (mustProgress && tree.reorganizations.length === 0) report('progress', `${this.#name} ended: ${reason}`);
  }

  /** @param dueMs the events of the blocks up to this time must have arrived */
  finish(dueMs: number): void {
    if (this.#hasEnded) return;
    for (const block of this.#facts.tree.blocks) {
      const problem = block.sealedMs <= dueMs ? this.#findProblem(block) : undefined;
      if (problem === undefined) continue;
      this.#report(`${problem} block ${block.number} ${block.hash}`);
      return;
    }
  }

  #findProblem(block: Block): string | undefined {
    const isCanonical = leadsTo(block, this.#facts.tree.head);
    const isDue = isCanonical && block.id > this.#startId;
    // A header names its parent, so a client can see for itself that blocks from before the start were replaced.
    if (this.#topic === 'blocks') {
      const isLater = block.number > this.#facts.tree.blocks[this.#startId]!.number;
      return isDue && isLater && !this.#blocks.includes(block) ? 'never got' : undefined;
    }
    if (isCanonical && !isDue && !this.#blocks.includes(block)) return undefined;
    for (const log of logsOf(block, this.#topic.address)) {
      const isHeld = this.#logs.get(keyOf(log));
      if (isCanonical && !(isHeld ?? !isDue)) return 'lacks a log of';
      if (!isCanonical && isHeld) return 'still has a log of the replaced';
      if (!isCanonical && isHeld === undefined && leadsTo(block, this.#loaded))
        return 'was not told of a log from before its start in the replaced';
    }
    return undefined;
  }

  #receiveBlock(block: Block): void {
    const previous = this.#blocks.lastIndexOf(block);
    // After a detour over another branch, a node announces a block again.
    if (previous >= 0 && this.#blocks.slice(previous).every((later) => leadsTo(block, later) || leadsTo(later, block)))
      this.#report(`got block ${block.number} twice`);
    this.#blocks.push(block);
    this.#shown.add(block);
  }

  #receiveLog(block: Block, log: Log, matching: readonly Log[]): void {
    const key = keyOf(log);
    const name = `log ${key} of block ${block.number}`;
    if (!matching.some((one) => keyOf(one) === key)) this.#report(`got ${name}, which does not match`);
    if (this.#logs.get(key) === !log.removed) this.#report(`got ${log.removed ? 'the removal of ' : ''}${name} twice`);
    if (log.removed && !this.#facts.tree.reorganizations.some(({ fork }) => fork < block.number))
      this.#report(`got the removal of ${name}, which is on every branch`);
    this.#logs.set(key, !log.removed);
    if (log.removed) this.#blocks.push(block);
    else if (!this.#facts.records.balancedEvents.has(block)) this.#shown.add(block);
  }

  #report(problem: string): void {
    this.#facts.report('events', `${this.#name} ${problem}`);
  }
}

function keyOf({ blockHash, logIndex }: Log): string {
  return `${blockHash}/${logIndex}`;
}
