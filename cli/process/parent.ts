import type { ErrorRecord } from '../../runtime/errors.ts';

/** What a node tells the process that started it. */
export type NodeNotice = { kind: 'ready' } | { kind: 'failed'; error: ErrorRecord };
/** What that process may say. Closing the channel means the same. */
export interface StopRequest {
  kind: 'stop';
}

/** Tells the parent, if there is one that still listens. */
export async function tellParent(notice: NodeNotice): Promise<void> {
  if (!process.connected || !process.send) return;
  await new Promise<void>((resolve) => process.send?.(notice, undefined, {}, () => resolve()));
}
