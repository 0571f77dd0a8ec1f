/** What a check asks the nodes of each protocol, and how it reads their results. */
import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { formatBlockNumber, parseBlockNumber, parseHeight, parseQuantity } from '../../core/rpc/block-number.ts';
import type { Chain } from './chain-name.ts';

export type Topic = 'name' | 'height' | 'sync';

/** What a node says about itself. */
export interface Facts {
  readonly name?: string;
  readonly height?: bigint;
  /** The highest block that it has heard of. */
  readonly headerHeight?: bigint | undefined;
  readonly isSyncing?: boolean;
}

export interface Query {
  readonly method: string;
  readonly params?: unknown;
  readonly topics: readonly Topic[];
  /** Returns undefined for a result that a node of this protocol would not give. */
  read(result: unknown): Facts | undefined;
}

/** How to get the hash of a block, where two chains can have one name. */
export interface BlockQuery {
  readonly method: string;
  /** A block with this many after it is not replaced any more. */
  readonly depth: bigint;
  /** True if each coin has one permanent genesis block, while their names are all alike. */
  readonly isGenesisFixed?: boolean;
  toParams(height: bigint): unknown;
  readHash(result: unknown): unknown;
}

export interface Protocol {
  /** The first part of a `Chain`. */
  readonly family: string;
  /** A later query for a topic is used only if the node does not allow the earlier ones. */
  readonly queries: readonly Query[];
  readonly blocks?: BlockQuery;
  /** The block time of its fastest well-known chain. It stands in until the real one has been observed. */
  readonly blockMs: number;
  /** Where its nodes serve their WebSocket, below their URL. */
  readonly socketPath?: string;
}

/** A chain's name reaches logs, metrics and terminals, so these are percent-encoded. */
const UNUSUAL_CHARACTER = /[^\w.-]/gu;
/** CometBFT allows 50 bytes of any text. */
const MAX_NAME_LENGTH = 64;
/** geth has one for each index that it builds: of transactions, of states and of trie nodes. */
const INDEX_COUNTER = /IndexRemaining/;
const BASE58_HASH = /^[1-9A-Za-z]{32,44}$/;
const UTF8 = /* @__PURE__ */ new TextEncoder();
const BITCOIN_HASH = /^[0-9a-f]{64}$/;

const fieldsOf = (value: unknown): JsonObject => (isObject(value) ? value : {});
const toHeight = (height: bigint | null): Facts | undefined => (height === null ? undefined : { height });
const readCount = (result: unknown): Facts | undefined =>
  toHeight(typeof result === 'number' ? parseBlockNumber(result) : null);

function toName(name: unknown): Facts | undefined {
  if (typeof name !== 'string' || name === '' || name.length > MAX_NAME_LENGTH) return undefined;
  const encode = (character: string): string =>
    Array.from(UTF8.encode(character), (byte) => `%${byte.toString(16).padStart(2, '0')}`).join('');
  return { name: name.replace(UNUSUAL_CHARACTER, encode) };
}

function toStatus(name: unknown, height: bigint | null, isSyncing: unknown): Facts | undefined {
  const named = toName(name);
  return named && height !== null ? { ...named, height, isSyncing: isSyncing === true } : undefined;
}

/** geth also reports progress while it only indexes old blocks, for hours. reth's two heights are always equal. */
function isEthereumSyncing(progress: unknown): boolean {
  if (!isObject(progress)) return progress === true;
  const read = (field: string): bigint => parseBlockNumber(progress[field]) ?? 0n;
  const isAtHead = read('currentBlock') > 0n && read('currentBlock') >= read('highestBlock');
  return !(isAtHead && Object.keys(progress).some((field) => INDEX_COUNTER.test(field) && read(field) > 0n));
}

const ETHEREUM: Protocol = {
  family: 'ethereum',
  queries: [
    { method: 'eth_chainId', topics: ['name'], read: (result) => toName(parseQuantity(result)?.toString()) },
    { method: 'eth_blockNumber', topics: ['height'], read: (result) => toHeight(parseQuantity(result)) },
    {
      method: 'eth_getBlockByNumber',
      params: ['latest', false],
      topics: ['height'],
      read: (result) => toHeight(parseQuantity(fieldsOf(result).number)),
    },
    { method: 'eth_syncing', topics: ['sync'], read: (result) => ({ isSyncing: isEthereumSyncing(result) }) },
  ],
  // Forks and development networks share their chain IDs. Providers may lack the genesis block.
  blocks: {
    method: 'eth_getBlockByNumber',
    depth: 64n,
    toParams: (height) => [formatBlockNumber(height), false],
    readHash: (result) => fieldsOf(result).hash,
  },
  blockMs: 250,
};

const COMETBFT: Protocol = {
  family: 'cometbft',
  queries: [
    {
      method: 'status',
      topics: ['name', 'height', 'sync'],
      read(result) {
        const { node_info, sync_info } = fieldsOf(result);
        return toStatus(fieldsOf(node_info).network, parseHeight(result), fieldsOf(sync_info).catching_up);
      },
    },
    {
      method: 'abci_info',
      topics: ['height'],
      read: (result) => toHeight(parseBlockNumber(fieldsOf(fieldsOf(result).response).last_block_height)),
    },
  ],
  blocks: {
    method: 'blockchain',
    depth: 1n,
    toParams: (height) => ({ minHeight: String(height), maxHeight: String(height) }),
    readHash(result) {
      const { block_metas } = fieldsOf(result);
      // A `maxHeight` of 0 means the latest blocks.
      return Array.isArray(block_metas) && block_metas.length === 1 && fieldsOf(fieldsOf(block_metas[0]).block_id).hash;
    },
  },
  blockMs: 400,
  socketPath: '/websocket',
};

const NEAR: Protocol = {
  // 1.0.0 has stored NEAR's chains under this name.
  family: 'cometbft',
  queries: [
    {
      method: 'status',
      topics: ['name', 'height', 'sync'],
      read(result) {
        const { chain_id, sync_info } = fieldsOf(result);
        return toStatus(chain_id, parseHeight(result), fieldsOf(sync_info).syncing);
      },
    },
  ],
  blocks: {
    method: 'block',
    depth: 10n,
    toParams: (height) => ({ block_id: Number(height) }),
    readHash: (result) => fieldsOf(fieldsOf(result).header).hash,
  },
  blockMs: 600,
};

const SOLANA: Protocol = {
  family: 'solana',
  queries: [
    {
      method: 'getGenesisHash',
      topics: ['name'],
      read: (result) => (BASE58_HASH.test(String(result)) ? toName(result) : undefined),
    },
    { method: 'getSlot', topics: ['height'], read: readCount },
    // A node that is behind returns an error.
    { method: 'getHealth', topics: ['sync'], read: () => ({ isSyncing: false }) },
  ],
  blockMs: 400,
};

const BITCOIN: Protocol = {
  family: 'bitcoin',
  queries: [
    {
      method: 'getblockchaininfo',
      topics: ['name', 'height', 'sync'],
      read(result) {
        const { chain, blocks, headers, initialblockdownload } = fieldsOf(result);
        const status = toStatus(chain, parseBlockNumber(blocks), initialblockdownload);
        return status && { ...status, headerHeight: parseBlockNumber(headers) ?? undefined };
      },
    },
    // btcd's limited user may call only these two.
    { method: 'getblockcount', topics: ['height'], read: readCount },
    {
      method: 'getblockhash',
      params: [0],
      topics: ['height'],
      read: (result) => (BITCOIN_HASH.test(String(result)) ? {} : undefined),
    },
  ],
  // Litecoin and Bitcoin Cash are also called `main`, and the latter has Bitcoin's genesis block.
  blocks: {
    method: 'getblockhash',
    depth: 6n,
    isGenesisFixed: true,
    toParams: (height) => [Number(height)],
    readHash: (result) => result,
  },
  blockMs: 60_000,
  socketPath: '/ws',
};

export const PROTOCOLS: readonly Protocol[] = [ETHEREUM, COMETBFT, NEAR, SOLANA, BITCOIN];

/** The protocols to try: those of the chain, or all while it is unknown. */
export function protocolsFor(chain: Chain | undefined): readonly Protocol[] {
  return chain === undefined ? PROTOCOLS : PROTOCOLS.filter(({ family }) => chain.startsWith(`${family}:`));
}
