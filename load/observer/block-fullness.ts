/** How full blocks are, from the public API. It does not show the smaller budget that a proposer may give itself. */
import { MAX_BLOCK_TRANSACTIONS } from '#actors/pocket/utility/core/ledger/rules.ts';
import type { Connection } from '#api/client/connection.ts';
import { getBlock, listBlocks } from '#api/routes/blocks.ts';
import { getGenesis } from '#api/routes/node.ts';
import { DEFAULT_BLOCK_BYTES } from '#chain/encoding/sizes.ts';
import { decodeTransaction } from '#chain/transactions/transaction.ts';
import { transactionWeight } from '#chain/transactions/weight.ts';
import { sumOf } from '../verdict/step.ts';

/** The transactions of a block that are decoded to estimate its weight. */
const MAX_WEIGHED = 200;
const ONCE = { isSingleTry: true };

export async function readMaxBlockBytes(node: Connection): Promise<number> {
  // The file is not parsed, because it can list many accounts.
  const [, bytes] = /"max_block_bytes"\s*:\s*"?([1-9]\d*)/.exec(await node.get(getGenesis.path)) ?? [];
  return Number(bytes ?? DEFAULT_BLOCK_BYTES);
}

/** Of the median among the last 30 blocks of the past `seconds`, by bytes or by weight, whichever is fuller. */
export async function readFullness(node: Connection, seconds: number, maxBytes: number): Promise<number> {
  const { blocks } = await node.call(listBlocks, { sort: 'desc' }, ONCE);
  const recent = blocks.filter(({ timestamp_ms }) => timestamp_ms >= blocks[0]!.timestamp_ms - 1_000 * seconds);
  const { height, size_bytes } = recent.sort((a, b) => (a.size_bytes ?? 0) - (b.size_bytes ?? 0))[recent.length >> 1]!;
  const { transactions } = (await node.call(getBlock, { height }, ONCE)).block;
  const weighed = transactions.filter((_, index) => index % Math.ceil(transactions.length / MAX_WEIGHED) === 0);
  const weight = sumOf(weighed, (hex) => transactionWeight(decodeTransaction(Buffer.from(hex, 'hex')), hex.length / 2));
  const byWeight = (weight * transactions.length) / weighed.length / MAX_BLOCK_TRANSACTIONS || 0;
  return Math.min(1, Math.max(byWeight, (size_bytes ?? 0) / maxBytes));
}
