import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { Redis } from 'iovalkey';
import { until } from '#test/support/command.ts';
import { codeBlocks } from '#test/support/pages.ts';
import { findFreePort } from '../../../testing/free-port.ts';

const PROGRAM = ['valkey-server', 'redis-server']
  .flatMap((name) => (process.env.PATH ?? '').split(delimiter).map((directory) => join(directory, name)))
  .find((path) => existsSync(path));

/** The user of the manual. Tests log in as it, so a command that the manual omits fails them. */
const USER = `--${codeBlocks('docs/reference/servicer.md', 'conf').get('Restrict the user')}`.trim().split(' ');

/** The `skip` option of tests that need a server. */
export const NO_VALKEY = PROGRAM === undefined && 'neither valkey-server nor redis-server is installed';

/** A real server on loopback. Its data survives `kill` and `restart`. */
export class ValkeyServer {
  readonly port: number;
  readonly #options: readonly string[];
  readonly #directory = mkdtempSync(join(tmpdir(), 'potoroo-valkey-'));
  #child: ChildProcess | undefined;

  private constructor(port: number, options: readonly string[]) {
    this.port = port;
    this.#options = options;
  }

  /** @param options further arguments of the server */
  static async start(...options: string[]): Promise<ValkeyServer> {
    const server = new ValkeyServer(await findFreePort(), options);
    await server.restart();
    return server;
  }

  /** Three primaries that share the slots. */
  static async startCluster(): Promise<ValkeyServer[]> {
    const servers: ValkeyServer[] = [];
    let seed: number[] | undefined;
    for (const slots of [
      [0, 5_460],
      [5_461, 10_922],
      [10_923, 16_383],
    ]) {
      const busPort = await findFreePort();
      const server = await ValkeyServer.start('--cluster-enabled', 'yes', '--cluster-port', String(busPort));
      servers.push(server);
      await server.command('cluster', 'addslotsrange', ...slots);
      if (seed !== undefined) await server.command('cluster', 'meet', '127.0.0.1', ...seed);
      seed ??= [server.port, busPort];
    }
    for (const server of servers)
      await until('the cluster', async () => /cluster_state:ok/.test(String(await server.command('cluster', 'info'))));
    return servers;
  }

  get url(): string {
    return `valkey://relays:PASSWORD@127.0.0.1:${this.port}`;
  }

  /** Starts the process, and resolves once it accepts connections. */
  async restart(): Promise<void> {
    const options = ['--bind', '127.0.0.1', '--port', String(this.port), '--dir', this.#directory];
    const storage = ['--save', '', '--appendonly', 'yes', '--appendfsync', 'no'];
    const child = spawn(PROGRAM!, [...options, ...storage, ...USER, ...this.#options], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    this.#child = child;
    let output = '';
    await new Promise<void>((resolve, reject) => {
      child.once('exit', () => reject(new Error(`${PROGRAM} exited:\n${output}`)));
      child.stdout.on('data', (chunk) => {
        output += chunk;
        if (output.includes('Ready to accept connections')) resolve();
      });
    });
  }

  /** Runs one command on a server without password. */
  async command(name: string, ...values: (string | number)[]): Promise<unknown> {
    const client = new Redis({ host: '127.0.0.1', port: this.port, retryStrategy: () => null });
    return client.call(name, values).finally(() => client.disconnect());
  }

  async kill(): Promise<void> {
    if (this.#child?.kill('SIGKILL')) await once(this.#child, 'exit');
  }

  async stop(): Promise<void> {
    await this.kill();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
