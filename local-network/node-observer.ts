import { getConsensusState, getHealth } from '#api/routes/node.ts';
import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import { AdminClient } from '#nodes/admin.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import { latestHeight } from '#sdk/node/block-hashes.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import type { NodeRole, NodeStatus } from './files.ts';
import type { LocalNode } from './local-node.ts';

/** A node that does not respond within this time is shown as silent, until the next poll. */
export const POLL_OPTIONS = { timeoutMs: 3_000, retries: 0 };

/** The last observed state of a node. A field is null if the node did not respond. */
export interface NodeView {
  readonly number: number;
  /** Undefined if all nodes are public validators. */
  readonly role?: NodeRole | undefined;
  readonly state: string;
  readonly height: number | null;
  readonly round: number | null;
  readonly peers: number | null;
  readonly mempool: number | null;
  readonly rssMb: number | null;
  readonly actorRestarts: number;
  readonly nodeRestarts: number;
}

/** Polls one node over HTTP and its admin socket, for the live table and the report's totals. */
export class NodeObserver {
  readonly admin: AdminClient;
  readonly #node: LocalNode<NodeStatus>;
  readonly #rpc: NodeClient;
  readonly #metrics: NodeClient;
  /** Actor restarts in this node's earlier processes. Each process counts from zero. */
  #formerRestarts = 0;
  #restarts = 0;
  #pid: number | null = null;
  #view: NodeView;
  #peakRssMb = 0;

  constructor(node: LocalNode<NodeStatus>) {
    this.#node = node;
    this.admin = new AdminClient(node.status.home);
    this.#rpc = new NodeClient(node.status.rpc_url, POLL_OPTIONS);
    this.#metrics = new NodeClient(node.status.metrics_url, POLL_OPTIONS);
    this.#view = this.#viewWith({});
  }

  get view(): NodeView {
    return this.#view;
  }

  /** The highest memory use observed in any process of this node. */
  get peakRssMb(): number {
    return this.#peakRssMb;
  }

  /** The number of actor restarts across all processes of this node. */
  get actorRestarts(): number {
    return this.#formerRestarts + this.#restarts;
  }

  async height(): Promise<number | null> {
    return latestHeight(this.#rpc).catch(() => null);
  }

  /** @param withMetrics false keeps the last memory figure and restart count */
  async poll(withMetrics: boolean): Promise<NodeView> {
    const { state: running, pid } = this.#node.status;
    if (running !== 'running') this.#view = this.#viewWith({});
    else {
      const [health, state, pending, metrics] = await Promise.all([
        this.#rpc.call(getHealth).catch(() => null),
        this.#rpc.call(getConsensusState).catch(() => null),
        this.#rpc.call(listUnconfirmedTxs, { per_page: 1 }).catch(() => null),
        withMetrics ? this.#metrics.get('/metrics').catch(() => null) : null,
      ]);
      const rssMb = metrics === null ? null : this.#account(metrics, pid);
      this.#view = this.#viewWith({
        height: known(health?.height),
        peers: known(health?.peers),
        round: known(state?.round),
        mempool: known(pending?.total_txs),
        rssMb: withMetrics ? rssMb : this.#view.rssMb,
      });
    }
    return this.#view;
  }

  close(): void {
    this.#rpc.close();
    this.#metrics.close();
  }

  /** The actors of the node, from its supervisor. @throws NODE_NOT_RUNNING, ORDER_TIMEOUT, ORDER_UNANSWERED */
  async actors(): Promise<ActorStatus[]> {
    const { pid } = this.#node.status;
    const actors = await this.admin.status();
    this.#countRestarts(
      actors.reduce((sum, { restarts }) => sum + restarts, 0),
      pid,
    );
    return actors;
  }

  /** Updates the totals from the metrics and returns the resident memory. */
  #account(metrics: string, pid: number | null): number {
    this.#countRestarts(sumMetric(metrics, 'potoroo_actor_restarts_total'), pid);
    const rssMb = sumMetric(metrics, 'process_resident_memory_bytes') / 1e6;
    this.#peakRssMb = Math.max(this.#peakRssMb, rssMb);
    return rssMb;
  }

  /** @param pid the process that was queried. If it is no longer the current one, another process may have responded */
  #countRestarts(count: number, pid: number | null): void {
    if (pid !== this.#node.status.pid) return;
    if (this.#pid !== pid) {
      this.#formerRestarts += this.#restarts;
      this.#restarts = 0;
      this.#pid = pid;
    }
    this.#restarts = Math.max(this.#restarts, count);
  }

  #viewWith(seen: Partial<NodeView>): NodeView {
    return {
      number: this.#node.number,
      role: this.#node.status.role,
      state: this.#node.status.state,
      height: null,
      round: null,
      peers: null,
      mempool: null,
      rssMb: null,
      ...seen,
      actorRestarts: this.actorRestarts,
      nodeRestarts: this.#node.restarts,
    };
  }
}

/** The API returns -1 for values that are currently unknown. */
export function known(value: number | undefined): number | null {
  return value === undefined || value < 0 ? null : value;
}
