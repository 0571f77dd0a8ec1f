import { getGovernance } from '../../../actors/pocket/api/routes/governance.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import { CodedError } from '../../../runtime/errors.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { describeChanges, describeNewValues, paramChangesIn } from './describe-changes.ts';

/**
 * Compares the parameter changes in these messages with the chain. Other messages cost no request.
 * @param height 0 for the latest
 */
export async function forecastParams(client: NodeClient, messages: readonly Message[], height = 0): Promise<string[]> {
  const changes = messages.flatMap(paramChangesIn);
  if (changes.length === 0) return [];
  try {
    const { parameters, block_interval_ms: blockIntervalMs } = await client.call(getGovernance, { height });
    const params = new Map(parameters.map(({ name, value }) => [name, value]));
    return describeChanges(changes, { params, blockIntervalMs });
  } catch (error) {
    // A busy node must not keep an owner from governing.
    if (error instanceof CodedError) return describeNewValues(changes);
    throw error;
  }
}
