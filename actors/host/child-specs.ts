import type { NodeConfig } from '../../config/schema.ts';
import { BUILT } from '../../runtime/built.ts';
import type { ChildSpec, GroupSpec } from '../../runtime/child-spec.ts';

/** This file's own extension: `.js` when compiled, `.ts` where Node runs the sources. */
const EXTENSION = import.meta.url.slice(import.meta.url.lastIndexOf('.'));

/** Time for an actor to start and to get ready: persistence waits for a database that is coming up. */
const START_TIMEOUT_ms = 120_000;

/** Time for an actor's graceful stop; Ctrl-C must end a node in seconds. */
const SHUTDOWN_ms = 2_500;

/** A group that serves people and not the chain tries again after this, ms: long enough for a port to be freed. */
const REST_ms = 30_000;

/**
 * Space for new objects of those actors that need less than most, MB. Every thread fills what it is given in the end, and frees the
 * frames that it has read only then.
 */
const YOUNG_HEAP_mb: Readonly<Record<string, number>> = { signer: 3, telemetry: 3, consensus: 3, p2p: 6, rpc: 6 };

/** @param folder of the actor, below `actors/`. @param dependents who holds state derived from it */
export function childSpec(
  { stall_timeout_ms, max_heap_mb, max_external_mb }: NodeConfig['supervision'],
  folder: string,
  config: unknown,
  dependents: string[] = [],
): ChildSpec {
  const name = folder.slice(folder.indexOf('/') + 1);
  const bundle = new URL(`threads/${name}.js`, BUILT);
  return {
    name,
    module: new URL(`actors/${folder}/index${EXTENSION}`, BUILT).href,
    // The sources have no bundles beside them, the build has.
    ...(EXTENSION === '.js' ? { bundle: bundle.href } : {}),
    config,
    restart: 'permanent',
    dependents,
    start_timeout_ms: START_TIMEOUT_ms,
    shutdown_ms: SHUTDOWN_ms,
    limits: {
      maxHeap_mb: max_heap_mb,
      youngHeap_mb: YOUNG_HEAP_mb[name],
      maxExternal_mb: max_external_mb,
      stall_ms: stall_timeout_ms,
    },
  };
}

/** A group whose end is not that of the node: it rests when it died too often, and tries again. */
export function restingGroup(
  { supervision }: Pick<NodeConfig, 'supervision'>,
  name: string,
  children: readonly ChildSpec[],
): GroupSpec {
  return { name, children, intensity: intensityOf(supervision), exceeded: { action: 'rest', rest_ms: REST_ms } };
}

export function intensityOf({ max_restarts, restart_period_ms }: NodeConfig['supervision']): GroupSpec['intensity'] {
  return { restarts: max_restarts, period_ms: restart_period_ms };
}
