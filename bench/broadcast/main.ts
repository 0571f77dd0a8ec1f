/** Measures what a broadcast costs: on real sockets for small networks, and in the simulators for all sizes. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { DEFAULT_LINKS, type Method, simulate } from '#test/simulators/raintree/simulate.ts';
import { SocketMesh, type SocketOutcome } from '#test/simulators/raintree/sockets.ts';
import { describeMachine, ROOT, today, writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { table, whole } from '../support/table.ts';

const SIZES = [4, 16, 100, 1_000];
/** More hosts do not fit one process, and the consensus simulator takes at most 100 validators. */
const SOCKET_SIZES = [4, 16];
const CONSENSUS_SIZES = [4, 16, 100];
const SOCKET_RUNS = 11;
const METHODS: readonly (readonly [Method, string])[] = [
  ['tree', 'RainTree'],
  ['gossipsub', 'gossipsub'],
  ['gossipsub_idontwant', 'gossipsub, IDONTWANT'],
  ['direct', 'direct'],
];
const FAULTS = [
  { faults: '33 % dead', dead: 0.33, silent: 0 },
  { faults: '10 % silent', dead: 0, silent: 0.1 },
  { faults: '33 % silent', dead: 0, silent: 0.33 },
];
const CONSENSUS_OPTIONS = ['--faults', 'none', '--election', 'round_robin', '--time', '8000', '--json'];

const flags = parseOptions({});

function simulateRow(nodes: number, [method, name]: (typeof METHODS)[number], faults = { dead: 0, silent: 0 }) {
  const seeds = nodes > 100 ? 3 : 20;
  return { nodes, name, ...faults, ...simulate(method, { nodes, ...faults, ...DEFAULT_LINKS }, [1, seeds]) };
}

/** The run with the median CPU time. */
async function measureSockets(nodes: number, mode: 'always' | 'off') {
  console.error(`${nodes} hosts with p2p.tree = ${mode}`);
  await using mesh = await SocketMesh.start(nodes, mode);
  const runs: SocketOutcome[] = [];
  for (let run = 0; run < SOCKET_RUNS; run++) runs.push(await mesh.broadcast(DEFAULT_LINKS.sizeBytes));
  runs.sort((a, b) => a.cpu_ms - b.cpu_ms);
  return { nodes, name: mode === 'off' ? 'direct' : 'RainTree', ...runs[SOCKET_RUNS >> 1]! };
}

async function simulateBlockBytes(nodes: number): Promise<number> {
  console.error(`consensus of ${nodes} validators`);
  const args = [join(ROOT, 'test/simulators/consensus/run.ts'), '--nodes', String(nodes), ...CONSENSUS_OPTIONS];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return JSON.parse(stdout).bytes_per_node_and_block;
}

const megabytes = (bytes: number): string => (bytes / 1e6).toFixed(2);

const sockets = [];
for (const nodes of SOCKET_SIZES)
  sockets.push(await measureSockets(nodes, 'always'), await measureSockets(nodes, 'off'));
const pendingBlocks = Promise.all(
  CONSENSUS_SIZES.map(async (nodes) => ({ nodes, bytes: await simulateBlockBytes(nodes) })),
);
console.error('simulated broadcasts');
const healthy = SIZES.flatMap((nodes) => METHODS.map((method) => simulateRow(nodes, method)));
const faulty = [100, 1_000].flatMap((nodes) =>
  FAULTS.flatMap((one) => METHODS.slice(0, 2).map((method) => ({ ...simulateRow(nodes, method, one), ...one }))),
);
const blocks = await pendingBlocks;

writeResult(
  flags.out,
  'broadcast',
  { healthy, faulty, sockets, blocks },
  `# Broadcast, ${today()}

\`npm run bench -- broadcast\` on ${describeMachine()}.

The leader sends one block of 500 KB (2,000 transfers). Copies per node are those that an honest validator receives. With the default
\`p2p.tree\`, this block takes the tree from 10 validators on, and is sent directly in smaller networks.

## Simulated, without faults

Every row is simulated, with uplinks of 100 Mbit/s and one-way latencies of 5 to 146 ms. RainTree is the product's core, and gossipsub is
[a model](../../docs/protocol/p2p.md#simulate-a-broadcast). Bytes and copies are means over 20 seeds (3 at 1,000 validators). The time is
the median until the last honest validator has the block.

${table(
  ['validators', 'method', 'leader sends, MB', 'mean sent per node, MB', 'copies per node', 'most hops', 'seconds'],
  healthy.map((row) => [
    whole(row.nodes),
    row.name,
    megabytes(row.leader_bytes),
    megabytes(row.bytes_per_node),
    row.copies_per_node.toFixed(2),
    row.hops_max,
    row.seconds_median.toFixed(2),
  ]),
)}
## Simulated, with faults

Dead validators answer nothing. Silent ones claim to have the block and never send it. Coverage is that of the worst seed.

${table(
  ['validators', 'faults', 'method', 'coverage', 'copies per node', 'seconds', 'worst seed, seconds'],
  faulty.map((row) => [
    whole(row.nodes),
    row.faults,
    row.name,
    `${Number((100 * row.coverage_min).toFixed(2))} %`,
    row.copies_per_node.toFixed(2),
    row.seconds_median.toFixed(2),
    row.seconds_max.toFixed(2),
  ]),
)}
## Measured on real sockets

Real p2p hosts with libp2p, Noise and yamux over loopback. Each row is the median run of ${SOCKET_RUNS}. All hosts share one thread and no link
limits them, so the table gives their combined CPU time instead of the time on a network.

${table(
  ['validators', 'method', 'leader sends, MB', 'copies per node', 'CPU time of all hosts, ms'],
  sockets.map((row) => [row.nodes, row.name, megabytes(row.leader_bytes), row.copies_per_node.toFixed(2), row.cpu_ms]),
)}
## Simulated consensus traffic

Bytes sent per validator and nearly empty block, from \`npm run sim -- --nodes N ${CONSENSUS_OPTIONS.join(' ')}\`.
It uses neither trees nor certificate references.

${table(
  ['validators', 'bytes'],
  blocks.map((row) => [row.nodes, whole(row.bytes)]),
)}`,
);
