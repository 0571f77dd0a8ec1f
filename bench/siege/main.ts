/**
 * Measures how a network performs while one node is flooded with idle connections, invalid peer messages and double
 * spends.
 */
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { formatIntervals, measureBlockIntervals } from '../support/intervals.ts';
import { describeMachine, today, withLocalnet, writeResult } from '../support/measure.ts';
import { parseOptions } from '../support/options.ts';
import { pssMb } from '../support/resource-usage.ts';
import { table } from '../support/table.ts';
import { DoubleSpender } from './double-spender.ts';
import { Flood } from './flood.ts';
import { IdleConnections } from './idle-connections.ts';

const WARM_UP_MS = 20_000;
/** Memory samples during the flood. Growth with its duration shows between samples. */
const PROBES = 4;

const flags = parseOptions(
  {
    /** Idle connections. */
    silent: 1_000,
    /** Invalid messages per second. */
    messages: 10_000,
    /** Length of each measurement window. */
    seconds: 120,
    /** Valid transfers per second. */
    load: '50',
  },
  ['silent', 'messages'],
);
const { seconds } = flags;

/** Memory of the flooded node, and of another one for comparison, because new nodes also grow. */
function memory(network: LocalNetwork): { flooded: number; other: number } {
  const mb = (number: number): number => Math.round(pssMb(network.node(number).pid!));
  return { flooded: mb(1), other: mb(3) };
}

async function underFlood(network: LocalNetwork) {
  // Real attackers would not compete for this machine's CPU.
  setPriority(constants.priority.PRIORITY_LOW);
  const node = network.node(1);
  const { network_id: networkId } = network.status;
  const [one, other] = seedsIn(join(network.directory, 'accounts'));
  const idle = new IdleConnections(flags.silent, [node.ports.p2p, node.ports.rpc]);
  const flood = new Flood({ address: node.p2p_address, networkId, rate: flags.messages });
  const urls = [node.rpc_url, network.node(2).rpc_url] as const;
  const spender = new DoubleSpender({ networkId, urls, target: node.address, seeds: [one!, other!] });
  const probes = Array.from({ length: PROBES }, (_, n) =>
    sleep((seconds * 1_000 * (n + 1)) / PROBES).then(() => memory(network)),
  );
  const intervals = await measureBlockIntervals(network, seconds);
  const memoryMb = await Promise.all(probes);
  idle.end();
  await Promise.all([flood.end(), spender.end()]);
  const { sent, identities } = flood;
  return { intervals, memory_mb: memoryMb, closed: idle.closed, sent, identities, accepted: spender.accepted };
}

await withLocalnet(['--load', flags.load], async (network) => {
  await sleep(WARM_UP_MS);
  const before = await measureBlockIntervals(network, seconds);
  const beforeMb = memory(network);
  const siege = await underFlood(network);
  const memories = [beforeMb, ...siege.memory_mb];
  const result = { before, before_mb: beforeMb, siege };
  const text = `# Siege, ${today()}

\`potoroo localnet --load ${flags.load}\` on ${describeMachine()}. The nodes, the load generator and the flood share this machine.
One validator receives ${flags.silent} idle connections, ${flags.messages} invalid messages per second from a peer that reconnects when it is
disconnected, and transfers from a double-spending client. The table shows block intervals in ms, over windows of ${seconds} s.

${formatIntervals('', [
  ['before', before],
  ['flooded', siege.intervals],
])}
${table(
  ['memory, MB', 'before', ...siege.memory_mb.map((_, n) => `after ${(seconds * (n + 1)) / PROBES} s`)],
  [
    ['the flooded node', ...memories.map(({ flooded }) => flooded)],
    ['another node', ...memories.map(({ other }) => other)],
  ],
)}
The node closed ${siege.closed} idle connections and disconnected the peer ${siege.identities - 1} times. The peer sent ${siege.sent} invalid messages. The node
admitted ${siege.accepted} transfers from the double-spending client.
`;
  writeResult(flags.out, 'siege', result, text);
});
