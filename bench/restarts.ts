/**
 * Measures the recovery time of every actor in a running network, from its crash until it is ready again, as timed by
 * the supervisor.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { waitUntilRunning } from '#cli/commands/actor/wait.ts';
import { percentile } from '#local-network/report.ts';
import { AdminClient, findActor } from '#nodes/admin.ts';
import { FAULTS, type Fault } from '#runtime/supervision/child-spec.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { describeMachine, today, withLocalnet, writeResult } from './support/measure.ts';
import { parseOptions } from './support/options.ts';
import { table } from './support/table.ts';

/** Time for the code to be optimized and the mesh to connect. */
const WARM_UP_MS = 10_000;
/** Allows for the slowest recovery, which rebuilds the state trie. */
const LIMIT_MS = 120_000;
/** Time for the other actors to notice the restart. */
const PAUSE_MS = 1_000;

const flags = parseOptions({
  /** Crashes per actor. */
  count: 20,
  load: '20',
  validators: '4',
  /** Comma-separated faults, used in turn. */
  by: 'throw',
});

interface Crash {
  readonly actor: string;
  readonly node: number;
  readonly by: Fault;
  readonly recovery_ms: number;
}

function isFault(text: string): text is Fault {
  return (FAULTS as readonly string[]).includes(text);
}

const faults = flags.by.split(',').filter(isFault);
if (faults.length < flags.by.split(',').length) throw new Error(`--by takes ${FAULTS.join(', ')}; not ${flags.by}`);

/** Crashes one actor of one node, and resolves when the whole node has recovered. */
async function crashActor(network: LocalNetwork, actor: string, node: number, by: Fault): Promise<Crash> {
  const admin = new AdminClient(network.node(node).home);
  const { incarnation: after } = findActor(await admin.status(), actor);
  await admin.kill(actor, by);
  const { recovery_ms } = await waitUntilRunning(admin, actor, { after, limitMs: LIMIT_MS });
  if (recovery_ms === null) throw new Error(`the supervisor of node ${node} does not know how long ${actor} was away`);
  await network.until('all actors serve', async () => (await admin.status()).every(({ up }) => up));
  await sleep(PAUSE_MS);
  return { actor, node, by, recovery_ms };
}

async function measure(network: LocalNetwork): Promise<Crash[]> {
  await sleep(WARM_UP_MS);
  // Not every node serves relays.
  const homes = new Map<string, number[]>();
  for (const { number, home } of network.nodes) {
    for (const { name } of await new AdminClient(home).status()) homes.set(name, [...(homes.get(name) ?? []), number]);
  }
  const crashes: Crash[] = [];
  // Rotate over actors and nodes, so that no actor crashes again while its supervisor still counts the last crash.
  for (let round = 0; round < flags.count; round++) {
    for (const [index, [actor, numbers]] of [...homes].entries()) {
      const number = numbers[(round + index) % numbers.length]!;
      const crash = await crashActor(network, actor, number, faults[round % faults.length]!);
      crashes.push(crash);
      process.stderr.write(`${actor} of node ${number} by ${crash.by}: ${Math.round(crash.recovery_ms)} ms\n`);
    }
  }
  return crashes;
}

function rowsOf(crashes: readonly Crash[]) {
  return [...new Set(crashes.map(({ actor }) => actor))].map((actor) => {
    const times = crashes.filter((crash) => crash.actor === actor).map((crash) => Math.round(crash.recovery_ms));
    const [p50Ms, p99Ms] = [percentile(times, 50), percentile(times, 99)];
    return { actor, n: times.length, p50_ms: p50Ms, p99_ms: p99Ms, max_ms: Math.max(...times) };
  });
}

const parameters = ['--validators', flags.validators, '--load', flags.load];
await withLocalnet(parameters, async (network) => {
  const crashes = await measure(network);
  const height = await network.height(1);
  const command = `potoroo localnet ${parameters.join(' ')}`;
  const actors = rowsOf(crashes);
  const text = `# Restarts, ${today()}

\`${command}\` on ${describeMachine()}. All nodes, their databases and the load driver share this machine.

The table shows the time from an actor's crash until it is ready again, as measured by its supervisor. Injected faults: ${[...new Set(crashes.map(({ by }) => by))].join(', ')}.
One actor crashes at a time, on each node in turn. The chain ended at height ${height}. Restarting persistence also restarts utility,
which depends on it. Percentiles use the nearest rank, so p99 equals the maximum below 100 crashes.

${table(['actor', 'crashes', 'p50 ms', 'p99 ms', 'max ms'], actors.map(Object.values))}`;
  writeResult(flags.out, 'restarts', { command, height, actors, crashes }, text);
});
