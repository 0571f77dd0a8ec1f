import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { listUnconfirmedTxs } from '#api/routes/transactions/transactions.ts';
import { type NodeCommand, serveControl } from '#local-network/control.ts';
import { type LocalnetStatus, localnetLayout, type NodeStatus, writeStatus } from '#local-network/files.ts';
import { published } from '#local-network/localnet.ts';
import { type NetworkOptions, prepareNetwork } from '#local-network/setup/network.ts';
import type { ControlServer } from '#runtime/io/control-socket.ts';
import { assertOneChain } from '../checks/load.ts';
import type { Poll } from '../command.ts';
import { type ConfigChanges, setConfig } from '../edit-config.ts';
import { ChainDriver, ON_DEMAND } from './chain-driver.ts';
import { NetworkView } from './network-view.ts';
import { createNode, type Mode, type TestNode } from './test-node.ts';

/** The options of `potoroo localnet`. By default there is one validator, and no relay role. */
export interface TestNetworkOptions extends Omit<NetworkOptions, 'genesis'> {
  /** Default: `shared`. */
  readonly mode?: Mode | ((number: number) => Mode);
  /** Entries that replace those of `ON_DEMAND` and of a local network. */
  readonly genesis?: object;
  readonly config?: ConfigChanges | ((number: number) => ConfigChanges);
}

export interface DriveOptions {
  /** The node that gets the transfers. Default: the first that is running. */
  readonly via?: number;
  /** The transfers of each step. Default: 1. */
  readonly transfers?: number;
}

/** Many sessions or epochs of a local network. */
const MAX_STEPS = 200;

/** A chain that stands still is not out of date, and an actor that waits for the CPU has not stalled. */
const PATIENT: ConfigChanges = {
  servicer: { max_chain_age_ms: 2 * ON_DEMAND.empty_block_interval_ms },
  supervision: { stall_timeout_ms: 60_000 },
};

/**
 * The network of a test. Its chain advances only when it gets a transaction, so a window of blocks closes when the test
 * closes it. Claims, proofs and reports cause no block: they wait for the next one. The directory is that of a local
 * network, so commands work with `--dir`.
 */
export class TestNetwork extends NetworkView {
  /** The exits of nodes, other than by `control`. A node in a process of its own is then restarted. */
  readonly exits: string[] = [];
  readonly #nodes: TestNode<NodeStatus>[] = [];
  readonly #prepared: LocalnetStatus;
  #driver: ChainDriver | undefined;
  #control: ControlServer | undefined;
  #failure: string | undefined;

  private constructor(directory: string, prepared: LocalnetStatus) {
    super(directory);
    this.#prepared = prepared;
  }

  /** Creates a network, and resolves when every node has its first block. After a failure, no node is left running. */
  static async start(directory: string, options: TestNetworkOptions = {}): Promise<TestNetwork> {
    const network = await TestNetwork.create(directory, options);
    try {
      await network.control('start', ...network.numbers);
      await network.reaches(await network.advanceTo(1));
      return network;
    } catch (error) {
      await network.stop();
      throw error;
    }
  }

  /** Creates a network whose nodes stay stopped, so that a test can edit their homes. */
  static async create(directory: string, { mode, genesis, config = {}, ...options }: TestNetworkOptions = {}) {
    const entries = join(directory, 'genesis-entries.json');
    mkdirSync(directory, { recursive: true });
    writeFileSync(entries, JSON.stringify({ ...ON_DEMAND, ...genesis }));
    const local = { validators: 1, relays: false, ...options, genesis: entries };
    const network = await TestNetwork.adopt(directory, await prepareNetwork(localnetLayout(directory), local), mode);
    for (const number of network.numbers) {
      setConfig(network.home(number), PATIENT);
      setConfig(network.home(number), typeof config === 'function' ? config(number) : config);
    }
    return network;
  }

  /** Takes over a stopped local network as it is. */
  static async adopt(directory: string, status: LocalnetStatus, mode: TestNetworkOptions['mode'] = 'shared') {
    const network = new TestNetwork(directory, status);
    for (const node of status.nodes) network.#place(node, typeof mode === 'function' ? mode(node.number) : mode);
    network.#control = await serveControl(network.layout, ({ action, node }) => network.control(action, node));
    network.#publish();
    return network;
  }

  override get status(): LocalnetStatus {
    const nodes = this.#nodes.map(({ status }) => status);
    return { ...this.#prepared, nodes, pid: this.#control ? process.pid : null, control: this.#control?.path ?? null };
  }

  get numbers(): number[] {
    return this.nodes.map(({ number }) => number);
  }

  get running(): number[] {
    return this.numbers.filter((number) => this.node(number).state === 'running');
  }

  get output(): string {
    return [...this.exits, ...this.nodes.map(({ number, state, log }) => `node ${number}, ${state}: ${log}`)].join(
      '\n',
    );
  }

  /** It is created on first use, because a test may edit the genesis before the start. */
  get driver(): ChainDriver {
    this.#driver ??= new ChainDriver(this.layout);
    return this.#driver;
  }

  assertRunning(): void {
    if (this.#failure !== undefined) throw new Error(this.#failure);
  }

  override async control(action: NodeCommand['action'], ...numbers: number[]): Promise<void> {
    // A test that starts a node after an exit has expected that exit.
    if (action === 'start' && this.#control !== undefined) this.#failure = undefined;
    await Promise.all(numbers.map((number) => this.process(number)[action]()));
  }

  process(number: number): TestNode<NodeStatus> {
    return this.#nodes[number - 1]!;
  }

  /** Stops a node, and starts it in another mode. */
  async restartAs(number: number, mode: Mode): Promise<void> {
    await this.control('stop', number);
    this.#place(this.node(number), mode);
    await this.control('start', number);
  }

  /** Commits transfers until the node that gets them has this height. Returns its height, which may be two more. */
  async advanceTo(goal: number, { via = this.running[0] ?? 1, transfers = 1 }: DriveOptions = {}): Promise<number> {
    let height = await this.height(via);
    while (height < goal) height = await this.driver.commit(this.client(via), transfers, () => this.assertRunning());
    return height;
  }

  /** Like `advanceTo`, by this many blocks. */
  async advance(blocks = 1, options: DriveOptions = {}): Promise<number> {
    const { via = this.running[0] ?? 1 } = options;
    return this.advanceTo((await this.height(via)) + blocks, { ...options, via });
  }

  /** Advances until something holds that depends on blocks alone. Use `until` for what takes time. */
  async advanceUntil<T>(what: string, poll: Poll<T>, options: DriveOptions = {}): Promise<T> {
    for (let steps = 0; ; steps++) {
      const found = await poll();
      if (found !== undefined && found !== false) return found;
      if (steps === MAX_STEPS) throw new Error(`not after ${MAX_STEPS} blocks or more: ${what}\n${this.output}`);
      await this.advance(1, options);
    }
  }

  /** Keeps the chain advancing while work goes on that waits for blocks, or must meet a load. */
  async advanceDuring<T>(work: Promise<T>, options: DriveOptions & { pauseMs?: number } = {}): Promise<T> {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    const drive = async (): Promise<void> => {
      while (!isDone) {
        await this.advance(1, options);
        await Promise.race([done, sleep(options.pauseMs ?? 250)]);
      }
    };
    return (await Promise.all([done, drive()]))[0];
  }

  /** The number of transactions in a node's mempool. */
  async pending(number: number): Promise<number> {
    return (await this.client(number).call(listUnconfirmedTxs, { per_page: 1 })).total_txs;
  }

  /** Asserts that these nodes have the same chain, with each acknowledged transfer once. They need all blocks. */
  async assertAgreement(numbers = this.running): Promise<void> {
    for (const number of numbers) {
      await this.until(`an empty mempool on node ${number}`, async () => (await this.pending(number)) === 0);
    }
    const to = Math.max(...(await Promise.all(numbers.map((number) => this.height(number)))));
    await this.reaches(to, numbers);
    await assertOneChain(
      numbers.map((number) => this.client(number)),
      to,
      this.driver.accepted,
    );
  }

  /** Stops all nodes, and ends every wait. The directory stays. */
  async stop(): Promise<void> {
    if (this.#control === undefined) return;
    this.#failure ??= 'the network was stopped';
    this.#control.close();
    this.#control = undefined;
    await this.control('stop', ...this.numbers);
    this.#publish();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  #place(status: NodeStatus, mode: Mode): void {
    const note = (text: string): void => {
      this.exits.push(text);
      if (mode === 'shared') this.#failure ??= text;
    };
    this.#nodes[status.number - 1] = createNode(mode, { status, published, note, changed: () => this.#publish() });
  }

  #publish(): void {
    writeStatus(this.layout, this.status);
  }
}
