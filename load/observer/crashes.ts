/** Kills actors under load, one at a time. */
import { setTimeout as sleep } from 'node:timers/promises';
import { AdminClient, findActor } from '#nodes/admin.ts';
import { killActor, waitForRecovery } from '#nodes/kill-actor.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Crash, Step } from '../record/run.ts';

/** Covers a reload of a large state on a busy machine. */
const RECOVERY_LIMIT_MS = 120_000;

export interface CrashPlan {
  readonly nodes: readonly { readonly name: string; readonly home: string }[];
  readonly actors: readonly string[];
}

/** @throws NODE_NOT_RUNNING, ACTOR_UNKNOWN, ACTOR_DOWN */
export async function checkCrashPlan({ nodes, actors }: CrashPlan): Promise<void> {
  for (const { name, home } of nodes) {
    const statuses = await new AdminClient(home).status();
    const down = actors.find((actor) => !findActor(statuses, actor).up);
    if (down !== undefined) throw new CodedError('ACTOR_DOWN', `${down} of ${name} is down already. See its log`);
  }
}

/** Spreads the kills evenly over a step that begins now. It kills nothing more once an actor has not recovered. */
export async function crashActors(
  { nodes, actors }: CrashPlan,
  { from_s, seconds }: Pick<Step, 'from_s' | 'seconds'>,
  signal?: AbortSignal,
): Promise<Crash[]> {
  const startMs = performance.now();
  const elapsedSeconds = (): number => (performance.now() - startMs) / 1_000;
  const crashes: Crash[] = [];
  for (const [index, actor] of actors.entries()) {
    const waitSeconds = (seconds * (index + 1)) / (actors.length + 1) - elapsedSeconds();
    await sleep(Math.max(0, 1_000 * waitSeconds), undefined, { signal }).catch(() => undefined);
    if (signal?.aborted || crashes.at(-1)?.recovery_ms === null) break;
    const { name, home } = nodes[index % nodes.length]!;
    const at_s = from_s + elapsedSeconds();
    crashes.push({ at_s, node: name, actor, recovery_ms: await crash(new AdminClient(home), actor).catch(() => null) });
  }
  return crashes;
}

/** @returns the time until the actor and its dependents were running again, by their supervisor's clock */
async function crash(admin: AdminClient, name: string): Promise<number> {
  // Unlike the other faults, this one does not count towards the restart limit, so it cannot stop the node.
  const { victim, dependents } = await killActor(admin, name, 'terminate');
  const recoveries = [victim, ...dependents].map((actor) => waitForRecovery(admin, actor, RECOVERY_LIMIT_MS));
  return Math.max(...(await Promise.all(recoveries)).map(({ recovery_ms }) => recovery_ms ?? 0));
}
