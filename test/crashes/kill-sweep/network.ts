import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeStatus } from '#local-network/files.ts';
import { type EmbeddedDatabase, startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { createLog } from '#runtime/logging/logging.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { editGenesis } from '#test/support/edit-config.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import type { HostNotice, HostRequest } from '#test/support/one-thread/host.ts';
import { AWAITS_DOUBLE_SIGN, STATEMENTS_FILE, VICTIM_RECORD, WITHHELD_PROPOSER } from './record-line.ts';

const OBSERVER = new URL('./observer.ts', import.meta.url);
const RESEND_MS = 200;

export interface SweepNetworkOptions {
  /**
   * The round timeout. It must exceed the victim's downtime, so that the victim returns to the view in which it died
   * and could contradict itself.
   */
  readonly timeoutMs: number;
  /** Entries that replace those of a `TestNetwork`. */
  readonly genesis?: object;
  /** The victim's proposed blocks are recorded, but the other validators behave as if they were lost. */
  readonly withholdsProposals?: boolean;
  /** The other validators get no proposed block until the victim has proposed two in one view. */
  readonly awaitsDoubleSign?: boolean;
}

/**
 * Four validators on one PostgreSQL server. The first, the victim, is left for the test to start. It has 40% of the
 * voting power, so no height is decided while it is down. The others run in the observer's process.
 */
export class SweepNetwork {
  readonly network: TestNetwork;
  readonly statements: string;
  readonly genesis: string;
  readonly victim: NodeStatus;
  readonly #database: EmbeddedDatabase;
  readonly #observer: ChildProcess;
  readonly #ended: Promise<unknown>;
  #failure: string | undefined;

  private constructor(network: TestNetwork, database: EmbeddedDatabase, options: SweepNetworkOptions) {
    this.network = network;
    this.victim = network.node(1);
    this.statements = join(network.directory, 'statements.jsonl');
    this.genesis = readFileSync(network.home(1).genesis, 'utf8');
    this.#database = database;
    writeFileSync(this.statements, '');
    const withheld = options.withholdsProposals ? this.victim.address : '';
    const env = {
      ...process.env,
      [STATEMENTS_FILE]: this.statements,
      [VICTIM_RECORD]: join(network.home(1).signer, 'record'),
      [WITHHELD_PROPOSER]: withheld,
      [AWAITS_DOUBLE_SIGN]: options.awaitsDoubleSign ? 'yes' : '',
    };
    this.#observer = fork(OBSERVER, ['host'], { execArgv: [], detached: true, stdio: ['ignore', 2, 2, 'ipc'], env });
    this.#observer.on('message', ({ failure }: HostNotice) => (this.#failure ??= failure));
    this.#ended = once(this.#observer, 'exit').then(([code, signal]) => (this.#failure ??= `exit (${signal ?? code})`));
  }

  /** Resolves when the observer's validators run. */
  static async open(options: SweepNetworkOptions): Promise<SweepNetwork> {
    const { timeoutMs, genesis = {} } = options;
    const directory = temporaryDirectory();
    const database = await startEmbedded({ home: directory, log: createLog('sweep', { level: 'silent' }) });
    let stage: SweepNetwork | undefined;
    try {
      const config = { consensus: { timeout_ms: timeoutMs, timeout_cap_ms: 2 * timeoutMs, resend_ms: RESEND_MS } };
      const network = await TestNetwork.create(directory, {
        validators: 4,
        databaseUrl: database.url,
        genesis,
        config,
      });
      doubleFirstStake(network);
      stage = new SweepNetwork(network, database, options);
      for (const node of network.nodes.slice(1)) await stage.#observe(node);
      return stage;
    } catch (error) {
      await (stage?.close() ?? database.stop());
      throw error;
    }
  }

  /** @throws if the observer or one of its validators has ended */
  #assertObserving(): void {
    if (this.#failure !== undefined) throw new Error(`the observer failed: ${this.#failure}`);
  }

  /** Shuts the observer down gracefully, so that it records its missed messages. @throws if it had already failed */
  async endObserver(): Promise<void> {
    this.#assertObserving();
    this.#observer.kill('SIGTERM');
    await this.#ended;
  }

  /** Stops the nodes, the observer and the database server. */
  async close(): Promise<void> {
    this.#observer.kill('SIGKILL');
    await Promise.all([this.#ended, this.network.stop()]);
    await this.#database.stop();
  }

  async #observe({ home, log }: NodeStatus): Promise<void> {
    mkdirSync(dirname(log), { recursive: true });
    this.#observer.send({ action: 'start', home, log } satisfies HostRequest);
    await Promise.race([once(this.#observer, 'message'), this.#ended]);
    this.#assertObserving();
  }
}

function doubleFirstStake(network: TestNetwork): void {
  const file = readFileSync(network.home(1).genesis, 'utf8');
  const { validators } = JSON.parse(file) as { validators: { address: string; staked_amount: string }[] };
  const first = validators.find(({ address }) => address === network.node(1).address)!;
  first.staked_amount = String(2n * BigInt(first.staked_amount));
  // The stake pool is derived from the stakes.
  for (const number of network.numbers) editGenesis(network.home(number), { validators, pools: [] });
}
