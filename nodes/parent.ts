import { toJson } from '#actors/pocket/rpc/core/json.ts';
import type { ErrorRecord } from '#runtime/errors.ts';

/** A message from a node to its parent process. */
export type NodeNotice = { kind: 'ready' } | { kind: 'failed'; error: ErrorRecord };
/** The parent's request to shut down. Closing the IPC channel has the same effect. */
export interface StopRequest {
  kind: 'stop';
}

/** Notifies the parent process, if there is one and it is still connected. */
export async function tellParent(notice: NodeNotice): Promise<void> {
  if (!process.connected || !process.send) return;
  // The channel carries JSON, and the data of an error may hold bigints.
  const plain = JSON.parse(toJson(notice)) as NodeNotice;
  await new Promise<void>((resolve) => process.send?.(plain, undefined, {}, () => resolve()));
}

/** How long a node may take to stop, without its relay roles and extensions. It covers the limits of all its steps. */
export const NODE_STOP_MS = 45_000;
