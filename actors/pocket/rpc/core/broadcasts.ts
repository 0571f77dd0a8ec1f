import * as z from 'zod';

const address = z.string().regex(/^[0-9a-f]{40}$/);
const messageId = z.string().regex(/^[0-9a-f]{64}$/);

export const broadcastsRequest = z.object({
  id: z
    .string()
    .regex(/^[0-9a-f]{64}$/i)
    .optional()
    .describe('The message whose tree is returned. Default: the latest'),
});

const broadcastResponse = z.object({
  id: messageId.describe('SHA-256 of the message'),
  author: address,
  height: z.int().describe("This node's height when the broadcast began"),
  size: z.int().describe('Bytes'),
  announced_ms: z.number().describe('When this node sent or received the announcement, since the epoch'),
  parent: address.nullable().describe('Null for the author'),
  children: z.array(address),
  neighbours: z.array(address),
  source: z
    .enum(['self', 'parent', 'neighbour', 'author'])
    .nullable()
    .describe('Who delivered the message: `neighbour` and `author` are repairs. Null until it arrives'),
  from: address.nullable().describe('The validator that delivered the first copy'),
  elapsed_ms: z.number().nullable().describe('Time from the announcement to the first copy'),
  copies_received: z.int(),
  copies_sent: z.int(),
  requests: z.int().describe('Repair requests that this node made'),
});
export type BroadcastResponse = z.infer<typeof broadcastResponse>;

const treeResponse = z.object({
  id: messageId,
  complete: z.boolean().describe('False if the node cannot reconstruct the plan, and lists only its own branch'),
  nodes: z.array(z.object({ address, parent: address.nullable() })).describe('The root first'),
});

export const broadcastsResponse = z.object({
  address: z.string().describe("This node's validator address"),
  mode: z.enum(['auto', 'always', 'off']).describe('The setting p2p.tree'),
  broadcasts: z.array(broadcastResponse).describe('The last 64 tree broadcasts, oldest first'),
  tree: treeResponse.nullable().describe('The planned tree of one message. Null if the message is not listed'),
});
export type BroadcastsResponse = z.infer<typeof broadcastsResponse>;

/** True if the message came by a repair request instead of down the tree. */
export function isRepair({ source }: Pick<BroadcastResponse, 'source'>): boolean {
  return source === 'neighbour' || source === 'author';
}
