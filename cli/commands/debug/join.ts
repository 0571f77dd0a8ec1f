import { isRepair, type TreeBroadcast } from '#api/routes/diagnostics.ts';
import { short } from './broadcasts.ts';
import { drawTree } from './draw-tree.ts';

/** What one node of a local network reported. */
export interface NodeReport {
  readonly number: number;
  readonly address: string;
  /** Null if the node did not respond. */
  readonly broadcasts: readonly TreeBroadcast[] | null;
}

interface JoinedNode {
  /** Null for a validator outside the local network. */
  readonly node: number | null;
  readonly address: string;
  /** The planned parent. */
  readonly parent: string | null;
  /** `missing`: announced, but not received. `unknown`: the node did not respond, or has no record. */
  readonly state: 'author' | 'received' | 'repaired' | 'missing' | 'unknown';
  readonly from: string | null;
  readonly elapsed_ms: number | null;
  readonly copies_received: number;
  readonly copies_sent: number;
  readonly requests: number;
}

export interface JoinedBroadcast extends Pick<TreeBroadcast, 'id' | 'author' | 'height' | 'size'> {
  readonly repairs: number;
  readonly nodes: readonly JoinedNode[];
  /** Numbers of the nodes that no record places in the tree. */
  readonly outside: readonly number[];
}

/** One record of each message, oldest first. It is the author's if there is one, because only its height is certain. */
export function listMessages(reports: readonly NodeReport[]): TreeBroadcast[] {
  const byId = new Map<string, TreeBroadcast>();
  for (const record of reports.flatMap(({ broadcasts }) => broadcasts ?? [])) {
    if (record.source === 'self' || !byId.has(record.id)) byId.set(record.id, record);
  }
  return [...byId.values()].sort((a, b) => a.announced_ms - b.announced_ms);
}

/**
 * Chooses the largest message of a height, which is its proposal.
 * @param height by default the latest one that is over, because a broadcast in progress is incomplete
 */
export function chooseMessage(messages: readonly TreeBroadcast[], height?: number): TreeBroadcast | undefined {
  const heights = [...new Set(messages.map((message) => message.height))].sort((a, b) => b - a);
  const wanted = height ?? heights[1] ?? heights[0];
  return messages
    .filter((message) => message.height === wanted)
    .sort((a, b) => a.size - b.size)
    .at(-1);
}

/** Joins the nodes' records of one message. A node without a record is placed by those of its parent and children. */
export function joinBroadcast(message: TreeBroadcast, reports: readonly NodeReport[]): JoinedBroadcast {
  const { id, author, height, size } = message;
  const records = new Map<string, TreeBroadcast>();
  for (const { address, broadcasts } of reports) {
    const record = broadcasts?.find((one) => one.id === id);
    if (record !== undefined) records.set(address, record);
  }
  const parents = new Map<string, string | null>([[author, null]]);
  for (const [address, { children }] of records) for (const child of children) parents.set(child, address);
  for (const [address, { parent }] of records) {
    parents.set(address, parent);
    if (parent !== null && !parents.has(parent)) parents.set(parent, null);
  }
  const nodes = [...parents].map(([address, parent]): JoinedNode => {
    const record = records.get(address);
    const { from = null, elapsed_ms = null, copies_received = 0, copies_sent = 0, requests = 0 } = record ?? {};
    const node = reports.find((report) => report.address === address)?.number ?? null;
    const state = address === author ? 'author' : stateOf(record);
    return { node, address, parent, state, from, elapsed_ms, copies_received, copies_sent, requests };
  });
  const repairs = nodes.filter(({ state }) => state === 'repaired').length;
  const outside = reports.filter(({ address }) => !parents.has(address)).map(({ number }) => number);
  return { id, author, height, size, repairs, nodes, outside };
}

function stateOf(record: TreeBroadcast | undefined): JoinedNode['state'] {
  if (record === undefined) return 'unknown';
  if (record.source === null) return 'missing';
  return isRepair(record) ? 'repaired' : 'received';
}

export function formatJoined({ id, height, size, repairs, nodes, outside }: JoinedBroadcast): string[] {
  const nameOf = (address: string | null): string => {
    const number = nodes.find((one) => one.address === address)?.node;
    return number ? `node ${number}` : short(address);
  };
  const label = ({ address, state, from, elapsed_ms, copies_sent, copies_received, requests }: JoinedNode): string => {
    const outcome = {
      author: `author, copies sent: ${copies_sent}`,
      received: `${elapsed_ms} ms`,
      repaired: `${elapsed_ms} ms, REPAIRED from ${nameOf(from)}`,
      missing: `MISSING, requests: ${requests}`,
      unknown: 'no record: the node is down or has restarted',
    }[state];
    return `${nameOf(address)}  ${outcome}${copies_received > 1 ? `, ${copies_received} copies` : ''}`;
  };
  return [
    `message ${id}`,
    `height ${height}, ${size} bytes, validators: ${nodes.length}, repairs: ${repairs}`,
    '',
    ...drawTree(nodes, label),
    ...(outside.length === 0 ? [] : ['', `not in the tree: ${outside.map((number) => `node ${number}`).join(', ')}`]),
  ];
}
