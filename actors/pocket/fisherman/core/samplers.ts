import type { RequestTemplate, SampledService } from '../config.ts';

/** Deeper than any ordinary Ethereum reorganization, and well within the state that a pruned node keeps. */
const DEFAULT_CONFIRMATIONS = 12;

/** How one service is sampled. */
export interface Sampler {
  /** Undefined if the answers do not depend on a block. */
  readonly height: RequestTemplate | undefined;
  readonly requests: readonly RequestTemplate[];
  readonly confirmations: bigint;
  /** The lowest block that can be pinned. */
  readonly firstBlock: bigint;
}

/** A request that is ready to be sent. */
export interface SampleRequest {
  readonly path: string;
  /** Null for a GET. */
  readonly body: string | null;
}

function rpc(method: string, params: unknown[], fields = ['result']): RequestTemplate {
  return { path: '/', body: { jsonrpc: '2.0', id: 1, method, params }, fields };
}

/** Clients add fields of their own to a block, so only these are compared. */
const BLOCK_FIELDS = ['number', 'hash', 'parentHash', 'stateRoot', 'receiptsRoot', 'timestamp', 'transactions'];
const HEADER_FIELDS = ['height', 'block_hash', 'parent_hash', 'state_hash', 'body_root', 'proposer_addr', 'timestamp'];

const SAMPLERS: Readonly<Record<SampledService['sampler'], Sampler>> = {
  ethereum: {
    height: rpc('eth_blockNumber', []),
    requests: [
      rpc(
        'eth_getBlockByNumber',
        ['{{height_hex}}', false],
        BLOCK_FIELDS.map((name) => `result.${name}`),
      ),
      rpc('eth_getBlockTransactionCountByNumber', ['{{height_hex}}']),
      rpc('eth_getBalance', [`0x${'0'.repeat(40)}`, '{{height_hex}}']),
    ],
    confirmations: BigInt(DEFAULT_CONFIRMATIONS),
    firstBlock: 0n,
  },
  pocket: {
    height: { path: '/v1/query/height', fields: ['height'] },
    requests: [
      {
        path: '/v1/query/block',
        body: { height: '{{height}}' },
        fields: HEADER_FIELDS.map((name) => `block.block_header.${name}`),
      },
      {
        path: '/v1/query/app',
        body: { address: '{{application}}', height: '{{height}}' },
        fields: ['staked_amount', 'chains'],
      },
    ],
    confirmations: 0n,
    // Height 0 selects the latest block.
    firstBlock: 1n,
  },
  custom: { height: undefined, requests: [], confirmations: BigInt(DEFAULT_CONFIRMATIONS), firstBlock: 1n },
};

export function toSampler({ sampler, confirmations, height, requests }: SampledService): Sampler {
  const builtIn = SAMPLERS[sampler];
  return {
    height: height ?? builtIn.height,
    requests: requests.length > 0 ? requests : builtIn.requests,
    confirmations: BigInt(confirmations ?? builtIn.confirmations),
    firstBlock: builtIn.firstBlock,
  };
}

/** Replaces the placeholders. In a body, the whole string "{{height}}" becomes a JSON number. */
export function fillTemplate({ path, body }: RequestTemplate, application: string, height = 0n): SampleRequest {
  const fill = (text: string): string =>
    text
      .replaceAll(/"{{height}}"|{{height(?:_string)?}}/g, String(height))
      .replaceAll('{{height_hex}}', `0x${height.toString(16)}`)
      .replaceAll('{{application}}', application);
  return { path: fill(path), body: body === undefined ? null : fill(JSON.stringify(body)) };
}
