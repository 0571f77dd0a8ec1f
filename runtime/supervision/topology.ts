import type { DeclaredPeers } from '../actor/control.ts';

/** The properties of an actor that determine its connections. */
export interface Party {
  readonly name: string;
  /** The owner of its pool, if it is an instance. */
  readonly owner?: string | undefined;
  readonly peers: DeclaredPeers;
}

/** True if the two actors need a connection. */
export function areLinked(a: Party, b: Party): boolean {
  return a.peers.observes || b.peers.observes || talksTo(a, b) || talksTo(b, a);
}

export function listensTo(listener: Party, emitter: Party): boolean {
  return listener.peers.listens.includes(emitter.owner ?? emitter.name);
}

/** True if the first actor sends to the second or listens to its events. */
function talksTo(a: Party, b: Party): boolean {
  return a.peers.uses.includes(b.name) || a.name === b.owner || listensTo(a, b);
}
