import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { homeLayout } from '../../../actors/home-layout.ts';
import { type RunningNode, startNode } from '../../../actors/nodes/pocket.ts';
import { loadConfig } from '../../../config/load.ts';
import type { NodeConfig } from '../../../config/schema.ts';
import { type LocalnetLayout, localnetLayout, type NodeStatus } from '../../../local-network/files.ts';
import type { LoadDriver } from '../../../local-network/load/driver.ts';
import { isSettled } from '../../../local-network/load/transaction-tracker.ts';
import { TransactionSource } from '../../../local-network/load/transactions.ts';
import { prepareNetwork } from '../../../local-network/setup/network.ts';
import { createLog } from '../../../runtime/logging/logging.ts';
import type { Fault } from '../../../runtime/supervision/child-spec.ts';
import { latestHeight } from '../../../sdk/node/block-hashes.ts';
import { NodeClient } from '../../../sdk/node/node-client.ts';
import { assertOneChain, loadKeysOf, loadOn } from '../checks/load.ts';
import { type Poll, retryUntil } from '../command.ts';
import { editGenesis, wipeHome } from '../edit-config.ts';

/** Real nodes in this process, under load. Tests inject faults into the first, the target. */
export class InProcessNetwork {
  readonly entries: readonly NodeStatus[];
  readonly clients: readonly NodeClient[];
  readonly driver: LoadDriver;
  readonly #layout: LocalnetLayout;
  readonly #change: (config: NodeConfig) => NodeConfig;
  readonly #nodes = new Map<number, RunningNode>();

  private constructor(
    layout: LocalnetLayout,
    entries: readonly NodeStatus[],
    rate: number,
    change: (config: NodeConfig) => NodeConfig,
    loaded: number,
  ) {
    this.#layout = layout;
    this.entries = entries;
    this.#change = change;
    const urls = entries.map((node) => node.rpc_url);
    this.clients = urls.map((url) => new NodeClient(url));
    this.driver = loadOn(layout, urls.slice(0, loaded), rate);
  }

  /**
   * Resolves when all nodes commit blocks under load.
   * @param rate transactions per second, in total
   * @param change edits every node's configuration
   * @param options the number of nodes, overrides of the genesis, and how many nodes (from the first) get the load
   */
  static async start(
    rate: number,
    change = (config: NodeConfig): NodeConfig => config,
    {
      validators = 4,
      genesis = {},
      loaded = validators,
    }: { validators?: number; genesis?: Record<string, unknown>; loaded?: number } = {},
  ): Promise<InProcessNetwork> {
    const layout = localnetLayout(mkdtempSync(join(tmpdir(), 'potoroo-network-')));
    const { nodes } = await prepareNetwork(layout, { validators, databaseUrl: undefined, relays: false });
    for (const { home } of nodes) editGenesis(homeLayout(home), genesis);
    const network = new InProcessNetwork(layout, nodes, rate, change, loaded);
    await Promise.all(nodes.map(({ number }) => network.startNode(number)));
    if (rate > 0) await network.driver.start();
    await network.reaches(3);
    return network;
  }

  get target(): RunningNode {
    return this.#nodes.get(1)!;
  }

  async startNode(number: number): Promise<void> {
    const { home, log: file } = this.entries[number - 1]!;
    const config = this.#change({ ...loadConfig(home), log: { level: 'info', format: 'json', file } });
    this.#nodes.set(number, await startNode({ config, home, version: 'test', log: createLog('main', config.log) }));
  }

  async stopNode(number: number): Promise<void> {
    await this.#nodes.get(number)?.stop();
    this.#nodes.delete(number);
  }

  wipe(number: number): void {
    wipeHome(this.entries[number - 1]!.home);
  }

  async stop(): Promise<void> {
    this.driver.close();
    for (const client of this.clients) client.close();
    await Promise.all([...this.#nodes.keys()].map((number) => this.stopNode(number)));
    rmSync(this.#layout.directory, { recursive: true, force: true });
  }

  /** An endless supply of transactions that the load driver does not track. */
  transactions(): TransactionSource {
    return new TransactionSource(loadKeysOf(this.#layout));
  }

  /** Polls a condition, and retries if it throws. */
  async until(what: string, poll: Poll<true>): Promise<void> {
    await retryUntil(what, poll).catch(async (error: Error) => {
      const states = await Promise.all(this.clients.map((client) => client.get('/v1/consensus/state').catch(String)));
      const actors = this.target
        .status()
        .map(({ name, phase, lastDeath }) => `${name} ${phase} ${lastDeath?.code ?? ''}`);
      throw new Error([error.message, ...states, ...actors].join('\n'));
    });
  }

  /** Resolves when these nodes have committed the height. */
  reaches(height: number, of: readonly NodeClient[] = this.clients): Promise<void> {
    return this.until(`height ${height}`, async () => Math.min(...(await Promise.all(of.map(latestHeight)))) >= height);
  }

  /** The highest height of any node. */
  async top(): Promise<number> {
    return Math.max(...(await Promise.all(this.clients.map((client) => latestHeight(client).catch(() => 0)))));
  }

  /** Resolves when the target has committed this many blocks above the current top height. */
  async waitForBlocks(blocks: number): Promise<void> {
    await this.reaches((await this.top()) + blocks, this.clients.slice(0, 1));
  }

  /** Kills these actors of the target at once, and resolves when all have restarted. */
  async killActors(actors: readonly string[], by: Fault = 'terminate'): Promise<void> {
    const before = this.#incarnations();
    await Promise.all(actors.map((actor) => this.target.kill(actor, by)));
    await this.until(`${actors.join(' and ')} run again after ${by}`, () => {
      const now = this.#incarnations();
      const isNew = actors.every((actor) => now.get(actor)! > before.get(actor)!);
      return isNew && this.target.status().every(({ phase }) => phase === 'running');
    });
  }

  /** Stops the load, and asserts that all nodes have the same chain with each accepted transaction once. */
  async settle(): Promise<void> {
    this.driver.halt();
    await this.until('all is committed', () => isSettled(this.driver.figures()));
    await this.assertAgreement(this.driver.acceptedHashes());
  }

  /** Asserts that all nodes have the same chain, with each of these transactions once. */
  async assertAgreement(accepted: readonly string[]): Promise<void> {
    const to = await this.top();
    await this.reaches(to);
    await assertOneChain(this.clients, to, accepted);
  }

  #incarnations(): Map<string, number> {
    return new Map(this.target.status().map(({ name, incarnation }) => [name, incarnation]));
  }
}
