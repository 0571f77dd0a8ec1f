import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findDataDirectory } from '../../actors/pocket/persistence/io/server/location.ts';
import type { LocalnetStatus, NodeStatus } from '../../cli/commands/localnet/files.ts';
import { LocalNode } from '../../cli/commands/localnet/local-node.ts';
import { homeLayout } from '../../runtime/files/home-layout.ts';
import { BIN } from '../../test/support/command.ts';
import { wipeHome } from '../../test/support/in-process-network.ts';
import { parseExposition } from '../exposition.ts';
import { goProgram } from '../go-program.ts';
import { diskBytes } from './disk.ts';

/** CometBFT's validator stops within a second. */
const STOP_MS = 10_000;

/** A local validator of either system. Both accept the requests of Potoroo's load generator at their URL. */
export interface Validator {
  readonly url: string;
  readonly pid: number;
  start(): Promise<void>;
  stop(): Promise<void>;
  /** Deletes the data of a stopped validator, so that it next starts from genesis. */
  wipe(): void;
  /** The size of its chain data on disk, without the write-ahead log, which does not grow with the chain. */
  diskBytes(): number;
  /** The number of committed transfers whose indexing is not finished. */
  unindexed(): Promise<number>;
}

/** Creates a network's validators from the layout that `potoroo localnet` would run. */
export type System = (network: LocalnetStatus) => Validator[];

/** Runs the nodes without `potoroo localnet`, whose polling would add load. */
export const potoroo: System = ({ nodes }) =>
  nodes.map((status) => {
    const note = (text: string): void => void process.stderr.write(`${text}\n`);
    const node = new LocalNode({ script: BIN, status, changed: () => undefined, note });
    return {
      url: status.rpc_url,
      get pid() {
        return node.status.pid!;
      },
      start: () => node.start(),
      stop: () => node.stop(),
      wipe: () => wipeHome(status.home),
      diskBytes: () => diskBytes(findDataDirectory(status.home)!, 'pg_wal'),
      async unindexed() {
        const samples = parseExposition(await (await fetch(`${status.metrics_url}/metrics`)).text());
        return samples.find(({ name }) => name === 'potoroo_persistence_unindexed_transactions')?.value ?? 0;
      },
    };
  });

/** Builds bench/peers/cometbft. If that fails, prints a message and returns null. */
export function cometBft(): System | null {
  const program = goProgram('cometbft', 'CometBFT');
  if (program === null) return null;
  return ({ nodes }) => nodes.map((node) => new CometBftValidator(program, node, nodes));
}

class CometBftValidator implements Validator {
  readonly url: string;
  readonly #home: string;
  readonly #command: readonly [string, ...string[]];
  #child: ChildProcess | undefined;

  /** @param node the node whose ports and genesis file it uses */
  constructor(program: string, { number, home, ports, rpc_url }: NodeStatus, all: readonly NodeStatus[]) {
    this.url = rpc_url;
    this.#home = `${home}-cometbft`;
    const peers = all.map((one) => `127.0.0.1:${one.ports.p2p}`).join();
    const places = ['-home', this.#home, '-genesis', homeLayout(home).genesis];
    this.#command = [program, ...places, '-number', `${number}`, '-p2p', peers, '-http', `127.0.0.1:${ports.rpc}`];
  }

  get pid(): number {
    return this.#child!.pid!;
  }

  async start(): Promise<void> {
    mkdirSync(this.#home, { recursive: true });
    const log = openSync(join(this.#home, 'log'), 'a');
    const [program, ...parameters] = this.#command;
    // Use a separate session, like Potoroo's nodes, because Linux may divide CPU time by session.
    this.#child = spawn(program, parameters, { stdio: ['pipe', log, log], detached: true });
    closeSync(log);
    await once(this.#child, 'spawn');
  }

  async stop(): Promise<void> {
    const child = this.#child;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
    const ended = once(child, 'exit');
    // It exits when its standard input closes, and therefore with this process.
    child.stdin?.end();
    const timer = setTimeout(() => child.kill('SIGKILL'), STOP_MS);
    await ended;
    clearTimeout(timer);
  }

  wipe(): void {
    rmSync(this.#home, { recursive: true });
  }

  diskBytes(): number {
    return diskBytes(join(this.#home, 'data'), 'cs.wal');
  }

  /** Its indexer is at most one block behind, because it blocks the event bus. */
  async unindexed(): Promise<number> {
    return 0;
  }
}
