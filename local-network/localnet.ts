import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { homeLayout } from '#config/home-layout.ts';
import { CodedError } from '#runtime/errors.ts';
import { thisMachine } from '#runtime/io/process/machine.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import type { NodeCommand } from './control.ts';
import { type LocalnetLayout, type LocalnetStatus, type NodeStatus, writeStatus } from './files.ts';
import { LocalNode } from './local-node.ts';
import { NodeObserver, type NodeView } from './node-observer.ts';
import { slowdownOf } from './setup/crowding.ts';
import { type ChainVerification, verifyNodes } from './verify.ts';

/**
 * Nodes that start at the same time. More would bring each close to its start-up timeouts. Fewer would take longer,
 * because the nodes that are up use the CPU while they wait for the others.
 */
const STARTING_PER_CORE = 8;
/** A network of this size starts within seconds, and needs no progress lines. */
const SMALL_NETWORK = 4;
/** Time for the slowest node to catch up with the fastest. */
const CATCH_UP_MS = 15_000;
const CATCH_UP_STEP_MS = 100;
/** A page of hashes of full blocks is large, and the machine is busy with all nodes at once. */
const VERIFY_TIMEOUT_MS = 30_000;

/** A node's process and its observer. */
export interface Member {
  readonly node: LocalNode<NodeStatus>;
  readonly observer: NodeObserver;
}

/** What the command provides to its processes. */
export interface LocalnetHost {
  /** The script that runs a node: the CLI itself. */
  readonly script: string;
  readonly note: (text: string) => void;
}

/** Runs a directory's nodes as processes and tracks their status. localnet.json reflects every change. */
export class Localnet {
  /** Above 1 if the machine has too few cores for this network. */
  readonly slowdown: number;
  readonly #layout: LocalnetLayout;
  readonly #nodes: readonly LocalNode<NodeStatus>[];
  readonly #observers: readonly NodeObserver[];
  readonly #note: (text: string) => void;
  #status: LocalnetStatus;
  #isStopping = false;
  #polls = 0;

  constructor(layout: LocalnetLayout, status: LocalnetStatus, options: LocalnetHost) {
    this.#layout = layout;
    this.#status = status;
    this.#note = options.note;
    const changed = (): void => this.#write();
    this.slowdown = slowdownOf(status.nodes.length);
    // V8's helper threads have no idle core to use, and only take time from the actors.
    const nodeOptions = this.slowdown > 1 ? ['--v8-pool-size=1'] : [];
    this.#nodes = status.nodes.map(
      (node) => new LocalNode({ ...options, nodeOptions, status: node, published, changed }),
    );
    this.#observers = this.#nodes.map((node) => new NodeObserver(node));
  }

  get status(): LocalnetStatus {
    return this.#status;
  }

  get allRunning(): boolean {
    return this.#nodes.every((node) => node.status.state === 'running');
  }

  get views(): NodeView[] {
    return this.#observers.map((observer) => observer.view);
  }

  get nodeRestarts(): number {
    return this.#nodes.reduce((sum, node) => sum + node.restarts, 0);
  }

  get actorRestarts(): number {
    return this.#observers.reduce((sum, observer) => sum + observer.actorRestarts, 0);
  }

  get peakRssMb(): number {
    return Math.max(0, ...this.#observers.map((observer) => observer.peakRssMb));
  }

  /** Records that the control socket is open. */
  opened(control: string): void {
    this.#status = { ...this.#status, pid: process.pid, control };
    this.#write();
  }

  /** Resolves when every node is up. @throws NODE_START_FAILED */
  async start(): Promise<void> {
    const waiting = [...this.#nodes];
    const { length } = waiting;
    let started = 0;
    const startNext = async (): Promise<void> => {
      for (let node = waiting.shift(); node !== undefined && !this.#isStopping; node = waiting.shift()) {
        await node.start();
        if (length > SMALL_NETWORK) this.#note(`node ${node.number} is up (${++started} of ${length})`);
      }
    };
    await Promise.all(Array.from({ length: STARTING_PER_CORE * thisMachine().cores }, startNext));
  }

  /** Executes a `localnet node` command. @throws NODE_NUMBER, NODE_START_FAILED */
  async execute({ action, node }: NodeCommand): Promise<void> {
    await this.member(node).node[action]();
  }

  /** @throws NODE_NUMBER */
  member(number: number): Member {
    const [node, observer] = [this.#nodes[number - 1], this.#observers[number - 1]];
    if (node !== undefined && observer !== undefined) return { node, observer };
    throw new CodedError('NODE_NUMBER', `There is no node ${number}. Use a number from 1 to ${this.#nodes.length}`);
  }

  /** Stops all nodes, gracefully if possible. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await Promise.all(this.#nodes.map((node) => node.stop()));
    for (const observer of this.#observers) observer.close();
    this.#status = { ...this.#status, pid: null, control: null };
    this.#write();
  }

  killNow(): void {
    for (const node of this.#nodes) node.killNow();
  }

  /**
   * Polls every node to update `views` and the totals. Metrics are the costly part, so a crowded machine reads those of
   * one node each time.
   */
  async poll(): Promise<NodeView[]> {
    const turn = this.#polls++ % this.#observers.length;
    return Promise.all(this.#observers.map((observer, index) => observer.poll(this.slowdown === 1 || index === turn)));
  }

  /** Updates the restart counts one last time. */
  async countRestarts(): Promise<void> {
    await Promise.all(this.#observers.map((observer) => observer.actors().catch(() => undefined)));
  }

  /** The latest committed height of each node, or null for a node that does not respond. */
  heights(): Promise<(number | null)[]> {
    return Promise.all(this.#observers.map((observer) => observer.height()));
  }

  async topHeight(): Promise<number> {
    return Math.max(0, ...(await this.heights()).map((height) => height ?? 0));
  }

  /**
   * Compares the chains of all nodes up to their common height, and checks that they contain the accepted transactions.
   */
  async verify(from: number, accepted: readonly string[], seen = 0): Promise<ChainVerification> {
    const to = await this.#commonHeight();
    using stack = new DisposableStack();
    const clients = this.#status.nodes.map((node) =>
      stack.use(new NodeClient(node.rpc_url, { timeoutMs: VERIFY_TIMEOUT_MS })),
    );
    return await verifyNodes(clients, { from, to }, { accepted, seen });
  }

  /** Waits for all nodes to reach the current highest height and returns it. On timeout, returns the lowest height. */
  async #commonHeight(): Promise<number> {
    const goal = await this.topHeight();
    const until = performance.now() + this.slowdown * CATCH_UP_MS;
    for (;;) {
      const lowest = Math.min(...(await this.heights()).map((height) => height ?? -1));
      if (lowest >= goal) return goal;
      if (performance.now() > until) return Math.max(0, lowest);
      await sleep(this.slowdown * CATCH_UP_STEP_MS);
    }
  }

  #write(): void {
    const nodes: NodeStatus[] = this.#nodes.map((node) => node.status);
    this.#status = { ...this.#status, nodes };
    writeStatus(this.#layout, this.#status);
  }
}

/** The status fields that a node publishes when it has started. */
export function published({ home }: NodeStatus): Pick<NodeStatus, 'psql_url'> {
  try {
    const node = JSON.parse(readFileSync(homeLayout(home).nodeFile, 'utf8')) as { psql_url?: string };
    return { psql_url: node.psql_url ?? null };
  } catch {
    return { psql_url: null };
  }
}
