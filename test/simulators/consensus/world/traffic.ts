/** The consensus messages that nodes sent, counted once for each receiver. Block sync is not included. */
export interface Traffic {
  messages: number;
  bytes: number;
  /** Nodes multiplied by the blocks that they decided. */
  nodeBlocks: number;
}

export function noTraffic(): Traffic {
  return { messages: 0, bytes: 0, nodeBlocks: 0 };
}

export function addTraffic(to: Traffic, one: Traffic) {
  to.messages += one.messages;
  to.bytes += one.bytes;
  to.nodeBlocks += one.nodeBlocks;
}

/** What the average node sends for one block. */
export function perNodeAndBlock({ messages, bytes, nodeBlocks }: Traffic): { messages: number; bytes: number } {
  const shares = Math.max(1, nodeBlocks);
  return { messages: Math.round((10 * messages) / shares) / 10, bytes: Math.round(bytes / shares) };
}
