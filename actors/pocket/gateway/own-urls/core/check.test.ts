import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findChain, readReply } from './check.ts';
import { PROTOCOLS, protocolsFor } from './protocols.ts';

const NO_METHOD = { code: -32_601, message: 'Method not found' };
const GENESIS = '5eykt4UsFv8P8NJdTREpY1vzqKqZKvdpKuc147dw2N9d';

function check(respond: (method: string) => [status: number, body: unknown], protocols = PROTOCOLS) {
  const ask = async (method: string) => {
    const [status, body] = respond(method);
    return readReply(method, status, Buffer.from(typeof body === 'string' ? body : JSON.stringify(body)));
  };
  return findChain(ask, protocols, true);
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
    [{ status: { chain_id: 'testnet', sync_info: { latest_block_height: 7 } } }, 400, 'cometbft:testnet', 7n],
    [{ getGenesisHash: GENESIS, getSlot: 9 }, 200, `solana:${GENESIS}`, 9n],
    [{ getblockchaininfo: { chain: 'main', blocks: 3 } }, 404, 'bitcoin:main', 3n],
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
