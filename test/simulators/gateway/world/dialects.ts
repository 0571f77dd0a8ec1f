import type { RpcError } from '../oracle/history.ts';

export type Refusal = 'no-block' | 'pruned' | 'no-method' | 'range' | 'busy';

/** The methods and errors of one kind of chain. */
export interface Dialect {
  /** A read of the current state. */
  readonly read: string;
  /** A read whose first parameter is a height. */
  readonly readAt: string;
  readonly write: string;
  readonly height: string;
  readonly errors: Partial<Record<Refusal, readonly RpcError[]>>;
}

const error = (code: number, message: string, data?: string): RpcError => ({ code, message, ...(data && { data }) });

const dialects = {
  ethereum: {
    // A chain's own namespace, which the operator lists in `read_methods`.
    read: 'rollup_status',
    readAt: 'rollup_outputAt',
    write: 'eth_sendRawTransaction',
    height: 'eth_blockNumber',
    errors: {
      'no-block': [error(-32_000, 'header not found'), error(3, 'Unknown block'), error(-32_602, 'block not found')],
      pruned: [error(-32_000, 'missing trie node'), error(4_444, 'pruned history unavailable')],
      range: [error(-32_005, 'block range is too wide'), error(-32_602, 'query returned more than 10000 results')],
      busy: [error(-32_005, 'daily request limit exceeded'), error(-32_603, 'internal error')],
    },
  },
  solana: {
    read: 'getBalance',
    readAt: 'getBlock',
    write: 'sendTransaction',
    height: 'getSlot',
    errors: {
      'no-block': [
        error(-32_004, 'Block not available for slot'),
        error(-32_016, 'Minimum context slot has not been reached'),
      ],
      pruned: [
        error(-32_001, 'Block cleaned up, does not exist on node'),
        error(-32_011, 'Transaction history is not available from this node'),
      ],
      busy: [error(-32_005, 'Node is unhealthy')],
    },
  },
  cometbft: {
    read: 'abci_query',
    readAt: 'block',
    write: 'broadcast_tx_sync',
    height: 'status',
    errors: {
      'no-block': [
        error(-32_603, 'Internal error', 'height must be less than or equal to the current blockchain height'),
      ],
      pruned: [error(-32_603, 'Internal error', 'height is not available, lowest height is 500')],
    },
  },
  unknown: { read: 'ledger.peek', readAt: 'ledger.page', write: 'ledger.append', height: 'ledger.size', errors: {} },
} satisfies Record<string, Dialect>;

export type DialectName = keyof typeof dialects;
export const DIALECTS: Readonly<Record<DialectName, Dialect>> = dialects;
/** Ethereum is the first. */
export const DIALECT_NAMES = Object.keys(DIALECTS) as DialectName[];

export const NO_METHOD = error(-32_601, 'Method not found');
/** No list of wordings has these, and some of their codes usually blame the call. */
export const ODD_ERRORS: readonly RpcError[] = [
  error(-32_000, 'E1042'),
  error(-32_602, 'upstream said no'),
  error(3, 'Daten nicht vorhanden'),
  error(-32_603, 'Internal error', 'shard 7'),
  error(1, ''),
];
