/** Real nodes on a state that has reached its limit: one starts and writes a snapshot, and another joins from that. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seedOf, testGenesis, VALIDATOR } from '#actors/pocket/persistence/testing/harness.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { createHome } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import { createKey } from '#keys/keystore.ts';
import { choosePorts, type NodePorts } from '#local-network/ports.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, potorooOrThrow } from '#test/support/command.ts';
import { RunningCommand } from '#test/support/running-command.ts';
import { scrape } from '../support/exposition.ts';
import { ProcessTable } from '../support/processes.ts';
import { residentMb } from '../support/resource-usage.ts';
import { table } from '../support/table.ts';

const FILL_BLOCKS = 20;
/** The first snapshot follows the start closely, and the second comes after the measurement. */
const SNAPSHOT_HEIGHT = FILL_BLOCKS + 1;
const EMPTY_BLOCK_MS = 15_000;
const POLL_MS = 1_000;
const STEP_LIMIT_MS = 1_800_000;

export interface FullStep {
  readonly step: string;
  readonly wall_s: number;
  /** Of the node and its database. */
  readonly cpu_s: number;
  /** Of the node without its database: after the step, and the most since its start. */
  readonly rss_mb: number;
  readonly peak_rss_mb: number;
  readonly restarts: number;
}

class BenchNode {
  readonly #home: string;
  readonly #ports: NodePorts;
  readonly #process: RunningCommand;
  #cpuSeconds = 0;

  constructor(home: string, ports: NodePorts) {
    this.#home = home;
    this.#ports = ports;
    this.#process = new RunningCommand('start', '--home', home);
  }

  /** Waits until a metric has reached a value. */
  async measure(step: string, metric: string, value: number): Promise<FullStep> {
    const beganMs = performance.now();
    while ((await this.#read(metric)) < value) {
      if (performance.now() - beganMs > STEP_LIMIT_MS || this.#process.hasExited) {
        throw new Error(`${step} did not finish:\n${this.#process.output}`);
      }
      await sleep(POLL_MS);
    }
    const wall_s = (performance.now() - beganMs) / 1_000;
    const [{ pid }, before] = [this.#process, this.#cpuSeconds];
    this.#cpuSeconds = new ProcessTable().cpuOfTree(pid);
    const { restarts } = JSON.parse((await potoroo('status', '--json', '--home', this.#home)).stdout);
    const memory = { rss_mb: residentMb(pid, 'VmRSS'), peak_rss_mb: residentMb(pid, 'VmHWM') };
    const result = { step, wall_s, cpu_s: this.#cpuSeconds - before, ...memory, restarts };
    process.stderr.write(`${JSON.stringify(result)}\n`);
    return result;
  }

  stop(): Promise<unknown> {
    return this.#process.end('SIGTERM');
  }

  /** 0 while the node does not respond. */
  async #read(metric: string): Promise<number> {
    const [sample] = await scrape(`http://127.0.0.1:${this.#ports.metrics}`, metric).catch(() => []);
    return sample?.value ?? 0;
  }
}

/** Apart from ports and peers, only the heights of snapshots differ from the default configuration. */
async function writeHome(home: string, genesis: string, ports: NodePorts, peers: string[]): Promise<void> {
  const config = {
    version: 1 as const,
    p2p: { listen: [`/ip4/127.0.0.1/tcp/${ports.p2p}`], peers },
    rpc: { port: ports.rpc },
    telemetry: { port: ports.metrics },
    database: { snapshot_interval_blocks: SNAPSHOT_HEIGHT },
    consensus: { snapshot_threshold_blocks: FILL_BLOCKS / 2 },
  };
  createHome(home, { config, genesis });
  const seed = seedOf(peers.length === 0 ? VALIDATOR : 1);
  await createKey(homeLayout(home).keys, { name: 'validator', seed, unencrypted: true });
}

/** The signer would stop at staged votes that it has not recorded. A first start creates its record. */
async function acceptStagedVotes(home: string): Promise<void> {
  const node = new RunningCommand('start', '--home', home);
  await node.waitForOutput(/: rpc http/);
  await node.end('SIGTERM');
  await potorooOrThrow('signer', 'accept', '--home', home, '--sole-signer', '--unsigned-from', String(FILL_BLOCKS + 1));
}

export async function measureFullState(maxBytes: number): Promise<FullStep[]> {
  const directory = temporaryDirectory();
  const [first, second] = [join(directory, 'first'), join(directory, 'second')];
  const ports = (await choosePorts(2, [])) as [NodePorts, NodePorts];
  const genesis = JSON.stringify({
    ...JSON.parse(testGenesis().replace('localhost:1', `127.0.0.1:${ports[0].p2p}`)),
    protocol_version: LATEST_VERSION,
    empty_block_interval_ms: EMPTY_BLOCK_MS,
    params: { max_state_bytes: String(maxBytes) },
  });
  const nodes: BenchNode[] = [];
  try {
    await writeHome(first, genesis, ports[0], []);
    await writeHome(second, genesis, ports[1], [`/ip4/127.0.0.1/tcp/${ports[0].p2p}`]);
    const filling = fork(new URL('./fill.ts', import.meta.url), [first, String(maxBytes), String(FILL_BLOCKS)]);
    if ((await once(filling, 'close'))[0] !== 0) throw new Error('the state could not be filled');
    await acceptStagedVotes(first);
    const height = 'potoroo_persistence_height';
    nodes.push(new BenchNode(first, ports[0]));
    const start = await nodes[0]!.measure('start', height, FILL_BLOCKS);
    const snapshot = await nodes[0]!.measure(
      'write a snapshot',
      'potoroo_persistence_snapshot_height',
      SNAPSHOT_HEIGHT,
    );
    nodes.push(new BenchNode(second, ports[1]));
    return [start, snapshot, await nodes[1]!.measure('join from the snapshot', height, SNAPSHOT_HEIGHT + 1)];
  } finally {
    await Promise.all(nodes.map((node) => node.stop()));
  }
}

export function stepTable(steps: readonly FullStep[]): string {
  return table(
    ['step', 'wall time, s', 'CPU time, s', 'resident memory after it, MB', 'peak so far, MB', 'actor restarts'],
    steps.map(({ step, ...figures }) => [step, ...Object.values(figures).map((value) => value.toFixed(0))]),
  );
}
