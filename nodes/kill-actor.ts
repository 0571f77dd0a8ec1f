import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError } from '#runtime/errors.ts';
import type { ActorStatus, Fault } from '#runtime/supervision/child-spec.ts';
import { type AdminClient, findActor } from './admin.ts';

const POLL_MS = 100;

/** A fault that a node has accepted. */
export interface Kill {
  /** The actor before the fault. */
  readonly victim: ActorStatus;
  /** The actors that restart with it, before the fault. */
  readonly dependents: readonly ActorStatus[];
  /** When the fault was sent, by `performance.now()`. */
  readonly sentMs: number;
}

/** @throws NODE_NOT_RUNNING, ACTOR_UNKNOWN, ACTOR_DOWN */
export async function killActor(admin: AdminClient, name: string, by: Fault): Promise<Kill> {
  const actors = await admin.status();
  const victim = findActor(actors, name);
  const sentMs = performance.now();
  await admin.kill(name, by);
  return { victim, dependents: actors.filter((actor) => victim.dependents.includes(actor.name)), sentMs };
}

/** True if a later incarnation of the actor is running. */
export function hasRecovered(actor: ActorStatus, before: ActorStatus): boolean {
  return actor.up && actor.incarnation > before.incarnation;
}

/** @throws ACTOR_NOT_RECOVERED, or a connection error if the node exits */
export async function waitForRecovery(admin: AdminClient, before: ActorStatus, limitMs: number): Promise<ActorStatus> {
  const { name } = before;
  for (const end = performance.now() + limitMs; ; await sleep(POLL_MS)) {
    const actor = findActor(await admin.status(), name);
    if (hasRecovered(actor, before)) return actor;
    if (actor.phase !== 'ended' && performance.now() < end) continue;
    const death = actor.lastDeath === null ? '' : `, last crash ${actor.lastDeath.code}: ${actor.lastDeath.message}`;
    throw new CodedError(
      'ACTOR_NOT_RECOVERED',
      `${name} is ${actor.phase} in incarnation ${actor.incarnation}${death}: see \`potoroo actor report ${name}\``,
      { actor: name, phase: actor.phase },
    );
  }
}
