import { LANES, type Protocol } from '../messaging/protocol.ts';
import { remove } from '../util/remove.ts';
import { type Bell, createBell } from './calls/bell.ts';
import { KIND, type Kind } from './calls/tally.ts';
import { createTicketMemory } from './calls/tickets.ts';
import { invalidSpec } from './checks.ts';
import { createTimings } from './monitoring/timings.ts';
import type { Capacity } from './values/values.ts';

/** The name of the supervisor's thread. */
export const MAIN = 'main';
/** The largest value, which leaves room for others in its frame. */
export const MAX_VALUE_BYTES = 2 ** 30;
/** The most children and instances of pools that a supervisor has at once. */
export const MAX_ACTORS = 1_024;

const KINDS = Object.keys(KIND).length;
/** Offsets in a member's flags. */
const FLAG = { stopped: 0, removed: 1, closing: 2 };
/** What one member may do with another. These are bits. */
const DEPENDENCY = { listens: 1, needs: 2 };

/** What every thread knows about one actor, whether it is connected to it or not. */
export interface Member extends Capacity {
  /** Every thread numbers messages by this copy, in whatever order its own declares them. It has the actor's name. */
  readonly protocol: Protocol;
  /** No other member has it at the same time. */
  readonly slot: number;
  readonly isPool: boolean;
  /** True if it was started after `supervise` had started the others. */
  readonly isAdded: boolean;
  /** Shared. `stopped` is 1 while it is not meant to run. */
  readonly flags: Uint8Array;
  /** Shared. How other members depend on this one, by their slots. */
  readonly dependents: Uint8Array;
  /** Shared. The tickets of its calls. */
  readonly tickets: Int32Array;
  /** Shared. How many messages it handles at once, by the position of the lane. */
  readonly parallel: Int32Array;
  /** Shared. The calls that senders keep for its next incarnation, by their slots and then by kind. */
  readonly backlog: Int32Array;
  /** Shared. How long its calls waited and ran. */
  readonly timings: Float64Array;
  /** The same for all members. */
  readonly bell: Bell;
}

/** The actors of a supervisor, with its main thread. Each actor has a copy of the list. */
export type Registry = Member[];

/** Appends a member. @throws ACTOR_SPEC_INVALID */
export function addMember(
  registry: Registry,
  actor: Pick<Member, 'protocol' | 'isPool' | 'isAdded' | keyof Capacity>,
): Member {
  const { name } = actor.protocol;
  if (findMember(registry, name))
    throw invalidSpec(`Two children are named ${name}. For several instances of one actor, use the option \`pool\`.`);
  requireSlots(registry, 1);
  const taken = new Set(registry.map(({ slot }) => slot));
  let slot = 0;
  while (taken.has(slot)) slot++;
  const member = {
    ...actor,
    slot,
    flags: new Uint8Array(new SharedArrayBuffer(Object.keys(FLAG).length)),
    dependents: new Uint8Array(new SharedArrayBuffer(MAX_ACTORS + 1)),
    tickets: createTicketMemory(),
    parallel: new Int32Array(new SharedArrayBuffer(4 * LANES.length)),
    backlog: new Int32Array(new SharedArrayBuffer(4 * KINDS * (MAX_ACTORS + 1))),
    timings: createTimings(),
    bell: registry[0]?.bell ?? createBell(),
  };
  registry.push(member);
  return member;
}

/** @throws ACTOR_SPEC_INVALID */
export function requireSlots(registry: Registry, count: number): void {
  if (registry.length + count > MAX_ACTORS + 1)
    throw invalidSpec(`A supervisor runs at most ${MAX_ACTORS} children and instances. Remove one first.`);
}

/** Frees the name and the slot of a member whose thread has ended. */
export function removeMember(registry: Registry, member: Member): void {
  if (!registry.includes(member)) return;
  setRemoved(member);
  remove(registry, member);
  for (const { dependents } of registry) Atomics.store(dependents, member.slot, 0);
}

export function countBacklog(from: Member, to: Member, kind: Kind, change: number): void {
  Atomics.add(to.backlog, KINDS * from.slot + kind, change);
}

export function hasBacklog(senders: readonly Member[], { backlog }: Member): boolean {
  const count = (slot: number, kind: Kind): number => Atomics.load(backlog, KINDS * slot + kind);
  return senders.some(({ slot }) => count(slot, KIND.oneWay) + count(slot, KIND.request) > 0);
}

/** For a sender whose thread has ended. Returns the number of one-way messages that were lost with it. */
export function clearBacklog(from: Member, { backlog }: Member): number {
  Atomics.store(backlog, KINDS * from.slot + KIND.request, 0);
  return Atomics.exchange(backlog, KINDS * from.slot + KIND.oneWay, 0);
}

export function findMember(registry: Registry, name: string): Member | undefined {
  return registry.find(({ protocol }) => protocol.name === name);
}

export function isStopped(member: Member): boolean {
  return member.flags[FLAG.stopped] === 1 || isRemoved(member);
}

export function setStopped({ flags }: Member, value: boolean): void {
  Atomics.store(flags, FLAG.stopped, Number(value));
}

/** True for the main thread's member, once `system.stop()` has been called. */
export function isClosing({ flags }: Member): boolean {
  return flags[FLAG.closing] === 1;
}

export function setClosing({ flags }: Member): void {
  Atomics.store(flags, FLAG.closing, 1);
}

export function isRemoved({ flags }: Member): boolean {
  return flags[FLAG.removed] === 1;
}

export function setRemoved({ flags }: Member): void {
  Atomics.store(flags, FLAG.removed, 1);
}

/** Records that a member handles another's events, or could not start without it. */
export function addDependency(member: Member, kind: keyof typeof DEPENDENCY, other: Member): void {
  Atomics.or(other.dependents, member.slot, DEPENDENCY[kind]);
}

/** True if the first actor sends to the second or listens to it. */
export function dependsOn(member: Member, { dependents }: Member): boolean {
  return dependents[member.slot] !== 0;
}

/** The actors that should get an emitter's events. */
export function listenersOf(registry: Registry, { dependents }: Member): Member[] {
  return registry.filter((member) => dependents[member.slot]! & DEPENDENCY.listens && !isStopped(member));
}

/** The actors that could not start without this one. */
export function usersOf(registry: Registry, { dependents }: Member): Member[] {
  return registry.filter(({ slot }) => dependents[slot]! & DEPENDENCY.needs);
}
