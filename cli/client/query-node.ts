import type { Command } from 'commander';
import * as z from 'zod';
import { NodeClient } from './node-client.ts';
import { parseHeightArgument, resolveNodeUrl, type TargetFlags, withHeight, withNode } from './resolve-node.ts';

/** The largest page size that a node allows. */
const PAGE = 1_000;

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

/** Reads every page of a list. @param field the field of the response that holds the items */
export async function readAllPages<T>(
  client: NodeClient,
  path: string,
  body: object,
  field: string,
  item: z.ZodType<T>,
): Promise<T[]> {
  const schema = z.object({ total_pages: z.int(), [field]: z.array(item) });
  const all: T[] = [];
  for (let page = 1; ; page++) {
    const answer = await client.requestJson(path, { ...body, page, per_page: PAGE }, schema);
    all.push(...(answer[field] as T[]));
    if (page >= (answer.total_pages as number)) return all;
  }
}
