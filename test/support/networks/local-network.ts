import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { type HomeLayout, homeLayout } from '../../../actors/home-layout.ts';
import { type NodeCommand, sendNodeCommand } from '../../../local-network/control.ts';
import { type LocalnetStatus, localnetLayout, type NodeStatus, readStatus } from '../../../local-network/files.ts';
import { exampleCall } from '../../../local-network/setup/relays.ts';
import { type Poll, potorooJson, retryUntil } from '../command.ts';
import { fetchJson } from '../http.ts';
import { RunningCommand } from '../running-command.ts';

/** Generous, because one machine runs all the nodes. */
const LIMIT_MS = 90_000;

/** Twice the default block rate. At a higher rate, two networks would leave no CPU time for the test. */
const QUICK = { block_interval_ms: 250, empty_block_interval_ms: 500 };

/** A `potoroo localnet` process, observed from outside. */
export class LocalNetwork extends RunningCommand {
  readonly directory: string;

  constructor(directory: string, ...options: string[]) {
    super('localnet', '--dir', directory, ...options);
    this.directory = directory;
  }

  /** A new network with quick blocks. */
  static quick(directory: string, ...options: string[]): LocalNetwork {
    return LocalNetwork.quickWithParams(directory, {}, ...options);
  }

  /** A new network with quick blocks, and these chain parameters in place of the local defaults. */
  static quickWithParams(directory: string, params: Record<string, string>, ...options: string[]): LocalNetwork {
    return LocalNetwork.withGenesis(directory, { ...QUICK, params }, ...options);
  }

  /** A new network with these genesis entries in place of the local defaults. */
  static withGenesis(directory: string, entries: object, ...options: string[]): LocalNetwork {
    const genesis = `${directory}.genesis.json`;
    writeFileSync(genesis, JSON.stringify(entries));
    const network = new LocalNetwork(directory, '--genesis', genesis, ...options);
    void network.exit.then(() => rmSync(genesis, { force: true }));
    return network;
  }

  get status(): LocalnetStatus {
    return readStatus(localnetLayout(this.directory));
  }

  get nodes(): readonly NodeStatus[] {
    return this.status.nodes;
  }

  /** @param number from 1 */
  node(number: number): NodeStatus {
    return this.nodes[number - 1]!;
  }

  home(number: number): HomeLayout {
    return homeLayout(this.node(number).home);
  }

  /** The addresses of the funded accounts. */
  get accounts(): string[] {
    return readdirSync(localnetLayout(this.directory).accounts).map((name) => name.replace('.json', ''));
  }

  /** Runs a command on this network that must succeed, and returns its JSON output. */
  json(...parameters: string[]) {
    return potorooJson(...parameters, '--dir', this.directory);
  }

  /** Stops, kills or starts these nodes at once. */
  async control(action: NodeCommand['action'], ...numbers: number[]): Promise<void> {
    await Promise.all(numbers.map((node) => sendNodeCommand(localnetLayout(this.directory), { action, node })));
  }

  /** The response of a node's API, whatever its status. A request with a body is a POST. */
  query<T>(number: number, path: string, body?: object): Promise<T> {
    return fetchJson(this.node(number).rpc_url + path, body);
  }

  /** Like `retryUntil`, but gives up if the network exits, and reports its output. */
  until<T>(what: string, poll: Poll<T>): Promise<T> {
    return retryUntil(what, poll, LIMIT_MS, () => this.assertRunning()).catch((error: Error) => {
      throw new Error(`${what}: ${error.message}\n${this.hasExited ? '' : this.output}`);
    });
  }

  allRunning(): Promise<readonly NodeStatus[]> {
    return this.until('all nodes run', () =>
      this.nodes.every(({ state }) => state === 'running') ? this.nodes : undefined,
    );
  }

  /** Retries until the node responds, because its database may be down or slow. */
  height(number: number): Promise<number> {
    return this.until(`the height of node ${number}`, () => this.#askHeight(number));
  }

  async #askHeight(number: number): Promise<number> {
    const { height } = await this.query<{ height?: number }>(number, '/v1/query/height');
    if (height === undefined) throw new Error(`node ${number} knows no height`);
    return height;
  }

  /** Sends the example relay that the network prints, and returns the HTTP status. */
  async relay(): Promise<number> {
    const response = await fetch(exampleCall(this.status.relays!).split(' ')[1]!);
    await response.text();
    return response.status;
  }

  /** Resolves once these nodes, or all, have committed that height. */
  async reaches(goal: number, numbers?: readonly number[]): Promise<void> {
    await this.until(`height ${goal}`, async () => {
      const asked = numbers ?? this.nodes.map(({ number }) => number);
      const heights = await Promise.all(asked.map((number) => this.#askHeight(number)));
      return Math.min(...heights) >= goal;
    });
  }

  /** Resolves once these nodes, or all, are this many blocks above the first node's current height. */
  async advances(blocks: number, numbers?: readonly number[]): Promise<void> {
    await this.reaches((await this.height(1)) + blocks, numbers);
  }
}
