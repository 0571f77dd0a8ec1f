/** The calls that clients make. A client may know of any sealed block, as if it had a second provider. */
import { type Block, hex } from '../oracle/block-tree.ts';
import type { ClientCall, Tag } from '../oracle/history.ts';
import { CONTRACTS, FAR_BLOCK, REVERTING_CONTRACT } from '../oracle/reference-node.ts';
import { FIRST_HEIGHT } from '../world/chain.ts';
import type { Client } from './client.ts';

const TAGS: readonly Tag[] = ['latest', 'latest', 'latest', 'safe', 'finalized', 'finalized'];

export const BLOCK_NUMBER = read('eth_blockNumber', [], 'latest');
export const LATEST_BLOCK = read('eth_getBlockByNumber', ['latest', false], 'latest');
export const EARLIEST_BLOCK = read('eth_getBlockByNumber', ['earliest', false], 'earliest');
export const PENDING_NONCE: ClientCall = {
  kind: 'local',
  method: 'eth_getTransactionCount',
  params: [CONTRACTS[0], 'pending'],
};

export function read(method: string, params: readonly unknown[], tag?: ClientCall['tag']): ClientCall {
  return { kind: 'chain', method, params, tag };
}

export function logsBetween(first: number, last: number): ClientCall {
  return read('eth_getLogs', [{ fromBlock: hex(Math.max(0, first)), toBlock: hex(last) }]);
}

export function newWrite({ world }: Client): ClientCall {
  return { kind: 'write', method: world.dialect.write, params: [world.chain.newTransactionHash()] };
}

export function opaqueRead({ world }: Client, subject: string): ClientCall {
  return { kind: 'opaque', method: world.dialect.read, params: [subject] };
}

/** Any read that the chain has. */
export function drawRead(client: Client): ClientCall {
  if (client.world.scenario.chain !== 'ethereum') return drawOpaqueRead(client);
  return client.random.pick([drawTagRead, drawTagRead, drawBlockRead, drawBlockRead, drawOtherRead])(client);
}

export function drawTagRead({ world, random }: Client, tag = random.pick(TAGS)): ClientCall {
  const { head } = world.chain;
  const [to] = CONTRACTS;
  const fromBlock = hex((tag === 'latest' ? head.number : head[tag]) - random.between(4, 12));
  const forms: [string, ...unknown[]][] = [
    ['eth_getBlockByNumber', tag, false],
    ['eth_getBlockByNumber', tag, false],
    ['eth_getBlockReceipts', tag],
    ['eth_getBalance', to, tag],
    ['eth_getStorageAt', to, '0x0', tag],
    ['eth_call', { to: random.pick([to, REVERTING_CONTRACT]) }, tag],
    ['eth_call', { to }, { blockNumber: tag }],
    [random.pick(['eth_getLogs', 'eth_getLogs', 'trace_filter']), { fromBlock, toBlock: tag }],
  ];
  if (tag === 'latest') {
    const query = random.pick([{}, { fromBlock }, { fromBlock, toBlock: FAR_BLOCK }]);
    forms.push(['eth_blockNumber'], ['eth_blockNumber'], ['eth_call', { to }], ['eth_getLogs', query]);
  }
  const [method, ...params] = random.pick(forms);
  return read(method, params, tag);
}

export function drawBlockRead(client: Client, block = drawBlock(client)): ClientCall {
  const { random } = client;
  const { hash: blockHash, transactions } = block;
  const number = block.number + (random.happens(0.1) ? 2 : 0);
  const [to] = CONTRACTS;
  const range = { fromBlock: hex(number - random.pick([0, 2, 9, 24])), toBlock: hex(number) };
  const transaction = transactions[0] ?? '0x7b'.padEnd(66, '0');
  const [method, ...params] = random.pick<[string, ...unknown[]]>([
    ['eth_getBlockByNumber', hex(number), false],
    ['eth_getBlockByHash', blockHash, false],
    ['eth_getBlockReceipts', random.pick([hex(number), blockHash])],
    ['eth_getTransactionByBlockNumberAndIndex', hex(number), hex(random.between(0, 3))],
    [random.pick(['eth_getTransactionReceipt', 'eth_getTransactionByHash']), transaction],
    ['eth_getBalance', to, hex(number)],
    ['eth_call', { to }, random.pick([{ blockHash }, { blockNumber: hex(number) }])],
    ['eth_getLogs', { blockHash }],
    ['eth_getLogs', { ...range, address: to }],
    [random.pick(['eth_getLogs', 'trace_filter']), range],
  ]);
  return read(method, params);
}

/** A new block, a recent one of any branch, one that is about to be final, or an old one. */
function drawBlock({ world: { chain }, random }: Client): Block {
  const { head, blocks } = chain;
  const old = blocks[random.pick([110, 300, FIRST_HEIGHT - 70])]!;
  return random.pick([head, head, blocks.at(-random.between(2, 8))!, head.branch[head.safe]!, old]);
}

function drawOtherRead(client: Client): ClientCall {
  return client.random.pick<ClientCall>([
    read('eth_chainId', []),
    EARLIEST_BLOCK,
    { kind: 'local', method: 'eth_gasPrice', params: [] },
    PENDING_NONCE,
    drawOpaqueRead(client),
  ]);
}

/** Every healthy backend can answer it. */
function drawOpaqueRead(client: Client): ClientCall {
  const { world, random } = client;
  if (random.happens(0.5)) return opaqueRead(client, random.pick(CONTRACTS));
  const height = random.pick([300, world.chain.head.safe - 3]);
  return { kind: 'opaque', method: world.dialect.readAt, params: [String(height)] };
}
