/**
 * Measures whether event subscribers slow a network down. Compares block intervals under the same load without and
 * with subscribers, some of which read slowly.
 */
import { once } from 'node:events';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { WebSocket } from 'ws';
import { sumMetric } from '../local-network/node-observer.ts';
import { formatIntervalCells, measureBlockIntervals } from './support/intervals.ts';
import { describeMachine, machine, RESULTS, today, withNetwork, writeResult } from './support/measure.ts';

const WARM_UP_MS = 15_000;
/** All event types. */
const EVENTS = 'block,transaction,validators,consensus,actor,node';
/** Bytes per second that a slow client reads. */
const SLOW_BYTES = 1_024;

const { values: flags } = parseArgs({
  options: {
    clients: { type: 'string', default: '200' },
    slow: { type: 'string', default: '20' },
    /** Length of each measurement window. */
    seconds: { type: 'string', default: '120' },
    load: { type: 'string', default: '200' },
    validators: { type: 'string', default: '4' },
    out: { type: 'string', default: RESULTS },
  },
});

/** Subscribers of one node, which count the events that they receive. */
class Subscribers {
  readonly #clients: WebSocket[] = [];
  readonly #pulses: NodeJS.Timeout[] = [];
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
    for (const pulse of this.#pulses) clearInterval(pulse);
    for (const client of this.#clients) client.removeAllListeners('close').terminate();
  }

  #slowDown(client: WebSocket): void {
    const { _socket: line } = client as unknown as { _socket: Socket };
    line.pause();
    this.#pulses.push(setInterval(() => line.read(SLOW_BYTES), 1_000));
  }
}

await withNetwork(['--validators', flags.validators, '--load', flags.load], async (network) => {
  await network.allRunning();
  await sleep(WARM_UP_MS);
  const without = await measureBlockIntervals(network, Number(flags.seconds));
  const crowd = new Subscribers();
  const [clients, slow] = [Number(flags.clients), Number(flags.slow)];
  const node = network.node(1);
  for (let number = 0; number < clients; number++) await crowd.join(node.rpc_url, number < slow);
  const among = await measureBlockIntervals(network, Number(flags.seconds));
  const metrics = await (await fetch(`${node.metrics_url}/metrics`)).text();
  const ended = metrics.split('\n').filter((line) => /subscribers_ended_total.*TOO_SLOW/.test(line));
  const cut = sumMetric(ended.join('\n'), 'potoroo_rpc_subscribers_ended_total');
  crowd.disconnect();
  const result = { date: today(), machine: machine(), without, among, clients, slow, cut, lost: crowd.lost };
  writeResult(
    flags.out,
    'subscribers',
    result,
    `# Subscribers, ${result.date}

\`potoroo localnet --validators ${flags.validators} --load ${flags.load}\` on ${describeMachine(result.machine)}. The nodes, the load generator and the clients share this machine.
${clients} clients subscribe to all events of one validator over WebSocket, and ${slow} of them read only ${SLOW_BYTES} bytes per second. The
table shows block intervals in ms, over windows of ${flags.seconds} s.

| subscribers | blocks | transactions | p50 | p99 | max |
| --- | --- | --- | --- | --- | --- |
| none | ${formatIntervalCells(without)} |
| ${clients} | ${formatIntervalCells(among)} |

Disconnected with \`SUBSCRIBER_TOO_SLOW\`: ${cut}. Other disconnects: ${crowd.lost}. Events delivered: ${crowd.events}.
`,
  );
});
