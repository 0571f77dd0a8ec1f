import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError } from '#runtime/errors.ts';
import type { ActorStatus } from '#runtime/supervision/child-spec.ts';
import { type AdminClient, findActor } from './admin.ts';

const POLL_MS = 100;

/**
 * Waits until a later incarnation of an actor is running.
 * @throws ACTOR_NOT_RECOVERED, or a connection error if the node exits
 */
export async function waitUntilRunning(
  admin: AdminClient,
  name: string,
  options: { after: number; limitMs: number },
): Promise<ActorStatus> {
  for (const end = performance.now() + options.limitMs; ; await sleep(POLL_MS)) {
    const actor = findActor(await admin.status(), name);
    if (actor.up && actor.incarnation > options.after) return actor;
    if (actor.phase !== 'ended' && performance.now() < end) continue;
    const death = actor.lastDeath === null ? '' : `, last crash ${actor.lastDeath.code}: ${actor.lastDeath.message}`;
    throw new CodedError(
      'ACTOR_NOT_RECOVERED',
      `${name} is ${actor.phase} in incarnation ${actor.incarnation}${death}: see \`potoroo actor report ${name}\``,
      { actor: name, phase: actor.phase },
    );
  }
}
