import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashKey } from '#actors/byron/chain/hashes.ts';
import { leaderAt } from '#actors/byron/ledger/core/delegation.ts';
import { formatColumns } from '#cli/terminal/columns.ts';
import { homeLayout } from '#config/home-layout.ts';
import { sumMetric } from '#load/observer/exposition.ts';
import type { ByronLocalnet, LocalnetNode } from '#local-network/byron/network.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import type { LiveTable } from '../../localnet/display/table.ts';

const COLUMNS = ['node', 'state', 'slot', 'block', 'tip', 'made', 'peers', 'mempool', 'memory', 'restarts'];
const TEXT_COLUMNS = [1, 4];
const POLL_TIMEOUT_MS = 1_000;
/** Without a live table, print a line every this many slots. */
const LINE_SLOTS = 5n;

/** The display: a live table or periodic lines. */
export class ByronScreen {
  readonly #table: LiveTable;
  readonly #network: ByronLocalnet;
  /** Node numbers by delegate key hash. */
  readonly #makers: ReadonlyMap<string, number>;
  readonly #clients: readonly NodeClient[];

  constructor(table: LiveTable, network: ByronLocalnet) {
    this.#table = table;
    this.#network = network;
    this.#makers = new Map(network.members.map(({ node }) => [delegateOf(node.status.home), node.number]));
    const url = (port: number): string => `http://127.0.0.1:${port}`;
    this.#clients = network.members.map(
      ({ node }) => new NodeClient(url(node.status.metrics_port), { timeoutMs: POLL_TIMEOUT_MS, retries: 0 }),
    );
  }

  async show(slot: bigint): Promise<void> {
    const { payments, genesis, running } = this.#network;
    const [first] = running;
    const leader = first && this.#makers.get(leaderAt(first.view.state.delegation, slot).delegate);
    const position = `slot ${slot}  epoch ${slot / BigInt(10 * genesis.k)}  leader: node ${leader ?? '?'}`;
    const paid = `transfers: ${payments.confirmed} confirmed, ${payments.pending} pending`;
    if (this.#table.live) {
      const rows = await Promise.all(
        this.#network.members.map((member, i) => this.#row(member, this.#clients[i] as NodeClient)),
      );
      this.#table.draw([position, ...formatColumns([COLUMNS, ...rows], TEXT_COLUMNS), paid]);
    } else if (slot % LINE_SLOTS === 0n) {
      const tips = this.#network.members.map(({ node, view }) =>
        node.status.state === 'running' ? view.tip : node.status.state,
      );
      this.#table.print(`${position}  block ${first?.view.state.tip?.number ?? 0}  tips ${tips.join(' ')}  ${paid}`);
    }
  }

  close(): void {
    for (const client of this.#clients) client.close();
  }

  async #row({ node, view }: LocalnetNode, client: NodeClient) {
    const { number, restarts, status } = node;
    const { tip } = view.state;
    const metrics = status.state === 'running' ? await client.get('/metrics').catch(() => '') : '';
    const count = (name: string): string => (metrics === '' ? '-' : String(sumMetric(metrics, name)));
    const memory = metrics && `${Math.round(sumMetric(metrics, 'process_resident_memory_bytes') / 1e6)} MB`;
    return [
      number,
      status.state,
      tip?.slot ?? '-',
      tip?.number ?? '-',
      view.tip || '-',
      count('cardano_node_metrics_Forge_forged_int'),
      count('cardano_node_BlockFetchDecision_peers_connectedPeers_int'),
      count('cardano_node_metrics_txsInMempool_int'),
      memory || '-',
      restarts,
    ];
  }
}

function delegateOf(home: string): string {
  const { delegatePk } = JSON.parse(readFileSync(join(homeLayout(home).keys, 'certificate.json'), 'utf8'));
  return hashKey(new Uint8Array(Buffer.from(delegatePk, 'base64')));
}
