/** Checks at the sender what the compiler cannot check in a JavaScript program, so that a mistake crashes no receiver. */
import type { Context, Peer } from '../actor/actor.ts';
import { CodedError } from '../errors.ts';
import type { Protocol } from '../messaging/protocol.ts';

/** @param known the protocols to which the sender is connected @throws ACTOR_UNKNOWN */
export function checkedPeer<P extends Protocol>(
  context: Pick<Context<Protocol, unknown>, 'name' | 'peer'>,
  known: readonly Protocol[],
  protocol: P,
): Peer<P> {
  const names = known.map(({ name }) => name);
  if (!names.includes(protocol?.name)) {
    const advice = `Pass peer() a protocol that it supervises or lists in \`uses\` (${names.join(', ') || 'none'}).`;
    throw new CodedError('ACTOR_UNKNOWN', `${context.name} has no such peer. ${advice}`);
  }
  const peer = context.peer(protocol);
  return {
    tell(type, body, trace) {
      requireMessage(protocol, 'tell', type, body);
      return peer.tell(type, body, trace);
    },
    async ask(type, body, options) {
      requireMessage(protocol, 'ask', type, body);
      return peer.ask(type, body, options);
    },
    get ready() {
      return peer.ready;
    },
  };
}

/** @throws MESSAGE_UNKNOWN */
export function requireMessage(protocol: Protocol, kind: 'tell' | 'ask' | 'emit', type: string, body: unknown): void {
  if (!Object.hasOwn(protocol[kind], type)) {
    const declared = Object.keys(protocol[kind]).join(', ') || 'none';
    throw new CodedError('MESSAGE_UNKNOWN', `${protocol.name} has no ${kind}.${type}. It declares: ${declared}.`);
  }
  if (typeof body !== 'object' || body === null)
    throw new CodedError('MESSAGE_UNKNOWN', `The body of ${type} must be an object. Pass {} if it has no fields.`);
}
