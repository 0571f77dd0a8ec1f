import { getBlock } from '../../../actors/pocket/api/routes/blocks.ts';
import { orNull } from '../../../runtime/errors.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { note, usageError } from '../../terminal/terminal.ts';

/** Time to notice a mistake, and to cancel it or release the software. */
const SAFE_DELAY_MS = 86_400_000;
/** The pace of the chain is measured over this many blocks. */
const MEASURED_BLOCKS = 20;
/** The default `block_interval_ms`, assumed if the node lacks those blocks. */
const ASSUMED_INTERVAL_MS = 500;

/**
 * Guards the activation of something that the node lacks. Every such node stops at that height, and then nothing can
 * cancel it.
 * @param lacking for example "the feature burn_fee"
 * @throws USAGE if it would activate within a day, unless `isConfirmed`
 */
export async function requireSafeActivation(
  client: Pick<NodeClient, 'call'>,
  { lacking, height, tip }: { lacking: string; height: bigint; tip: number },
  isConfirmed: boolean,
): Promise<void> {
  const warning = `This node lacks ${lacking}. Every node that does will stop before block ${height}`;
  if (!isConfirmed && (Number(height) - tip) * (await measureIntervalMs(client, tip)) < SAFE_DELAY_MS) {
    throw usageError(`${warning}, in less than a day. Check the spelling, or confirm it with --unreleased`);
  }
  note(`${warning}.`);
}

async function measureIntervalMs(client: Pick<NodeClient, 'call'>, tip: number): Promise<number> {
  if (tip <= MEASURED_BLOCKS) return ASSUMED_INTERVAL_MS;
  const timeOf = async (height: number): Promise<number> =>
    Date.parse((await client.call(getBlock, { height })).block.block_header.timestamp);
  const earlierMs = await orNull(timeOf(tip - MEASURED_BLOCKS), 'HEIGHT_PRUNED', 'BLOCK_NOT_FOUND');
  return earlierMs === null ? ASSUMED_INTERVAL_MS : ((await timeOf(tip)) - earlierMs) / MEASURED_BLOCKS;
}
