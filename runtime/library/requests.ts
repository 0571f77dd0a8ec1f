/** What happens before and after a program's handler of a request. */
import type { Context, Envelope } from '../actor/actor.ts';
import type { Handler } from '../actor/dispatch/dispatcher.ts';
import type { Protocol } from '../messaging/protocol.ts';
import { readHeader } from './calls/header.ts';
import { RequestEnvelope } from './calls/request-envelope.ts';
import type { Endings } from './handlers.ts';
import { findMember, MAIN, MAX_VALUE_BYTES, type Roster } from './roster.ts';
import { throwWrapped } from './values/errors.ts';
import { packBody } from './values/values.ts';

/** For a caller that has been removed, or that only this instance's pool knows. */
const UNKNOWN_CALLER = { maxBytes: MAX_VALUE_BYTES };

/** Returns a function that makes a handler skip the requests which their senders have taken back. */
export function requestServer(
  { clock, links }: Context<Protocol, unknown>,
  roster: Roster,
  isInstance: boolean,
): (handler: Handler) => Handler {
  return (handler) => (body, outer) => {
    const header = readHeader(outer.trace);
    const from = isInstance ? header.origin || MAIN : outer.from;
    const envelope = new RequestEnvelope(from, outer.deadlineMs, header, clock);
    // This job may be slow, or crash the thread. The reply to the one before must not depend on it.
    if (isInstance) links!.get(outer.from)?.link.flush();
    const mayBegin = header.ticket === 0 || RequestEnvelope.begin(envelope, findMember(roster, outer.from)?.tickets);
    return mayBegin ? handler(body, envelope) : [];
  };
}

export function requestEndings(roster: Roster): Endings {
  return {
    returned(reply, type, envelope) {
      end(envelope);
      return packBody(reply ?? {}, `the reply to ${type}`, findMember(roster, envelope.from) ?? UNKNOWN_CALLER);
    },
    threw(error, envelope) {
      end(envelope);
      return throwWrapped(error);
    },
  };
}

function end(envelope: Envelope): void {
  RequestEnvelope.end(envelope as RequestEnvelope);
}
