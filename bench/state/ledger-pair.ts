import assert from 'node:assert/strict';
import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { splitBlock, splitBody } from '#chain/blocks/body.ts';
import { joinByteList } from '#chain/encoding/byte-list.ts';
import { coresBetween, readCpuTimes } from '../cluster/threads.ts';
import type { LedgerCommands } from './ledger-node.ts';

/** The transactions in one submission or gossip message. */
const LIST_TRANSACTIONS = 120;

export interface LedgerCpu {
  readonly node_us: number;
  /** V8's compiler and collector, and the thread of the index. */
  readonly helpers_us: number;
  readonly database_us: number;
}

/** A process of `ledger-node.ts`. It takes one command at a time. */
class LedgerProcess {
  readonly child: ChildProcess;
  readonly exited: Promise<unknown>;

  constructor(checkout: string) {
    this.child = fork(new URL('./ledger-node.js', import.meta.url), { cwd: checkout, serialization: 'advanced' });
    this.exited = once(this.child, 'exit');
  }

  call<K extends keyof LedgerCommands>(name: K, ...body: Parameters<LedgerCommands[K]>): ReturnType<LedgerCommands[K]> {
    return this.send([name, ...body]) as ReturnType<LedgerCommands[K]>;
  }

  async send(message: object | string): Promise<unknown> {
    this.child.send(message);
    const failed = this.exited.then(() => assert.fail('a node ended before it replied'));
    const [[reply]] = await Promise.race([once(this.child, 'message'), failed]);
    return reply;
  }
}

/** Two builds on one chain. One takes submissions and proposes; the other takes their gossip and executes the blocks. */
export class LedgerPair {
  height = 0n;
  leader: LedgerProcess;
  #replica: LedgerProcess;
  readonly #nodes: LedgerProcess[];

  constructor(first: string, second: string) {
    this.leader = new LedgerProcess(first);
    this.#replica = new LedgerProcess(second);
    this.#nodes = [this.leader, this.#replica];
  }

  async start(genesis: string): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.send(genesis)));
  }

  async stop(): Promise<void> {
    for (const { child } of this.#nodes) if (child.connected) child.disconnect();
    await Promise.all(this.#nodes.map(({ exited }) => exited));
  }

  swapRoles(): void {
    [this.leader, this.#replica] = [this.#replica, this.leader];
  }

  /** Takes one block, or more on an overloaded machine. @param due the number that are not plain transfers */
  async commit(transactions: readonly Uint8Array[], due = transactions.length): Promise<void> {
    const lists = Array.from({ length: Math.ceil(transactions.length / LIST_TRANSACTIONS) }, (_, n) =>
      joinByteList(transactions.slice(n * LIST_TRANSACTIONS, (n + 1) * LIST_TRANSACTIONS)),
    );
    await this.leader.call('submit', lists);
    await this.#replica.call('gossip', { lists, due });
    for (let left = transactions.length; left > 0; ) {
      const count = await this.#advance();
      assert.ok(count > 0, `${left} admitted transactions were not proposed`);
      left -= count;
    }
  }

  async advanceTo(height: bigint): Promise<void> {
    while (this.height < height) await this.#advance();
  }

  /** The CPU time of each build during the work, divided by a number of messages. */
  async measure(messages: number, work: () => Promise<void>): Promise<LedgerCpu[]> {
    const pids = this.#nodes.map(({ child }) => child.pid!);
    const before = readCpuTimes(pids);
    await work();
    return readCpuTimes(pids).map((after, index) => {
      const cpu = { node_us: 0, helpers_us: 0, database_us: 0 };
      for (const [thread, us] of Object.entries(coresBetween(before[index]!, after, messages / 1e6))) {
        cpu[thread.startsWith('postgres') ? 'database_us' : thread === 'main' ? 'node_us' : 'helpers_us'] += us;
      }
      return cpu;
    });
  }

  async assertSameRows(): Promise<void> {
    const [first, second] = await Promise.all(this.#nodes.map((node) => node.call('digests')));
    assert.deepEqual(first, second);
  }

  /** Returns the number of transactions in the block. */
  async #advance(): Promise<number> {
    const block = await this.leader.call('lead');
    await this.#replica.call('follow', block);
    this.height++;
    return splitBody(splitBlock(block).body).starts.length;
  }
}
