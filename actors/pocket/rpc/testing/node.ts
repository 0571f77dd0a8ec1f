import assert from 'node:assert/strict';
import { afterEach } from 'node:test';
import { pino } from 'pino';
import type { Registry } from 'prom-client';
import type { ConsensusProtocol } from '#actors/pocket/consensus/protocol.ts';
import type { P2pProtocol } from '#actors/pocket/p2p/protocol.ts';
import { databaseConfigSchema } from '#actors/pocket/persistence/config.ts';
import type { PersistenceProtocol } from '#actors/pocket/persistence/protocol.ts';
import type { UtilityProtocol } from '#actors/pocket/utility/protocol.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { hashParams } from '#chain/governance/params-hash.ts';
import type { Behaviour, Context, Peer } from '#runtime/actor/actor.ts';
import { CodedError } from '#runtime/errors.ts';
import { keptText } from '#runtime/io/files/testing/kept-text.ts';
import type { Protocol } from '#runtime/messaging/protocol.ts';
import type { MainProtocol } from '#runtime/supervision/main-protocol.ts';
import { testContext } from '#runtime/testing/context.ts';
import { refusingPort } from '#runtime/testing/refusing-port.ts';
import { type RpcConfig, type RpcStart, rpcConfigSchema } from '../config.ts';
import definition from '../index.ts';
import type { RpcProtocol } from '../protocol.ts';
import { checkResponse } from './check-response.ts';

/** The stub responses of the actors that rpc calls. */
export interface Peers {
  /** The memory of persistence's SharedTip. */
  sharedTip?: SharedArrayBuffer;
  utility: { ready: boolean } & Pick<Asks<UtilityProtocol>, 'submit' | 'pending' | 'load' | 'delivery'>;
  consensus: Pick<Asks<ConsensusProtocol>, 'state'>;
  p2p: Pick<Asks<P2pProtocol>, 'peers'>;
  persistence: Pick<Asks<PersistenceProtocol>, 'prove' | 'health' | 'params' | 'sessions'> &
    Partial<Pick<Asks<PersistenceProtocol>, 'tip' | 'topBalances'>>;
  main: Pick<Asks<MainProtocol>, 'status' | 'actors'>;
}

type Asks<P extends Protocol> = {
  [K in keyof P['ask'] & string]: (body: Parameters<Peer<P>['ask']>[1]) => Promise<object>;
};

/** A database that refuses connections at once. */
const NO_DATABASE = `postgresql://nobody@127.0.0.1:${await refusingPort()}/none`;

/** Served unchanged, whatever its content. */
export const GENESIS = '{\n  "chain_id": "tést"\n}\n';

/** The fields of `/v1/health` that follow from `healthyPeers`. */
export const HEALTH = {
  live: true,
  peers: 1,
  syncing: false,
  sync_state: 'pacemaker',
  network_id: 'test',
  address_prefix: 'test',
  protocol_version: 1,
  params_hash: hashParams(new Map()),
  tx_window_blocks: 100,
  block_interval_ms: 500,
  empty_block_interval_ms: 1_000,
};

export interface TestNode {
  readonly url: string;
  readonly metrics: Registry;
  readonly behaviour: Behaviour<RpcProtocol>;
  get(path: string): Promise<Answer>;
  post(path: string, body: unknown): Promise<Answer>;
  /** The body of the response to a POST to `/v1/query/route`, whatever its status. */
  query(route: string, body?: object): Promise<Answer['body']>;
}

export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  /** The body as sent, for exact integers. */
  readonly text: string;
  // biome-ignore lint/suspicious/noExplicitAny: tests read responses of any shape
  readonly body: any;
}

/** A healthy node that has received no requests yet. */
export function healthyPeers(): Peers {
  const self = {
    peerId: 'me',
    address: '',
    multiaddr: '/ip4/127.0.0.1',
    connected: true,
    direction: '',
    addresses: [],
  };
  return {
    utility: {
      ready: true,
      submit: async (body) =>
        submitReply(submitted(body).map((_, index) => ({ code: 0, hash: String(index), message: '' }))),
      pending: async () => ({ transactions: [], total: 0 }),
      load: async () => ({ transactions: 3, bytes: 700 }),
      delivery: async () => ({ overdue: null, dropped: [] }),
    },
    consensus: {
      state: async () => ({
        height: 8n,
        round: 1,
        step: 2,
        leader: '',
        isLeader: false,
        manual: false,
        syncing: false,
        quorum: true,
        sync: { state: 'pacemaker', target: 7n, rate_blocks_per_s: 0.5, eta_s: 0, peers: 1, snapshot: null },
        signer: null,
        stalledSeconds: 0,
        aloneSeconds: 0,
        clockErrorMs: 0,
        halt: null,
        missingBlock: '',
      }),
    },
    p2p: { peers: async () => ({ self, peers: [{ ...self, peerId: 'you' }], otherNetworks: [] }) },
    persistence: {
      health: async () => ({ fault: null }),
      params: async () => ({ params: [] }),
      sessions: async () => ({ height: 7n, sessions: [] }),
      prove: async () => {
        throw new CodedError('BLOCK_NOT_FOUND', 'a healthy node without a chain');
      },
    },
    main: { status: async () => ({ actors: [] }), actors: async () => ({ actors: [] }) },
  };
}

/** Starts the actor on a free port with the given peers. Stop it with `behaviour.stop()`. */
export async function startNode(
  peers: Peers,
  config: Partial<RpcConfig> = {},
  database: string | Partial<RpcStart['database']> = NO_DATABASE,
  crashes = '',
  networkId = 'test',
): Promise<TestNode> {
  let url = '';
  const log = pino({}, { write: (line) => (url = JSON.parse(line).url ?? url) });
  const context: Context<RpcProtocol, RpcStart> = {
    ...testContext('rpc', {
      rpc: { ...rpcConfigSchema.parse({ port: 0 }), ...config },
      database: databaseConfigSchema.parse(typeof database === 'string' ? { url: database } : database),
      sharedTip: peers.sharedTip,
      version: '1.2.3',
      genesis: keptText(GENESIS),
      networkId,
      addressPrefix: 'test',
      token: 'POKT',
      txWindowBlocks: 100,
      blockIntervalMs: 500,
      emptyBlockIntervalMs: 1_000,
      crashes,
      home: crashes,
    }),
    log,
    peer: <Q extends Protocol>(protocol: Q) =>
      fakePeer(peers[protocol.name as Exclude<keyof Peers, 'sharedTip'>]) as Peer<Q>,
  };
  const behaviour = await definition.start(context);
  try {
    await behaviour.ready?.();
  } catch (error) {
    await behaviour.stop();
    throw error;
  }
  const post = (path: string, body: unknown): Promise<Answer> =>
    call(`${url}${path}`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: typeof body === 'string' ? body : JSON.stringify(body),
    });
  return {
    url,
    metrics: context.metrics,
    behaviour,
    get: (path) => call(`${url}${path}`, {}),
    post,
    query: async (route, body = {}) => (await post(`/v1/query/${route}`, body)).body,
  };
}

/** Returns a `startNode` whose nodes are stopped after each test of the file. */
export function nodesOfEachTest(): typeof startNode {
  const running: TestNode[] = [];
  afterEach(async () => {
    for (const node of running.splice(0)) await node.behaviour.stop();
  });
  return async (...options) => {
    running.push(await startNode(...options));
    return running.at(-1)!;
  };
}

/** Delivers persistence's event. */
export function announceCommit({ behaviour }: TestNode, event: object): void {
  (behaviour.on as unknown as { persistence: { committed(body: object): void } }).persistence.committed(event);
}

/** Fails unless the response is this error, with a message. */
export function refused({ status, body, text }: Answer, expectedStatus: number, code: string): void {
  const { message, searched: _, ...rest } = body;
  assert.deepEqual([status, rest], [expectedStatus, { code }], text);
  assert.ok(message.length > 0);
}

/** Sends a request, reads the whole response, and compares it with the route table. */
export async function call(url: string, init: RequestInit): Promise<Answer> {
  const response = await fetch(url, init);
  const text = await response.text();
  const json = response.headers.get('content-type')?.startsWith('application/json') ?? false;
  const body = json && text !== '' ? JSON.parse(text) : text;
  if (json && text !== '') checkResponse(new URL(url).pathname, response.status, body);
  return { status: response.status, headers: response.headers, text, body };
}

function fakePeer(handlers: object): Peer<Protocol> {
  return {
    tell: () => false,
    ask: (async (type: string, body: object) => {
      const handler = (handlers as Record<string, unknown>)[type];
      if (typeof handler !== 'function') throw new CodedError('MESSAGE_UNKNOWN', `the test has no answer to ${type}`);
      return handler(body);
    }) as Peer<Protocol>['ask'],
    get ready() {
      return (handlers as { ready?: boolean }).ready ?? true;
    },
  };
}
