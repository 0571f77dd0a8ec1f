/** Everything that reads the chain through the API: each route of the table, subscriptions, and an extension. */
import { on } from 'node:events';
import { WebSocket } from 'ws';
import { silent } from '#actors/pocket/persistence/testing/harness.ts';
import { toJson } from '#actors/pocket/rpc/core/json.ts';
import { ALL_ROUTES } from '#actors/pocket/rpc/testing/check-response.ts';
import { ALICE, BOB } from '#actors/pocket/utility/testing/holders.ts';
import { EVENTS, isChainEvent } from '#api/routes/events.ts';
import type { CodedError } from '#runtime/errors.ts';
import { Client } from '#sdk/client.ts';
import { readBlocks } from '#sdk/extension/blocks.ts';
import { fetchRoute, HOLDER, routeSamples } from '#test/support/checks/route-samples.ts';
import { APP, FISHERMAN, GATEWAY, GROUP, SERVICE, SERVICER } from './chain.ts';
import { PATIENCE_MS } from './statement-gate.ts';

export interface Reader {
  readonly name: string;
  /** False for all but one request of a route. */
  readonly isMain: boolean;
  /** The node reads on after the answer's height, until it sees that the client has left. */
  readonly isSubscription?: true;
  /** The whole answer as text, or a status and an error code. */
  read(url: string): Promise<string>;
}

/** These describe the process or take a transaction. Subscriptions have their own readers. */
const NOT_SWEPT = /^\/v1\/(health|ready|node\/|subscribe|client\/(broadcast|dry_run)|ibc\/evidence)/;

/** Without the other events, whose statements come later and would hide a gap by failing. */
const TRANSACTIONS = ['transaction', 'block'] as const;

const CLAIM = { servicer: SERVICER.hex, application: APP.hex, service: SERVICE, session_height: 30 };
/** Requests that find this chain's records, beside the samples that fit any chain. */
const FINDS: Readonly<Record<string, object>> = {
  'query/app': { address: APP.hex },
  'query/servicer': { address: SERVICER.hex },
  'query/fisherman': { address: FISHERMAN.hex },
  'query/gateway': { address: GATEWAY.hex },
  'query/group': { address: GROUP },
  'query/proposal': { group: GROUP, id: 1 },
  'query/proposals': { group: GROUP },
  'query/referendum': { id: 3 },
  'query/referendum_votes': { id: 3 },
  'query/txs': { page: 3, per_page: 25 },
  'query/account_txs': { address: BOB.hex, per_page: 100 },
  'query/balances': { address: BOB.hex, page: 2, per_page: 10 },
  'query/blocks': { sort: 'asc', per_page: 100 },
  'proof/claim': CLAIM,
  'proof/report': { ...CLAIM, fisherman: FISHERMAN.hex },
  'proof/report_cards': { servicer: SERVICER.hex },
  'proof/group': { address: GROUP },
  'proof/proposal': { group: GROUP, id: 1 },
  'proof/session': { session_height: 40 },
  'client/get_session': { app_address: APP.hex, chain: SERVICE },
};

/** @param past a height at which the validator set changes */
export async function listReaders(url: string, past: number, signal: AbortSignal): Promise<Reader[]> {
  const query = async (path: string, request: object) => (await fetchRoute(url, ALL_ROUTES.get(path)!, request)).json();
  const { block } = await query('/v1/query/block', { height: past });
  const [{ hashes }] = await query('/v1/query/tx_hashes', { from: past, to: past });
  const finds = {
    ...FINDS,
    'query/block': { hash: block.block_header.block_hash },
    'query/tx': { hash: hashes[0] },
  };
  const samples = await routeSamples(url, { past, finds });
  const mainOf = (path: string) => {
    const own = samples.filter((one) => one.path === path);
    return (
      own.find(({ name }) => name.endsWith('found')) ??
      own.find(({ name }) => name.endsWith('height') && path.includes('/query/')) ??
      own[0]!
    );
  };
  return [
    ...samples
      .filter(({ path }) => !NOT_SWEPT.test(path))
      .map(({ name, path, request }) => ({
        name,
        isMain: name === mainOf(path).name,
        read: (api: string) => readRoute(api, path, JSON.parse(JSON.stringify(request).replaceAll(HOLDER, ALICE.hex))),
      })),
    // Subscribers of the same height would share their statements.
    { name: 'an event stream', isMain: true, isSubscription: true, read: (api) => readEventStream(api, past) },
    { name: 'a WebSocket', isMain: false, isSubscription: true, read: (api) => readWebSocket(api, past - 1) },
    { name: 'an extension', isMain: true, isSubscription: true, read: (api) => readAsExtension(api, past - 2, signal) },
  ];
}

/** A message may name the statement's own heights. Only the code and the other fields are promised. */
function describeError(status: number, { message: _, ...fields }: { message?: string }): string {
  return `${status} ${JSON.stringify(fields)}`;
}

async function readRoute(url: string, path: string, request: object): Promise<string> {
  const response = await fetchRoute(url, ALL_ROUTES.get(path)!, request);
  return response.ok ? response.text() : describeError(response.status, await response.json());
}

/** The events of one height. An end that leaves out nothing of it counts as the refusal of that height. */
async function readHeight(messages: AsyncIterable<string>, height: number): Promise<string> {
  const events: string[] = [];
  for await (const text of messages) {
    const { event, code, from } = JSON.parse(text);
    if (code === 'HEIGHT_PRUNED' && from === height && events.length === 0) return `410 ${JSON.stringify({ code })}`;
    events.push(text);
    if (event === 'block' || event === 'end') break;
  }
  return events.join('\n');
}

async function readEventStream(url: string, height: number): Promise<string> {
  const response = await fetch(`${url}/v1/subscribe?events=${EVENTS.filter(isChainEvent)}&from=${height}`);
  if (!response.ok) return describeError(response.status, await response.json());
  async function* messages(): AsyncGenerator<string> {
    let rest = '';
    for await (const text of response.body!.pipeThrough(new TextDecoderStream())) {
      const lines = (rest + text).split('\n');
      rest = lines.pop()!;
      for (const line of lines) if (line.startsWith('data: ')) yield line.slice('data: '.length);
    }
  }
  return readHeight(messages(), height);
}

function readWebSocket(url: string, height: number): Promise<string> {
  const socket = new WebSocket(`${url}/v1/subscribe?events=${TRANSACTIONS}&from=${height}`);
  async function* messages(): AsyncGenerator<string> {
    for await (const [data] of on(socket, 'message')) yield String(data);
  }
  const refusal = new Promise<string>((resolve) =>
    socket.on('unexpected-response', async (_, response) =>
      resolve(describeError(response.statusCode!, JSON.parse((await response.toArray()).join('')))),
    ),
  );
  return Promise.race([readHeight(messages(), height), refusal]).finally(() => socket.terminate());
}

/** An extension waits out every outage. */
async function readAsExtension(url: string, height: number, signal: AbortSignal): Promise<string> {
  const client = new Client(url, { timeoutMs: PATIENCE_MS });
  const source = { client, log: silent, signal, filter: { events: TRANSACTIONS } };
  const blocks = readBlocks(source, { cursor: { height: height - 1 }, file: '', isChosen: true });
  try {
    return toJson(await blocks.next());
  } catch (error) {
    const { code, data } = error as CodedError;
    return `${code} at ${data?.height}`;
  } finally {
    await blocks.return(undefined);
  }
}
