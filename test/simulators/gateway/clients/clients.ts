import { sleep } from '#runtime/clock.ts';
import { hex, leadsTo } from '../oracle/block-tree.ts';
import type { EventStream, Topic } from '../oracle/event-stream.ts';
import type { ClientCall } from '../oracle/history.ts';
import { CONTRACTS } from '../oracle/reference-node.ts';
import type { Gateway } from '../world/gateway.ts';
import {
  BLOCK_NUMBER,
  drawBlockRead,
  drawRead,
  drawTagRead,
  EARLIEST_BLOCK,
  LATEST_BLOCK,
  logsBetween,
  newWrite,
  opaqueRead,
  PENDING_NONCE,
  read,
} from './calls.ts';
import type { Client } from './client.ts';
import { Connection } from './connection.ts';

const MAX_INDEXED_BLOCKS = 20;
/** After this many block hashes, more are waiting. */
const FULL_POLL = 32;
const RECOVERY_POLL_MS = 10_000;

type Behaviour = (client: Client) => Promise<void>;

/** Each with its behaviour on Ethereum, and on other chains. */
export const CLIENTS = {
  reader: ['makes reads of every class, and repeats earlier ones', browse, browse],
  follower: ['reads a new block, and at once reads at a tag', follow, browse],
  explorer: ['asks for what may be absent: parts of new blocks, replaced blocks and the earliest', explore, browse],
  indexer: ['asks for the height, and for the logs up to it', index, browse],
  wallet: ['sends a transaction, waits for its receipt, and reads the state', pay, race],
  batcher: ['sends batches of reads, some with a write', batch, batch],
  crowd: ['makes equal calls at almost the same time, around a write or another read', race, race],
  filter: ['polls a filter for logs or blocks', poll, batch],
  subscriber: ['subscribes to logs and heads; on other chains, writes through a tunnel', subscribe, tunnel],
} as const satisfies Record<string, readonly [string, Behaviour, Behaviour]>;
export type ClientName = keyof typeof CLIENTS;
export const CLIENT_NAMES = Object.keys(CLIENTS) as ClientName[];

async function browse(client: Client): Promise<void> {
  const earlier: ClientCall[] = [];
  while (await client.nextTurn()) {
    const call = drawRead(client);
    await client.call(call);
    // A range up to a tag would grow with the chain.
    if (call.tag === undefined || call.tag === 'earliest') earlier.push(call);
    for (const again of client.random.sample(earlier, 2)) await client.call(again);
  }
}

async function follow(client: Client): Promise<void> {
  const { world, random } = client;
  while (await client.nextTurn()) {
    const gateway = client.pickGateway();
    const tag = random.pick(['latest', 'latest', 'finalized'] as const);
    const block = world.chain.heads.at(random.pick([-1, -1, -2]));
    const isNamed = tag === 'latest' && random.happens(0.6);
    await client.call(isNamed ? drawBlockRead(client, block) : drawTagRead(client, tag), gateway);
    await client.call(drawTagRead(client, tag), gateway);
  }
}

async function explore(client: Client): Promise<void> {
  const { world, random } = client;
  const { chain } = world;
  let previous = EARLIEST_BLOCK;
  while (await client.nextTurn()) {
    const { head } = chain;
    const replaced = chain.heads.findLast((block) => !leadsTo(block, head)) ?? head;
    const call = random.pick([
      read('eth_getLogs', [{ blockHash: head.hash }]),
      read('eth_getBlockByHash', [replaced.hash, false]),
      read('eth_getTransactionByBlockNumberAndIndex', [hex(head.number - 2), '0x9']),
      drawBlockRead(client, replaced),
      EARLIEST_BLOCK,
    ]);
    for (const one of [call, LATEST_BLOCK, previous]) await client.call(one);
    previous = call;
  }
}

async function index(client: Client): Promise<void> {
  let next = 0;
  while (await client.nextTurn()) {
    const height = Number((await client.call(BLOCK_NUMBER)) ?? -1);
    if (height >= next && (await client.call(logsBetween(Math.max(next, height - MAX_INDEXED_BLOCKS), height))))
      next = height + 1;
  }
}

async function pay(client: Client): Promise<void> {
  let hash: string | undefined;
  while (await client.nextTurn()) {
    hash ??= await client.call<string>(newWrite(client));
    if (hash === undefined || !(await client.call(read('eth_getTransactionReceipt', [hash])))) continue;
    await client.call(drawTagRead(client, 'latest'));
    if (client.random.happens(0.6)) hash = undefined;
  }
}

async function batch(client: Client): Promise<void> {
  const { world, random } = client;
  while (await client.nextTurn()) {
    const calls = Array.from({ length: random.between(1, 4) }, () => drawRead(client));
    if (world.scenario.chain === 'ethereum' && random.happens(0.3)) calls[0] = LATEST_BLOCK;
    calls.splice(random.between(0, 3), 0, random.happens(0.5) ? newWrite(client) : drawRead(client));
    await client.send(calls);
  }
}

async function race(client: Client): Promise<void> {
  const { world, random } = client;
  while (await client.nextTurn()) {
    const gateway = client.pickGateway();
    const isWrite = random.happens(0.4);
    const isEthereum = world.scenario.chain === 'ethereum';
    const call = isEthereum && random.happens(0.6) ? (isWrite ? PENDING_NONCE : drawTagRead(client)) : drawRead(client);
    const other = isWrite ? newWrite(client) : isEthereum ? LATEST_BLOCK : drawRead(client);
    await repeatAround(client, gateway, call, () => client.call(other, gateway));
  }
}

async function tunnel(client: Client): Promise<void> {
  let connection = new Connection(client);
  while (await client.nextTurn()) {
    if (!connection.isOpen) connection = new Connection(client);
    const call = opaqueRead(client, CONTRACTS[0]);
    await repeatAround(client, connection.gateway, call, () => connection.call(newWrite(client)));
  }
}

/** Makes a call while an action is under way, and again as soon as it has ended. */
async function repeatAround(
  client: Client,
  gateway: Gateway,
  call: ClientCall,
  act: () => Promise<unknown>,
): Promise<void> {
  const { world, random } = client;
  const repeat = () => client.call(call, gateway);
  await Promise.all([sleep(world.clock, random.between(0, world.roundTripMs / 4)).then(repeat), act().then(repeat)]);
}

async function poll(client: Client): Promise<void> {
  const { world, random, name } = client;
  while (await client.nextTurn()) {
    const gateway = client.pickGateway();
    // A block filter fetches every header, which would take most of the time of a fast chain's run.
    const topic = drawTopic(client, world.scenario.blockMs >= 1_000);
    await client.call(BLOCK_NUMBER, gateway);
    const began = gateway.shown.now();
    const call = topic === 'blocks' ? streamCall('eth_newBlockFilter') : streamCall('eth_newFilter', topic);
    const id = await client.call(call, gateway);
    if (id === undefined) continue;
    const stream = world.oracle.openStream(`${name} ${id}`, topic, began);
    await loadHistory(client, gateway, stream);
    let events: unknown[] = [];
    while ((topic === 'blocks' && events.length === FULL_POLL) || (await client.nextTurn(RECOVERY_POLL_MS))) {
      const others = random.happens(0.15) ? [random.pick([drawRead, newWrite])(client)] : [];
      const [outcome] = (await client.send([streamCall('eth_getFilterChanges', id), ...others], gateway)) ?? [];
      events = (outcome?.result ?? []) as unknown[];
      for (const event of events) stream.receive(event);
      if (outcome !== undefined && outcome.error?.message !== 'filter not found') continue;
      stream.end('filter not found');
      break;
    }
  }
}

async function subscribe(client: Client): Promise<void> {
  const { random } = client;
  while (await client.nextTurn()) {
    const connection = new Connection(client);
    let wanted = random.between(1, 3);
    do {
      await connection.call(wanted > 0 ? BLOCK_NUMBER : drawTagRead(client, 'latest'));
      const stream = wanted > 0 ? await connection.subscribe(drawTopic(client, true)) : undefined;
      if (stream === undefined) continue;
      wanted--;
      await loadHistory(client, connection.gateway, stream);
    } while (connection.isOpen && (await client.nextTurn()));
  }
}

async function loadHistory(client: Client, gateway: Gateway, stream: EventStream): Promise<void> {
  const height = await client.call(BLOCK_NUMBER, gateway);
  if (height !== undefined) stream.continuesFrom(Number(height));
}

function drawTopic({ random }: Client, mayBeBlocks: boolean): Topic {
  return random.pick<Topic>([{}, { address: CONTRACTS[0] }, mayBeBlocks ? 'blocks' : {}]);
}

function streamCall(method: string, ...params: unknown[]): ClientCall {
  return { kind: 'stream', method, params };
}
