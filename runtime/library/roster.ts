import type { Links } from '../messaging/links.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { remove } from '../util/remove.ts';
import { createTicketMemory } from './calls/tickets.ts';
import { invalidSpec } from './checks.ts';
import type { Capacity } from './values/values.ts';

/** The name of the supervisor's thread. */
export const MAIN = 'main';
/** The largest value, which leaves room for others in its frame. */
export const MAX_VALUE_BYTES = 2 ** 30;
/** The most children and instances of pools that a supervisor has at once. */
export const MAX_ACTORS = 1_024;

/** Offsets in a member's flags. */
const FLAG = { stopped: 0, removed: 1 };
/** What one member may do with another. These are bits. */
const TIE = { listens: 1, needs: 2 };

/** What every thread knows about one actor, whether it is connected to it or not. */
export interface Member extends Capacity {
  /** Every thread numbers messages by this copy, in whatever order its own declares them. It has the actor's name. */
  readonly protocol: Protocol;
  /** No other member has it at the same time. */
  readonly slot: number;
  readonly isPool: boolean;
  /** True if it was started after `supervise` had started the others. */
  readonly isAdded: boolean;
  /** Shared. `stopped` is 1 while it is stopped on purpose, or has ended permanently. */
  readonly flags: Uint8Array;
  /** Shared. The ties of other members to this one, by their slots. */
  readonly ties: Uint8Array;
  /** Shared. The tickets of its calls. */
  readonly tickets: Int32Array;
}

/** The actors of a supervisor, with its main thread. Each actor has a copy of the list. */
export type Roster = Member[];

/** Appends a member. @throws ACTOR_SPEC_INVALID */
export function addMember(roster: Roster, actor: Omit<Member, 'slot' | 'flags' | 'ties' | 'tickets'>): Member {
  const { name } = actor.protocol;
  if (findMember(roster, name))
    throw invalidSpec(`Two children are named ${name}. For several instances of one actor, use the option \`pool\`.`);
  if (roster.length > MAX_ACTORS)
    throw invalidSpec(`A supervisor runs at most ${MAX_ACTORS} children and instances. Remove one first.`);
  const taken = new Set(roster.map(({ slot }) => slot));
  let slot = 0;
  while (taken.has(slot)) slot++;
  const shared = (length: number): Uint8Array => new Uint8Array(new SharedArrayBuffer(length));
  const member = { ...actor, slot, flags: shared(2), ties: shared(MAX_ACTORS + 1), tickets: createTicketMemory() };
  roster.push(member);
  return member;
}

/** Frees the name and the slot of a member whose thread has ended. */
export function removeMember(roster: Roster, member: Member): void {
  if (!roster.includes(member)) return;
  setRemoved(member);
  remove(roster, member);
  for (const { ties } of roster) Atomics.store(ties, member.slot, 0);
}

/** Keeps an actor's copy of the roster, and its links, up to date as others are added and removed. */
export function followRoster(roster: Roster, links: Links): void {
  links.onPeer = (card) => {
    for (const member of roster.filter(isRemoved)) {
      const { name } = member.protocol;
      if (links.get(name)?.link.isClosed === false) continue;
      links.delete(name);
      remove(roster, member);
    }
    const added = card as Member | undefined;
    if (added && !findMember(roster, added.protocol.name)) roster.push(added);
  };
}

export function findMember(roster: Roster, name: string): Member | undefined {
  return roster.find(({ protocol }) => protocol.name === name);
}

export function isStopped(member: Member): boolean {
  return member.flags[FLAG.stopped] === 1 || isRemoved(member);
}

export function setStopped({ flags }: Member, value: boolean): void {
  Atomics.store(flags, FLAG.stopped, Number(value));
}

export function isRemoved({ flags }: Member): boolean {
  return flags[FLAG.removed] === 1;
}

export function setRemoved({ flags }: Member): void {
  Atomics.store(flags, FLAG.removed, 1);
}

/** Records that a member handles another's events, or could not start without it. */
export function tie(member: Member, kind: keyof typeof TIE, other: Member): void {
  Atomics.or(other.ties, member.slot, TIE[kind]);
}

/** The actors that should get an emitter's events. */
export function listenersOf(roster: Roster, { ties }: Member): Member[] {
  return roster.filter((member) => ties[member.slot]! & TIE.listens && !isStopped(member));
}

/** The actors that could not start without this one. */
export function usersOf(roster: Roster, { ties }: Member): Member[] {
  return roster.filter(({ slot }) => ties[slot]! & TIE.needs);
}
