import { isObject, type JsonObject } from '#actors/pocket/relay/wire/json-text.ts';
import { parseBlockNumber, parseHeight, parseQuantity } from '../../core/rpc/block-number.ts';

/** A family of chains whose nodes can tell which chain they are on, and how far. */
export interface Protocol {
  readonly name: string;
  readonly chainMethod: string;
  readonly heightMethod: string;
  /** Both return null or undefined for a result that a node of this family would not give. */
  readChainId(result: unknown): unknown;
  readHeight(result: unknown): bigint | null;
}

/** A protocol's name and a chain ID, as in `ethereum:1` or `cometbft:cosmoshub-4`. */
export type Chain = `${string}:${string}`;

/** A chain ID reaches logs and metrics. */
const CHAIN_ID = /^[\w.-]{1,64}$/;

const fieldsOf = (value: unknown): JsonObject => (isObject(value) ? value : {});

export const PROTOCOLS: readonly Protocol[] = [
  {
    name: 'ethereum',
    chainMethod: 'eth_chainId',
    heightMethod: 'eth_blockNumber',
    readChainId: (result) => parseQuantity(result)?.toString(),
    readHeight: parseQuantity,
  },
  {
    // NEAR's `status` has almost the same form.
    name: 'cometbft',
    chainMethod: 'status',
    heightMethod: 'status',
    readChainId: (result) => fieldsOf(fieldsOf(result).node_info).network ?? fieldsOf(result).chain_id,
    readHeight: parseHeight,
  },
  {
    name: 'solana',
    chainMethod: 'getGenesisHash',
    heightMethod: 'getSlot',
    readChainId: (result) => (typeof result === 'string' && result.length >= 32 ? result : undefined),
    readHeight: parseBlockNumber,
  },
  {
    name: 'bitcoin',
    chainMethod: 'getblockchaininfo',
    heightMethod: 'getblockchaininfo',
    readChainId: (result) => fieldsOf(result).chain,
    readHeight: (result) => parseBlockNumber(fieldsOf(result).blocks),
  },
];

/** @param result that of the protocol's `chainMethod` */
export function readChain(protocol: Protocol, result: unknown): Chain | undefined {
  const id = protocol.readChainId(result);
  return typeof id === 'string' && CHAIN_ID.test(id) ? `${protocol.name}:${id}` : undefined;
}

/** The protocols to try: that of the chain, or all while it is unknown. */
export function protocolsFor(chain: Chain | undefined): readonly Protocol[] {
  return chain === undefined ? PROTOCOLS : PROTOCOLS.filter(({ name }) => chain.startsWith(`${name}:`));
}

/** @param chainId a service's `chain_id` */
export function toEthereumChain(chainId: number | undefined): Chain | undefined {
  return chainId === undefined ? undefined : `ethereum:${chainId}`;
}

export function toEthereumId(chain: Chain | undefined): bigint | undefined {
  return chain?.startsWith('ethereum:') ? BigInt(chain.slice('ethereum:'.length)) : undefined;
}

/** For people, as in `1` or `cosmoshub-4`. */
export function formatChain(chain: Chain): string {
  return chain.slice(chain.indexOf(':') + 1);
}
