import type { ConnectionOptions } from '#api/client/connection.ts';
import { CodedError } from '#runtime/errors.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import type { SelectedNode } from '../resolve-node.ts';

/** Runs `use` with a client that refuses any response from outside the remembered network. */
export async function connect<T>(
  { url, remembered }: SelectedNode,
  use: (client: NodeClient) => Promise<T>,
  options?: ConnectionOptions,
): Promise<T> {
  try {
    return await withClient(url, use, { ...options, networkId: remembered?.network_id });
  } catch (error) {
    if (remembered === undefined || !(error instanceof CodedError) || error.code !== 'NODE_WRONG_NETWORK') throw error;
    const fix = 'To replace the remembered network, run `potoroo network use URL`';
    throw new CodedError(error.code, `${error.message} ${fix}`, error.data);
  }
}
