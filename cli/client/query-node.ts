import type { Command } from 'commander';
import { NodeClient } from './node-client.ts';
import { parseHeightArgument, resolveNodeUrl, type TargetFlags, withHeight, withNode } from './resolve-node.ts';

export interface QueryFlags extends TargetFlags {
  height?: string;
  json: boolean;
}

/** Adds the options of a command that reads the state at a height. */
export function withQuery(command: Command): Command {
  return withHeight(withNode(command)).option('--json', 'print JSON', false);
}

/** @throws USAGE, and the node's errors */
export async function queryNode<T>(
  flags: QueryFlags,
  query: (client: NodeClient, height: number) => Promise<T>,
): Promise<T> {
  const height = parseHeightArgument(flags.height);
  const client = new NodeClient(resolveNodeUrl(flags));
  try {
    return await query(client, height);
  } finally {
    client.close();
  }
}
