import { rmSync, writeFileSync } from 'node:fs';
import { type LocalnetStatus, localnetLayout, type NodeStatus, readStatus } from '../../local-network/files.ts';
import { exampleCall } from '../../local-network/setup/relays.ts';
import { type Poll, retryUntil } from './command.ts';
import { RunningCommand } from './running-command.ts';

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
    const genesis = `${directory}.genesis.json`;
    writeFileSync(genesis, JSON.stringify({ ...QUICK, params }));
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
    const response = await fetch(`${this.node(number).rpc_url}/v1/query/height`);
    const { height } = (await response.json()) as { height?: number };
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
}
