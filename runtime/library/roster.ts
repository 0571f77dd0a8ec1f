import type { Protocol } from '../messaging/protocol.ts';
import type { Capacity } from './values/values.ts';

/** The largest value, which leaves room for others in its frame. */
export const MAX_VALUE_BYTES = 2 ** 30;

/** What every thread knows about one actor, whether it is connected to it or not. */
export interface Member extends Capacity {
  /** Every thread numbers messages by this copy, in whatever order its own declares them. */
  readonly protocol: Protocol;
  /** Shared. 1 while it is stopped on purpose, or has ended permanently. */
  readonly stopped: Uint8Array;
  /** Shared. 1 at the index of each member that listens to its events. */
  readonly listeners: Uint8Array;
}

/** The actors of a supervisor, with its main thread. */
export type Roster = readonly Member[];

export function createRoster(actors: readonly Pick<Member, 'protocol' | keyof Capacity>[]): Roster {
  const shared = (length: number): Uint8Array => new Uint8Array(new SharedArrayBuffer(length));
  return actors.map((actor) => ({ ...actor, stopped: shared(1), listeners: shared(actors.length) }));
}

export function findMember(roster: Roster, name: string): Member | undefined {
  return roster.find(({ protocol }) => protocol.name === name);
}

export function isStopped({ stopped }: Member): boolean {
  return stopped[0] === 1;
}

export function setStopped({ stopped }: Member, value: boolean): void {
  Atomics.store(stopped, 0, Number(value));
}

/** Records whose events an actor handles. */
export function setListens(roster: Roster, listener: string, emitters: readonly string[]): void {
  const index = roster.indexOf(findMember(roster, listener)!);
  for (const { protocol, listeners } of roster)
    Atomics.store(listeners, index, Number(emitters.includes(protocol.name)));
}

/** The actors that should get an emitter's events. */
export function listenersOf(roster: Roster, { listeners }: Member): Member[] {
  return roster.filter((member, index) => listeners[index] === 1 && !isStopped(member));
}
