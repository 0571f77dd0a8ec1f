/**
 * Measures whether event subscribers slow a network down. Compares block intervals under the same load without and
 * with subscribers, some of which read slowly.
 */
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { scrape } from './support/exposition.ts';
import { formatIntervals, measureBlockIntervals } from './support/intervals.ts';
import { describeMachine, today, withLocalnet, writeResult } from './support/measure.ts';
import { parseOptions } from './support/options.ts';

const WARM_UP_MS = 15_000;
/** All event types. */
const EVENTS = 'block,transaction,validators,consensus,actor,node';
/** Bytes per second that a slow client reads. */
const SLOW_BYTES = 1_024;

const flags = parseOptions(
  {
    clients: 200,
    slow: 20,
    /** Length of each measurement window. */
    seconds: 120,
    load: '200',
    validators: '4',
  },
  ['slow'],
);

/** Subscribers of one node, which count the events that they receive. */
class Subscribers {
  readonly #clients: WebSocket[] = [];
  readonly #timers: NodeJS.Timeout[] = [];
  events = 0;
  lost = 0;

  async join(url: string, isSlow: boolean): Promise<void> {
    const client = new WebSocket(`${url.replace('http', 'ws')}/v1/subscribe?events=${EVENTS}`);
    this.#clients.push(client);
    client.on('error', () => undefined);
    await once(client, 'open');
    if (isSlow) return this.#slowDown(client);
    client.on('message', () => this.events++);
    client.on('close', () => this.lost++);
  }

  disconnect(): void {
    for (const timer of this.#timers) clearInterval(timer);
    for (const client of this.#clients) client.removeAllListeners('close').terminate();
  }

  #slowDown(client: WebSocket): void {
    const { _socket: socket } = client as unknown as { _socket: Socket };
    socket.pause();
    this.#timers.push(setInterval(() => socket.read(SLOW_BYTES), 1_000));
  }
}

await withLocalnet(['--validators', flags.validators, '--load', flags.load], async (network) => {
  await sleep(WARM_UP_MS);
  const without = await measureBlockIntervals(network, flags.seconds);
  const subscribers = new Subscribers();
  const { clients, slow } = flags;
  const node = network.node(1);
  for (let number = 0; number < clients; number++) await subscribers.join(node.rpc_url, number < slow);
  const among = await measureBlockIntervals(network, flags.seconds);
  const ended = await scrape(node.metrics_url, 'potoroo_rpc_subscribers_ended_total');
  const cut = ended.find(({ labels }) => Object.values(labels).includes('SUBSCRIBER_TOO_SLOW'))?.value ?? 0;
  subscribers.disconnect();
  const result = { without, among, clients, slow, cut, lost: subscribers.lost };
  writeResult(
    flags.out,
    'subscribers',
    result,
    `# Subscribers, ${today()}

\`potoroo localnet --validators ${flags.validators} --load ${flags.load}\` on ${describeMachine()}. The nodes, the load generator and the clients share this machine.
${clients} clients subscribe to all events of one validator over WebSocket, and ${slow} of them read only ${SLOW_BYTES} bytes per second. The
table shows block intervals in ms, over windows of ${flags.seconds} s.

${formatIntervals('subscribers', [
  ['none', without],
  [`${clients}`, among],
])}
Disconnected with \`SUBSCRIBER_TOO_SLOW\`: ${cut}. Other disconnects: ${subscribers.lost}. Events delivered: ${subscribers.events}.
`,
  );
});
