import { type NodeClient, withClient } from '../../sdk/node/node-client.ts';
import type { Command } from '../command.ts';
import { type CommonFlags, parseHeightArgument, resolveNodeUrl, withHeight, withNode } from './resolve-node.ts';

export interface QueryFlags extends CommonFlags {
  height?: string;
}

/** Adds the options of a command that reads the state at a height. */
export function withQuery(command: Command): Command {
  return withHeight(withNode(command)).jsonOption();
}

/** @throws USAGE, and the node's errors */
export async function queryNode<T>(
  flags: QueryFlags,
  query: (client: NodeClient, height: number) => Promise<T>,
): Promise<T> {
  const height = parseHeightArgument(flags.height);
  return withClient(resolveNodeUrl(flags), (client) => query(client, height));
}

/** As `queryNode`, for several requests. Different nodes may answer them, so all name one height. */
export function queryAtOneHeight<T>(
  flags: QueryFlags,
  query: (client: NodeClient, height: number) => Promise<T>,
): Promise<T> {
  return queryNode(flags, async (client, height) => query(client, height || Number(await client.height())));
}
