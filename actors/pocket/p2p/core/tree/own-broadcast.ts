import { toHex } from '#chain/encoding/hex.ts';
import { sha256 } from '#wasm/hash/hash.ts';
import type { BroadcastRecord } from '../../protocol.ts';
import type { TreeHost } from './host.ts';
import { type PlannedNode, planTree } from './plan.ts';
import { newRecord } from './record.ts';
import { repairMsFor, stepMsFor } from './timing.ts';
import { Uploads } from './uploads.ts';

export interface Outgoing {
  readonly author: string;
  readonly members: readonly string[];
  readonly message: Uint8Array;
  /** Sends the message to the validators that are not members. Called once, after the author's children have it. */
  sendToOthers(): void;
}

/** The author's side of one broadcast. */
export class OwnBroadcast {
  readonly record: BroadcastRecord;
  readonly message: Uint8Array;
  readonly #host: TreeHost;
  readonly #nodes: ReadonlyMap<string, PlannedNode>;
  readonly #stepMs: number;
  readonly #deadlineAtMs: number;
  readonly #uploads: Uploads;
  /** The members that sent HAVE since their last announcement. */
  readonly #holders = new Set<string>();
  /** Requests that wait for the deadline. Undefined once it has passed. */
  #earlyRequests: Set<string> | undefined = new Set();
  #sendToOthers: (() => void) | undefined;
  #cancelTimer: () => void;

  /** Plans the tree, announces it and starts sending. */
  constructor(host: TreeHost, { author, members, message, sendToOthers }: Outgoing, height: bigint) {
    const hash = sha256(message);
    const id = toHex(hash);
    const { levels, nodes } = planTree(hash, author, members);
    const root = nodes[0]!;
    this.#host = host;
    this.message = message;
    this.record = newRecord({ ...root, id, author, height, size: message.length, announcedAtMs: host.clock.now() });
    this.#nodes = new Map(nodes.slice(1).map((node) => [node.address, node]));
    this.#stepMs = stepMsFor(message.length);
    this.#deadlineAtMs = host.clock.monotonicMs() + levels * this.#stepMs;
    this.#cancelTimer = host.clock.after(levels * this.#stepMs, () => this.#onDeadline());
    this.#sendToOthers = sendToOthers;
    const body = { kind: 'body', id, body: message } as const;
    this.#uploads = new Uploads(host, body, this.#stepMs, this.record, () => this.#serveOthers());
    for (const member of this.#nodes.keys()) this.announce(member);
    this.#uploads.add(root.children);
  }

  /** Tells a member its place and the time that is left. @returns false if it is not a member */
  announce(member: string): boolean {
    const node = this.#nodes.get(member);
    if (node === undefined) return false;
    // A member that was catching up has dropped its copy. Only a repeat, paced by consensus, grants another.
    if (this.#holders.delete(member)) this.#uploads.allowAgain(member);
    this.#host.send(member, {
      kind: 'announce',
      id: this.record.id,
      size: this.message.length,
      stepMs: this.#stepMs,
      deadlineMs: Math.max(0, Math.round(this.#deadlineAtMs - this.#host.clock.monotonicMs())),
      parent: node.parent!,
      children: node.children,
      neighbours: node.neighbours,
    });
    return true;
  }

  onHave(peer: string): void {
    if (!this.#nodes.has(peer)) return;
    this.#holders.add(peer);
    this.#earlyRequests?.delete(peer);
    this.#uploads.skip(peer);
  }

  onWant(peer: string): void {
    if (!this.#nodes.has(peer)) return;
    if (this.#earlyRequests) this.#earlyRequests.add(peer);
    else this.#uploads.add([peer]);
  }

  /** A copy that was sent on the peer's previous stream may be lost. */
  onReconnected(peer: string): void {
    this.#uploads.allowAgain(peer);
  }

  stop(): void {
    this.#cancelTimer();
    this.#uploads.stop();
    this.#serveOthers();
  }

  #onDeadline(): void {
    const requests = this.#earlyRequests ?? [];
    this.#earlyRequests = undefined;
    this.#serveOthers();
    this.#uploads.add(requests);
    // By then every member has asked. Members that read slowly on purpose must not hold up the honest ones any longer.
    this.#cancelTimer = this.#host.clock.after(repairMsFor(this.#stepMs), () => this.#uploads.sendInParallel());
  }

  #serveOthers(): void {
    const send = this.#sendToOthers;
    this.#sendToOthers = undefined;
    send?.();
  }
}
