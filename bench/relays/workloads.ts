import { once } from 'node:events';
import { WebSocket } from 'ws';
import {
  decodeAnswers,
  decodeFrame,
  encodeFrame,
  FRAME,
  RELAYS_PATH,
  SUBPROTOCOL,
} from '#actors/pocket/relay/wire/frames.ts';
import { ANSWER, decodeRelayAnswers, encodeHttpRequest } from '#chain/relays/relay.ts';
import { HttpClient } from '#runtime/io/http/client.ts';
import { signedBatchOf } from '#test/support/relays/relay-transport.ts';
import { CACHED_SERVICE, type Deployment, MINED_SERVICE, type Role, SERVICER_KEY } from './deployment.ts';

/** Concurrent requests or batches, typical of a moderately loaded gateway. */
export const AT_ONCE = 32;
const LOGS_AT_ONCE = 8;
const CACHED_CALLS = 20;
const JSON_TYPE = { name: 'content-type', value: 'application/json' };
const PARAMS = '["0x5e9c4ab5ae2e2d4f","latest"]';
let addresses = 0;

/** Requests that are signed in advance, so that the client takes little CPU time during the measurement. */
export interface Load {
  readonly relays: number;
  /** Returns the latency of each request in ms. @throws if a relay is not served */
  run(): Promise<number[]>;
}

export interface Workload {
  readonly name: string;
  /** The processes whose CPU time counts. */
  readonly roles: readonly Role[];
  prepare(deployment: Deployment, count: number): Load;
}

/** The same client calls, sent directly, through the plain proxy, and through the gateway and the servicer. */
export interface Comparison extends Readonly<Record<'backend' | 'proxy' | 'gateway', Workload>> {
  readonly name: string;
  /** The same calls for any other server. */
  prepare(url: string, count: number): Load;
}

interface ClientLoad {
  readonly atOnce: number;
  /** The part of the usual number of calls that is sent. */
  readonly share: number;
  readonly service?: string;
  call(index: number): Uint8Array;
}

export const CONCURRENT = compare(`${AT_ONCE} calls at a time`, { atOnce: AT_ONCE, share: 1, call: nextBalanceCall });
export const SEQUENTIAL = compare('one call at a time', { atOnce: 1, share: 1 / 3, call: nextBalanceCall });
/** No servicer or gateway joins these calls into batches. */
export const UNJOINED = compare(`${AT_ONCE} calls of \`eth_call\` at a time`, {
  atOnce: AT_ONCE,
  share: 1,
  call: nextContractCall,
});
export const LOGS = compare(`90 kB of logs, ${LOGS_AT_ONCE} calls at a time`, {
  atOnce: LOGS_AT_ONCE,
  share: 1 / 10,
  call: nextLogsCall,
});
export const CACHED = compare(`cache hits, ${AT_ONCE} calls at a time`, {
  atOnce: AT_ONCE,
  share: 1,
  service: CACHED_SERVICE,
  call: finalBalanceCall,
});
export const COMPARISONS: readonly Comparison[] = [CONCURRENT, SEQUENTIAL, LOGS, CACHED];

/** The servicer joins calls of `eth_getBalance` into JSON-RPC batches, and sends each `eth_call` alone. */
export const SERVICER_WORKLOADS: readonly Workload[] = [
  relays('WebSocket', 1, 'eth_getBalance'),
  relays('WebSocket', 32, 'eth_getBalance'),
  relays('WebSocket', 32, 'eth_getBalance', MINED_SERVICE),
  relays('WebSocket', 1, 'eth_call'),
  relays('WebSocket', 32, 'eth_call'),
  relays('POST', 1, 'eth_getBalance'),
  relays('POST', 32, 'eth_getBalance'),
];

function callOf(method: string, params = PARAMS): Uint8Array {
  return Buffer.from(`{"jsonrpc":"2.0","id":1,"method":"${method}","params":${params}}`);
}

/** Each call names another address, because the gateway would send equal calls as one relay. */
function nextAddress(): string {
  return `"0x${(++addresses).toString(16).padStart(40, '0')}"`;
}

function nextBalanceCall(): Uint8Array {
  return callOf('eth_getBalance', `[${nextAddress()},"latest"]`);
}

/** The call names its block by hash, so its answer cannot change. */
function finalBalanceCall(index: number): Uint8Array {
  const address = (index % CACHED_CALLS).toString(16).padStart(40, '0');
  return callOf('eth_getBalance', `["0x${address}",{"blockHash":"0x${'5e'.repeat(32)}"}]`);
}

function nextContractCall(): Uint8Array {
  return callOf('eth_call', `[{"to":${nextAddress()},"data":"0x18160ddd"},"latest"]`);
}

function nextLogsCall(): Uint8Array {
  return callOf('eth_getLogs', `[{"address":${nextAddress()},"fromBlock":"0x1000","toBlock":"0x1010"}]`);
}

function compare(name: string, { atOnce, share, service = '0021', call }: ClientLoad): Comparison {
  const check = (body: Uint8Array): boolean => Buffer.from(body.subarray(0, 64)).includes('"result"');
  const prepare = (url: string, count: number): Load => {
    const bodies = Array.from({ length: Math.ceil(count * share) }, (_, i) => call(i));
    return { relays: bodies.length, run: () => post(url, `/v1/${service}`, bodies, check, atOnce) };
  };
  const through = (server: Role, roles: readonly Role[]): Workload => ({
    name,
    roles,
    prepare: (deployment, count) => prepare(deployment[server].url, count),
  });
  return {
    name,
    prepare,
    backend: through('backend', ['backend']),
    proxy: through('proxy', ['proxy']),
    gateway: through('gateway', ['gateway', 'servicer']),
  };
}

function relays(transport: 'WebSocket' | 'POST', size: number, method: string, service = '0021'): Workload {
  const payload = encodeHttpRequest({ method: 'POST', path: '/', headers: [JSON_TYPE], body: callOf(method) });
  const check = (body: Uint8Array): boolean =>
    decodeRelayAnswers(body).answers.filter(({ code }) => code === ANSWER.SERVED).length === size;
  return {
    name: `${transport}, ${size === 1 ? 'singly' : `${size} in a batch`}, \`${method}\`${service === MINED_SERVICE ? ', 10 % of relays counting' : ''}`,
    roles: ['servicer'],
    prepare(deployment, count) {
      const { url } = deployment.servicer;
      const batches = Array.from({ length: Math.ceil(count / size) }, () =>
        signedBatchOf(deployment, SERVICER_KEY, new Array<Uint8Array>(size).fill(payload), service),
      );
      const run = () =>
        transport === 'POST' ? post(url, RELAYS_PATH, batches, check) : sendFrames(url, batches, size);
      return { relays: batches.length * size, run };
    },
  };
}

async function post(
  url: string,
  path: string,
  bodies: readonly Uint8Array[],
  check: (body: Uint8Array) => boolean,
  atOnce = AT_ONCE,
): Promise<number[]> {
  const client = new HttpClient(url, { connections: atOnce, maxBytes: 2 ** 24 });
  const headers = [JSON_TYPE.name, JSON_TYPE.value];
  try {
    return await timeEach(bodies.length, atOnce, async (i) => {
      const { status, body } = await client.call({
        method: 'POST',
        path,
        headers,
        body: bodies[i]!,
        timeoutMs: 30_000,
      });
      if (status !== 200 || !check(body)) throw new Error(`not served (status ${status}): ${Buffer.from(body)}`);
    });
  } finally {
    await client.close();
  }
}

/** Sends the batches over one WebSocket, as a gateway does. A batch ends with its last answer. */
async function sendFrames(url: string, batches: readonly Uint8Array[], size: number): Promise<number[]> {
  const socket = new WebSocket(url + RELAYS_PATH, SUBPROTOCOL);
  await once(socket, 'open');
  const waiting = new Map<number, { left: number; resolve(): void }>();
  const failed = new Promise<never>((_resolve, reject) => {
    socket.once('close', () => reject(new Error('the servicer closed the WebSocket')));
    socket.on('message', (bytes: Buffer) => {
      const frame = decodeFrame(bytes);
      if (frame.type !== FRAME.ANSWERS) return reject(new Error(`not served: ${frame.data}`));
      for (const { id, code } of decodeAnswers(frame).answers) {
        const batch = waiting.get(Math.floor(id / size))!;
        if (code !== ANSWER.SERVED) reject(new Error(`not served: code ${code}`));
        if (--batch.left === 0) batch.resolve();
      }
    });
  });
  const send = (i: number): Promise<void> =>
    new Promise((resolve) => {
      waiting.set(i, { left: size, resolve });
      socket.send(encodeFrame(FRAME.BATCH, i * size, size, batches[i]));
    });
  return Promise.race([failed, timeEach(batches.length, AT_ONCE, send)]).finally(() => socket.close());
}

async function timeEach(count: number, atOnce: number, request: (index: number) => Promise<void>): Promise<number[]> {
  const latenciesMs: number[] = [];
  let next = 0;
  const client = async (): Promise<void> => {
    while (next < count) {
      const begunMs = performance.now();
      await request(next++);
      latenciesMs.push(performance.now() - begunMs);
    }
  };
  await Promise.all(Array.from({ length: atOnce }, client));
  return latenciesMs;
}
