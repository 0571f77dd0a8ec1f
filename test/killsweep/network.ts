import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { homeLayout } from '../../actors/home-layout.ts';
import type { NodeConfigInput } from '../../config/schema.ts';
import { type LocalnetLayout, localnetLayout, type NodeStatus } from '../../local-network/files.ts';
import { prepareNetwork } from '../../local-network/setup/network.ts';
import { type EmbeddedDatabase, startEmbedded } from '../../runtime/io/postgres/embedded/embedded.ts';
import { createLog } from '../../runtime/logging/logging.ts';
import { temporaryDirectory } from '../../runtime/testing/temporary-directory.ts';
import { WITHHELD_PROPOSER } from './recording-p2p.ts';

const OBSERVER = fileURLToPath(new URL('./observer.js', import.meta.url));
const VALIDATORS = 4;

const RESEND_MS = 200;
/** A short interval, so that the victim is signing most of the time. */
const BLOCK_INTERVAL_MS = 50;

export interface SweepNetworkOptions {
  /**
   * The round timeout. It must exceed the victim's downtime, so that the victim returns to the view in which it died
   * and could contradict itself.
   */
  readonly timeoutMs: number;
  /**
   * Gives the victim 40% of the voting power, so no height is decided while it is down. Otherwise each validator has
   * one vote.
   */
  readonly indispensable: boolean;
  /** The interval of empty blocks, if it should be longer than the usual one. */
  readonly emptyBlockIntervalMs?: number;
  /** The victim's proposed blocks are recorded, but the other validators behave as if they were lost. */
  readonly withholdsProposals?: boolean;
}

/** A network of four validators on one PostgreSQL server, three of them in the observer's process. */
export class SweepNetwork {
  readonly directory: string;
  readonly statements: string;
  readonly genesis: string;
  readonly victim: NodeStatus;
  /** The validators in the observer's process. */
  readonly others: readonly NodeStatus[];
  readonly #database: EmbeddedDatabase;
  readonly #observer: ChildProcess;
  readonly #ended: Promise<unknown>;

  private constructor(
    directory: string,
    [victim, ...others]: readonly NodeStatus[],
    database: EmbeddedDatabase,
    options: SweepNetworkOptions,
  ) {
    this.directory = directory;
    this.victim = victim!;
    this.others = others;
    this.statements = join(directory, 'statements.jsonl');
    this.genesis = readFileSync(homeLayout(this.victim.home).genesis, 'utf8');
    this.#database = database;
    writeFileSync(this.statements, '');
    const log = openSync(join(directory, 'observer.log'), 'a');
    this.#observer = spawn(process.execPath, [OBSERVER, directory, this.statements], {
      stdio: ['ignore', log, log, 'ipc'],
      env: { ...process.env, [WITHHELD_PROPOSER]: options.withholdsProposals ? this.victim.address : '' },
    });
    closeSync(log);
    this.#ended = once(this.#observer, 'exit');
  }

  /** Resolves when the observer's validators run. */
  static async open(options: SweepNetworkOptions): Promise<SweepNetwork> {
    const directory = temporaryDirectory();
    const database = await startEmbedded({ home: directory, log: createLog('sweep', { level: 'silent' }) });
    try {
      const layout = localnetLayout(directory);
      const { nodes } = await prepareNetwork(layout, {
        validators: VALIDATORS,
        databaseUrl: database.url,
        relays: false,
      });
      for (const { number } of nodes) prepareHome(layout, number, nodes[0]!.address, options);
      const network = new SweepNetwork(directory, nodes, database, options);
      await Promise.race([once(network.#observer, 'message'), network.#ended.then(() => network.#failed())]);
      return network;
    } catch (error) {
      await database.stop();
      throw error;
    }
  }

  /** The server of all nodes' databases. postgres.js does not decode the directory of a unix socket in the URL. */
  get server(): { url: string; host: string } {
    return { url: this.#database.url, host: this.#database.socketDirectory };
  }

  /** Shuts the observer down gracefully, so that it records its missed messages. @throws if it had already exited */
  async endObserver(): Promise<void> {
    if (this.#observer.exitCode !== null || this.#observer.signalCode !== null) this.#failed();
    this.#observer.send('end', () => undefined);
    await this.#ended;
  }

  /** Stops the observer and the database server. */
  async close(): Promise<void> {
    this.#observer.kill('SIGKILL');
    await this.#ended;
    await this.#database.stop();
  }

  #failed(): never {
    throw new Error(`the observer ended: ${readFileSync(join(this.directory, 'observer.log'), 'utf8').slice(-4_000)}`);
  }
}

function prepareHome(layout: LocalnetLayout, number: number, victim: string, options: SweepNetworkOptions): void {
  const { timeoutMs, indispensable, emptyBlockIntervalMs = BLOCK_INTERVAL_MS } = options;
  const { genesis, config } = homeLayout(layout.home(number));
  edit(genesis, (file: { validators: { address: string; staked_amount: string }[] }) => ({
    ...file,
    vote_weight: indispensable ? 'stake' : 'validator',
    // The stake pool is derived from the stakes.
    pools: [],
    block_interval_ms: BLOCK_INTERVAL_MS,
    empty_block_interval_ms: emptyBlockIntervalMs,
    validators: file.validators.map((one) => {
      const staked = BigInt(one.staked_amount) * (indispensable && one.address === victim ? 2n : 1n);
      return { ...one, staked_amount: staked.toString() };
    }),
  }));
  edit(config, (file: NodeConfigInput) => ({
    ...file,
    // The port is unused, so any free one will do.
    rpc: { port: 0 },
    telemetry: { port: 0 },
    consensus: { timeout_ms: timeoutMs, timeout_cap_ms: 2 * timeoutMs, resend_ms: RESEND_MS },
  }));
}

function edit<T extends object>(file: string, change: (content: T) => object): void {
  writeFileSync(file, JSON.stringify(change(JSON.parse(readFileSync(file, 'utf8')) as T)));
}
