import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { HOSTILE_SETTINGS } from '#actors/pocket/persistence/testing/hostile-settings.ts';
import { type EmbeddedDatabase, startEmbedded } from '#runtime/io/postgres/embedded/embedded.ts';
import { createLog } from '#runtime/logging/logging.ts';
import type { ConfigChanges } from '#test/support/edit-config.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import { databaseProcesses } from '#test/support/networks/database-processes.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import type { ScenarioContext } from '#test/support/scenario.ts';
import { ARCHIVE_NODES, KEPT_BLOCKS, NODES } from './plan.ts';

const LOAD_PAUSE_MS = 1_500;

const isOnSharedServer = (number: number): boolean => number % 2 === 0;

/**
 * Four validators in processes of their own. Nodes 1 and 3 have embedded servers, and nodes 2 and 4 share an external
 * one with unfavourable defaults. So each kind of server has an archive and a pruned node.
 */
export class StormNetwork {
  readonly network: TestNetwork;
  readonly #server: EmbeddedDatabase;
  readonly #transfers: number;

  private constructor(network: TestNetwork, server: EmbeddedDatabase, transfers: number) {
    this.network = network;
    this.#server = server;
    this.#transfers = transfers;
  }

  /** @param transfers the size of each batch of the load */
  static async start({ directory, defer }: ScenarioContext, transfers: number): Promise<StormNetwork> {
    const log = createLog('storm', { level: 'silent' });
    const server = await startEmbedded({ home: join(directory, 'server'), log, settings: HOSTILE_SETTINGS });
    defer(() => server.stop());
    const network = await TestNetwork.start(join(directory, 'network'), {
      validators: NODES,
      mode: 'process',
      genesis: WITH_OUTAGES,
      config: (number) => configOf(number, server.url),
    });
    defer(() => network.stop());
    return new StormNetwork(network, server, transfers);
  }

  /** Has a node acknowledge a batch of transfers, which starts a block. Returns their hashes. */
  submit(number: number): Promise<string[]> {
    return this.network.driver.submit(this.network.client(number), this.#transfers);
  }

  /** Submits batches to the running nodes in turn while work goes on. It waits for no block, as the chain may halt. */
  async underLoad(work: Promise<void>): Promise<void> {
    let isDone = false;
    const done = work.finally(() => (isDone = true));
    const load = async (): Promise<void> => {
      for (let turn = 0; !isDone; turn++) {
        const { running } = this.network;
        // The node may go down, and stay down for longer than a submission is repeated.
        if (running.length > 0) await this.submit(running[turn % running.length]!).catch(() => undefined);
        await Promise.race([done, sleep(LOAD_PAUSE_MS)]);
      }
    };
    await Promise.all([done, load()]);
  }

  /** Kills a node's database server, once that has restarted after the previous fault. */
  async killServer(number: number): Promise<void> {
    await this.network.until('a server to kill', () => {
      const pid = isOnSharedServer(number) ? this.#server.pid : databaseProcesses(this.network.node(number).home)[0];
      assert.ok(pid);
      return process.kill(pid, 'SIGKILL');
    });
  }

  /** Resolves when all nodes have committed this many blocks above the highest of them. Returns that height. */
  async advanceAll(blocks: number): Promise<number> {
    const { network } = this;
    const goal = Math.max(...(await Promise.all(network.numbers.map((number) => network.height(number))))) + blocks;
    await network.advanceTo(goal);
    await network.reaches(goal);
    return goal;
  }
}

/** The last node also prunes by itself. States for proofs would hold pruning back. */
function configOf(number: number, sharedUrl: string): ConfigChanges {
  return {
    database: {
      ...(isOnSharedServer(number) && { url: sharedUrl, schema: `node_${number}` }),
      ...(number > ARCHIVE_NODES && { proof_heights: 0, retention: number === NODES ? 2 * KEPT_BLOCKS : 'archive' }),
    },
  };
}
