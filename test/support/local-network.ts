import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync, writeFileSync } from 'node:fs';
import { type LocalnetStatus, localnetLayout, type NodeStatus, readStatus } from '../../cli/commands/localnet/files.ts';
import { exampleCall } from '../../cli/commands/localnet/setup/relays.ts';
import { BIN, until } from './command.ts';

/** Generous, because one machine runs all the nodes. */
const LIMIT_MS = 90_000;

/** Twice the default block rate. At a higher rate, two networks would leave no CPU time for the test. */
const QUICK = { block_interval_ms: 250, empty_block_interval_ms: 500 };

/** A `potoroo localnet` process, observed from outside. */
export class LocalNetwork {
  readonly directory: string;
  /** Settles with the exit code when the command has ended. */
  readonly exit: Promise<number | null>;
  readonly #process: ChildProcess;
  #output = '';
  #stdout = '';

  constructor(directory: string, ...options: string[]) {
    this.directory = directory;
    this.#process = spawn(process.execPath, [BIN, 'localnet', '--dir', directory, ...options], {
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    this.exit = once(this.#process, 'close').then(([code]) => code as number | null);
    this.#process.stdout?.on('data', (chunk) => {
      this.#stdout += chunk;
      this.#output += chunk;
    });
    this.#process.stderr?.on('data', (chunk) => {
      this.#output += chunk;
    });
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

  /** All that the command has written. */
  get output(): string {
    return this.#output;
  }

  get stdout(): string {
    return this.#stdout;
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

  /** As `until`; whoever does not answer yet is asked again. @throws once the command has ended */
  async until<T>(what: string, look: () => T | false | undefined | Promise<T | false | undefined>): Promise<T> {
    let lastFailure = '';
    const patient = async (): Promise<T | false | undefined> => {
      const { exitCode, signalCode } = this.#process;
      if (exitCode !== null || signalCode !== null) throw new Error(`the network ended (${exitCode ?? signalCode})`);
      try {
        const found = await look();
        lastFailure = '';
        return found;
      } catch (error) {
        lastFailure = `the last look: ${error}\n`;
        return undefined;
      }
    };
    try {
      return await until(what, patient, LIMIT_MS);
    } catch (error) {
      throw new Error(`${what}: ${error}\n${lastFailure}${this.#output}`);
    }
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

  /** Tells it to end; resolves with the exit code. */
  end(signal: NodeJS.Signals = 'SIGTERM'): Promise<number | null> {
    this.#process.kill(signal);
    return this.exit;
  }
}
