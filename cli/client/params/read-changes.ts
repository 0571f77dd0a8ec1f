import { getGovernance } from '#api/routes/governance/governance.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { readAddressFormat } from '../text/display.ts';
import { describeChanges, describeNewValues, paramChangesIn } from './describe-changes.ts';

/**
 * Compares the parameter changes in these messages with the chain. Other messages cost no request.
 * @param height 0 for the latest
 */
export async function forecastParams(
  client: NodeClient,
  messages: readonly Message[],
  height?: number,
): Promise<string[]> {
  const changes = messages.flatMap(paramChangesIn);
  if (changes.length === 0) return [];
  const governance = await unlessUnavailable(client.call(getGovernance, { height }));
  if (governance === null) return describeNewValues(changes);
  const params = new Map(governance.parameters.map(({ name, value }) => [name, value]));
  const formatAddress = await readAddressFormat(client);
  return describeChanges(changes, { params, blockIntervalMs: governance.block_interval_ms, formatAddress });
}
