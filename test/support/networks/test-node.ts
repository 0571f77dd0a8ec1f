import { LocalNode, type LocalNodeOptions, type ManagedNode } from '#local-network/local-node.ts';
import { BIN, ONE_THREAD_BIN } from '../command.ts';
import { SharedNode } from './shared-node.ts';

/**
 * How a node runs, from the cheapest to the costliest. Take the first that can show the fault. Every mode has the real
 * actors, supervisor, sockets and database.
 *
 * - `shared`: on one thread with all other shared nodes. It can be stopped and started.
 * - `process`: on one thread in a process of its own. It can also be killed, suspended and sent SIGHUP.
 * - `product`: as users run it. Its actors can also be killed, blocked and run out of memory.
 * - `{ script }`: another program that accepts `start --home`, such as an earlier release.
 */
export type Mode = 'shared' | 'process' | 'product' | { readonly script: string };

export type TestNode<Status extends ManagedNode = ManagedNode> = Pick<
  LocalNode<Status>,
  'status' | 'start' | 'stop' | 'kill' | 'signal'
>;

const SCRIPTS = { process: ONE_THREAD_BIN, product: BIN };

/** The node stays stopped. */
export function createNode<Status extends ManagedNode>(
  mode: Mode,
  options: Omit<LocalNodeOptions<Status>, 'script'>,
): TestNode<Status> {
  if (mode === 'shared') return new SharedNode(options);
  return new LocalNode({ ...options, script: typeof mode === 'string' ? SCRIPTS[mode] : mode.script });
}
