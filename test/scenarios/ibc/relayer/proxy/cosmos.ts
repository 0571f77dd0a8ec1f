import { Tx } from 'cosmjs-types/cosmos/tx/v1beta1/tx';
import { type Dialect, type Exchange, jsonReply, type Reply } from './proxy.ts';

interface Call {
  readonly method: string;
  readonly params: { readonly height?: string; readonly tx?: string };
}

const errorReply = (data: string): Reply =>
  jsonReply({ error: { code: -32603, message: 'Internal error', data } }, 500);

/** A backend that is behind answers from the node's own older state, with the errors of CometBFT and the Cosmos SDK. */
export function cosmosDialect(): Dialect {
  /** The chain's height when a lagging backend first lacked the transaction before this sequence. */
  const firstHeights = new Map<bigint, number>();

  function refuseSequence(tx: string, tip: number, height: number): Reply | undefined {
    const { sequence } = Tx.decode(Buffer.from(tx, 'base64')).authInfo!.signerInfos[0]!;
    if (!firstHeights.has(sequence)) firstHeights.set(sequence, tip);
    if (sequence === 0n || height >= firstHeights.get(sequence)!) return undefined;
    const log = `account sequence mismatch, expected ${sequence - 1n}, got ${sequence}: incorrect account sequence`;
    return jsonReply({ result: { code: 32, codespace: 'sdk', log } });
  }

  return {
    transactionIn({ body }) {
      const { tx } = (JSON.parse(body) as Call).params;
      return tx && Buffer.from(tx, 'base64').toString('hex');
    },
    accepted: jsonReply({ result: { code: 0 } }),
    failure: errorReply('no healthy upstream'),
    async answer(exchange) {
      const { body, lagBlocks, keptBlocks = Infinity, keptFrom = Infinity, forward } = exchange;
      const { method, params } = JSON.parse(body) as Call;
      const mayBePruned = keptBlocks < Infinity && (method === 'status' || params.height !== undefined);
      if (lagBlocks === 0 && !mayBePruned) return forward();
      const status = await resultOf(exchange, { method: 'status', params: {} });
      const tip = Number(status.sync_info.latest_block_height);
      const [lowest, height] = [Math.max(1, Math.min(tip - keptBlocks, keptFrom)), Math.max(1, tip - lagBlocks)];
      if (params.tx !== undefined) return refuseSequence(params.tx, tip, height) ?? forward();
      if (method !== 'status') return answerAt(exchange, lowest, height);
      const { header } = (await resultOf(exchange, { method: 'commit', params: { height: String(height) } }))
        .signed_header;
      const range = { earliest_block_height: String(lowest), latest_block_height: header.height };
      Object.assign(status.sync_info, range, { latest_block_time: header.time });
      return jsonReply({ result: status });
    },
  };
}

/** Answers as a node that has the blocks from `lowest` to `height`. */
async function answerAt(exchange: Exchange, lowest: number, height: number): Promise<Reply> {
  const { method, params } = JSON.parse(exchange.body) as Call;
  if (method === 'tx_search') {
    const txs: { height: string }[] = (await resultOf(exchange, { method, params })).txs;
    return jsonReply({ result: { txs: txs.filter((tx) => Number(tx.height) <= height) } });
  }
  const wanted = Number(params.height ?? height);
  if (wanted < lowest) {
    exchange.count('pruned');
    return errorReply(`height ${wanted} is not available, lowest height is ${lowest}`);
  }
  // A height that the node lacks too gives the real error.
  return send(exchange, { method, params: { ...params, height: String(wanted <= height ? wanted : 2 ** 31) } });
}

function send({ forward }: Exchange, call: Call): Promise<Reply> {
  return forward(JSON.stringify({ jsonrpc: '2.0', id: 1, ...call }));
}

async function resultOf(exchange: Exchange, call: Call) {
  return JSON.parse((await send(exchange, call)).body).result;
}
