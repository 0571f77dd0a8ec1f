import { setTokenName } from '#api/text/amounts.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import type { Command } from '../command.ts';
import { connect } from './network/connect.ts';
import { learnTokenFromNode } from './network/token.ts';
import { type CommonFlags, parseHeightArgument, resolveNode, withHeight, withNode } from './resolve-node.ts';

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
  query: (client: NodeClient, height: number | undefined) => Promise<T>,
): Promise<T> {
  const height = parseHeightArgument(flags.height);
  return withQueryClient(flags, (client) => query(client, height));
}

/** Connects to the selected node. Only text needs the token's name, which costs a request. */
export function withQueryClient<T>(
  flags: CommonFlags,
  use: (client: NodeClient) => Promise<T>,
  needsToken = !flags.json,
): Promise<T> {
  const node = resolveNode(flags);
  return connect(node, async (client) => {
    if (node.remembered !== undefined) setTokenName(node.remembered.token);
    else if (needsToken) await learnTokenFromNode(client);
    return use(client);
  });
}

/** As `queryNode`, for several requests. Different nodes may answer them, so all name one height. */
export function queryAtOneHeight<T>(
  flags: QueryFlags,
  query: (client: NodeClient, height: number) => Promise<T>,
): Promise<T> {
  return queryNode(flags, async (client, height) => query(client, height ?? Number(await client.height())));
}
