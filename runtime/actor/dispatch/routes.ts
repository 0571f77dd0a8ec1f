import { numbered } from '../../messaging/numbering.ts';
import type { Protocol } from '../../messaging/protocol.ts';
import { OP, type Op } from '../../messaging/wire.ts';
import type { Behaviour } from '../behaviour.ts';
import type { Handler, Route } from './dispatcher.ts';
import { fingerprint } from './fingerprint.ts';

/** The routes of the messages that one peer can send, by operation and number. */
export type Routes = Partial<Record<Op, readonly Route[]>>;

/**
 * @param peer absent if the actor neither uses nor listens to it
 * @param observers the handlers of the runtime's own requests, in the order of `OBSERVE`
 */
export function routesFrom(
  peer: Protocol | undefined,
  own: Protocol,
  behaviour: Behaviour<Protocol>,
  observers: readonly Handler[],
): Routes {
  return {
    [OP.tell]: routesOf(own, 'tell', behaviour.tell),
    [OP.ask]: routesOf(own, 'ask', behaviour.ask),
    [OP.event]: peer ? routesOf(peer, 'emit', behaviour.on?.[peer.name]) : [],
    [OP.observe]: observers.map((handler) => ({ id: 0, name: 'observe', lane: 'control', handler })),
  };
}

function routesOf(protocol: Protocol, kind: 'tell' | 'ask' | 'emit', handlers: object | undefined): Route[] {
  return numbered(protocol[kind]).list.map(({ key, lane }) => {
    const handler = (handlers as Record<string, Handler> | undefined)?.[key];
    return {
      id: fingerprint(0, [protocol.name, kind, key], true) | 0,
      name: key,
      lane,
      // An emitter sends all its events until it has the subscriptions.
      handler: kind === 'emit' ? (handler ?? (() => undefined)) : handler!,
    };
  });
}
