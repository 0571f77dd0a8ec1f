import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readRetryAfterMs } from '#runtime/util/backoff.ts';
import { ALL_TOPICS, examine } from './check.ts';
import { PROTOCOLS, protocolsFor } from './protocols.ts';
import { readReply } from './reply.ts';

const NO_METHOD = { code: -32_601, message: 'Method not found' };
const WARMING_UP = { code: -28, message: 'Loading block index…' };
const GENESIS = '5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d';

function check(respond: (method: string) => [status: number, body: unknown], protocols = PROTOCOLS) {
  const ask = async (method: string) => {
    const [status, body] = respond(method);
    return readReply(method, status, Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)));
  };
  return examine(ask, protocols, ALL_TOPICS);
}

test('each kind of node shows its chain and height, however it rejects the methods of the others', async () => {
  const nodes: [results: Record<string, unknown>, status: number, chain: string, height?: bigint][] = [
    [{ eth_chainId: '0x2105', eth_blockNumber: '0x10' }, 200, 'ethereum:8453', 16n],
    [{ eth_chainId: '0x1' }, 200, 'ethereum:1'],
    [
      { status: { node_info: { network: 'hub-4' }, sync_info: { latest_block_height: '7' } } },
      200,
      'cometbft:hub-4',
      7n,
    ],
    [
      { status: { node_info: { network: 'eip155:9 é/\n%' }, sync_info: { latest_block_height: '7' } } },
      200,
      'cometbft:eip155%3a9%20%c3%a9%2f%0a%25',
      7n,
    ],
    [{ status: { chain_id: 'testnet', sync_info: { latest_block_height: 7 } } }, 400, 'cometbft:testnet', 7n],
    [{ getGenesisHash: GENESIS, getSlot: 9 }, 200, `solana:${GENESIS}`, 9n],
    [{ getblockchaininfo: { chain: 'main', blocks: 3 } }, 404, 'bitcoin:main', 3n],
    [{ getblockchaininfo: { chain: 'mainnet', blocks: 3 } }, 200, 'bitcoin:main', 3n],
  ];
  for (const [results, status, chain, height] of nodes) {
    const found = await check((method) =>
      method in results
        ? [200, { id: 1, result: results[method] }]
        : [status, { id: 1, result: null, error: NO_METHOD }],
    );
    assert.deepEqual([found.chain, found.height, found.failure], [chain, height, undefined]);
  }
});

test('a failure has a state and a code, and never the text of the backend', async () => {
  const error = (message: string) => ({ id: 1, error: { code: -32_000, message } });
  const failures: [status: number, body: unknown, expected: string][] = [
    [401, 'bad key SECRET', 'refused STATUS_401'],
    [429, error('slow down'), 'refused STATUS_429'],
    [200, error('unknown project SECRET'), 'refused RPC_ERROR'],
    [200, error('monthly quota exceeded'), 'refused QUOTA_SPENT'],
    [200, error('node is syncing'), 'behind SYNCING'],
    [200, { id: 1, error: WARMING_UP }, 'behind SYNCING'],
    [500, { id: 1, error: WARMING_UP }, 'behind SYNCING'],
    [403, '', 'refused STATUS_403'],
    [502, '<html>', 'down STATUS_502'],
    [404, '', 'wrong_protocol STATUS_404'],
    [301, '', 'wrong_protocol STATUS_301'],
    [200, '<html>', 'wrong_protocol NOT_JSON_RPC'],
    [200, { status: 'ok' }, 'wrong_protocol NOT_JSON_RPC'],
    [200, { id: 1, result: 'SECRET' }, 'wrong_protocol UNEXPECTED_RESULT'],
    [200, { id: 1, error: NO_METHOD }, 'wrong_protocol METHOD_NOT_FOUND'],
  ];
  for (const [status, body, expected] of failures) {
    // Providers often answer `eth_chainId` themselves, and fail only the call for the height.
    for (const isChainServed of expected.endsWith('NOT_FOUND') ? [false] : [false, true]) {
      const { failure } = await check(
        (method) => (isChainServed && method === 'eth_chainId' ? [200, { id: 1, result: '0x1' }] : [status, body]),
        protocolsFor('ethereum:1'),
      );
      assert.equal(`${failure?.state} ${failure?.cause}`, expected);
    }
  }
});

test('a node that allows only some methods is checked with those', async () => {
  const limited = { id: 1, error: { code: -32_603, message: 'limited user not authorized for this method' } };
  const nodes: [results: Record<string, unknown>, chain: string, height?: bigint][] = [
    [{ getblockcount: 3 }, 'bitcoin:', 3n],
    [{ getblockhash: 'ab'.repeat(32) }, 'bitcoin:'],
    [{ eth_chainId: '0x1', eth_getBlockByNumber: { number: '0x5' } }, 'ethereum:1', 5n],
    [{ eth_blockNumber: '0x5' }, 'ethereum:', 5n],
    [{ abci_info: { response: { last_block_height: '7' } } }, 'cometbft:', 7n],
    [{ getSlot: 9 }, 'solana:', 9n],
  ];
  const denials: [number, unknown][] = [
    [403, ''],
    [200, limited],
    [403, { id: 1, error: NO_METHOD }],
  ];
  for (const [results, chain, height] of nodes) {
    for (const denial of denials) {
      const found = await check((method) => (method in results ? [200, { id: 1, result: results[method] }] : denial));
      assert.deepEqual([found.chain, found.height, found.failure], [chain, height, undefined]);
    }
  }
});

test('each kind of node can say that it syncs', async () => {
  const ethereum = (eth_syncing: unknown) => ({ eth_chainId: '0x1', eth_blockNumber: '0x9', eth_syncing });
  const atHead = { currentBlock: '0x9', highestBlock: '0x9' };
  const nodes: [results: Record<string, unknown>, isSyncing: boolean][] = [
    [ethereum(false), false],
    [ethereum({ currentBlock: '0x9', highestBlock: '0xff', txIndexRemainingBlocks: '0x1' }), true],
    [ethereum({ currentBlock: '0x0', highestBlock: '0x0', txIndexRemainingBlocks: '0x1' }), true],
    [ethereum({ ...atHead, txIndexRemainingBlocks: '0xffff' }), false],
    [ethereum({ ...atHead, txIndexRemainingBlocks: '0x0', stateIndexRemaining: '0xffff' }), false],
    [ethereum({ ...atHead, stateIndexRemaining: '0x0', trienodeIndexRemaining: '0xffff' }), false],
    [ethereum({ ...atHead, trienodeIndexRemaining: '0x0', healingTrienodes: '0xffff' }), true],
    [ethereum({ ...atHead, stages: [] }), true],
    [{ status: { node_info: { network: 'a' }, sync_info: { latest_block_height: '0', catching_up: true } } }, true],
    [{ status: { chain_id: 'a', sync_info: { latest_block_height: 7, syncing: true } } }, true],
    [{ getGenesisHash: GENESIS, getSlot: 9, getHealth: 'ok' }, false],
    [{ getGenesisHash: GENESIS, getSlot: 9 }, true],
    [{ getblockchaininfo: { chain: 'main', blocks: 3, initialblockdownload: true } }, true],
  ];
  const unhealthy = { code: -32_005, message: 'Node is behind by 420 slots', data: { numSlotsBehind: 420 } };
  for (const [results, isSyncing] of nodes) {
    const found = await check((method) => {
      const error = method === 'getHealth' ? unhealthy : NO_METHOD;
      return [200, { id: 1, ...(method in results ? { result: results[method] } : { error }) }];
    });
    assert.deepEqual([found.isSyncing, found.failure], [isSyncing, undefined], JSON.stringify(results));
  }
});

test('Retry-After holds seconds or a date, and counts for at most an hour', () => {
  const headers = ['60', new Date(90_000).toUTCString(), '999999', 'soon', '', '0'];
  assert.deepEqual(
    headers.map((header) => readRetryAfterMs(header, 60_000)),
    [60_000, 30_000, 3_600_000, 0, 0, 0],
  );
});
