import { BROKEN_CONTRACT, IDLE_ACCOUNT } from '../nodes/ethereum-node.ts';
import type { Call } from '../oracle/history.ts';
import { REVERTING_CONTRACT } from '../oracle/reference-node.ts';
import type { DialectName } from '../world/dialects.ts';
import { callOf } from './user.ts';

/** Calls that no backend can answer with a result. */
export const MISTAKES: Readonly<Record<DialectName, readonly Call[]>> = {
  ethereum: [
    callOf('eth_getBlockByNumber', null, false),
    callOf('eth_getBlockReceipts', null),
    callOf('eth_getBalance', IDLE_ACCOUNT, '590'),
    callOf('eth_getBalance', IDLE_ACCOUNT, 'newest'),
    callOf('eth_getBalance', IDLE_ACCOUNT, { blockHash: '0x99'.padEnd(66, '0') }),
    callOf('eth_getLogs', { fromBlock: '0x240', toBlock: '0x230' }),
    callOf('eth_getLogs', { fromBlock: '0x230', toBlock: '0x240', topics: Array(5).fill(null) }),
    callOf('eth_call', { to: BROKEN_CONTRACT }, 'latest'),
    callOf('eth_call', { to: REVERTING_CONTRACT }, 'latest'),
    callOf('eth_getBalanse', IDLE_ACCOUNT),
    callOf('eth_getBlockByNumbr', 'latest', false),
  ],
  solana: [callOf('getBlock', 'latest'), callOf('getSlott')],
  cometbft: [callOf('block', '-1'), callOf('unsubscribe_all')],
  unknown: [],
};
