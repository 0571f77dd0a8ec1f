import { rmSync, writeFileSync } from 'node:fs';
import { RunningCommand } from '../running-command.ts';
import { NetworkView } from './network-view.ts';

/** Twice the default block rate. At a higher rate, two networks would leave no CPU time for the test. */
const QUICK = { block_interval_ms: 250, empty_block_interval_ms: 500 };

/** The `potoroo localnet` command itself, for its own tests, the manual and benchmarks. Others use `TestNetwork`. */
export class LocalNetwork extends NetworkView {
  readonly command: RunningCommand;

  constructor(directory: string, ...options: string[]) {
    super(directory);
    this.command = new RunningCommand('localnet', '--dir', directory, ...options);
  }

  /** A new network with quick blocks. */
  static quick(directory: string, ...options: string[]): LocalNetwork {
    return LocalNetwork.withGenesis(directory, QUICK, ...options);
  }

  /** A new network with these genesis entries in place of the local defaults. */
  static withGenesis(directory: string, entries: object, ...options: string[]): LocalNetwork {
    const genesis = `${directory}.genesis.json`;
    writeFileSync(genesis, JSON.stringify(entries));
    const network = new LocalNetwork(directory, '--genesis', genesis, ...options);
    void network.exit.then(() => rmSync(genesis, { force: true }));
    return network;
  }

  get exit(): Promise<number | null> {
    return this.command.exit;
  }

  get output(): string {
    return this.command.output;
  }

  assertRunning(): void {
    this.command.assertRunning();
  }

  end(signal?: NodeJS.Signals): Promise<number | null> {
    return this.command.end(signal);
  }

  /** Resolves once these nodes, or all, are this many blocks above the first node's current height. */
  async advances(blocks: number, numbers?: readonly number[]): Promise<void> {
    await this.reaches((await this.height(1)) + blocks, numbers);
  }
}
