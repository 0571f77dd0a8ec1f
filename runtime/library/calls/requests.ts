/** What happens before and after a program's handler of a request. */
import type { Envelope } from '../../actor/actor.ts';
import type { Handler } from '../../actor/dispatch/dispatcher.ts';
import { SKIPPED } from '../../actor/layer.ts';
import { findMember, MAIN, MAX_VALUE_BYTES, type Registry } from '../registry.ts';
import { throwWrapped } from '../values/errors.ts';
import { packBody } from '../values/values.ts';
import { Claim } from './claim.ts';
import type { Endpoint } from './endpoint.ts';
import { asBegun } from './failures.ts';
import type { Endings } from './handlers.ts';
import { RequestEnvelope } from './request-envelope.ts';

/** For a caller that has been removed, or that only this instance's pool knows. */
const UNKNOWN_CALLER = { maxBytes: MAX_VALUE_BYTES };

/** Makes handlers skip the calls that their senders have taken back. */
export function skippingRevoked(
  handlers: Record<string, Handler>,
  { host, registry }: Endpoint,
  isInstance: boolean,
): Record<string, never> {
  const wrap =
    (handler: Handler): Handler =>
    (body, outer, routing) => {
      const ticket = routing?.ticket ?? 0;
      const claim = new Claim(host.clock);
      if (ticket !== 0 && !claim.begin(findMember(registry, outer.from)?.tickets, ticket)) return SKIPPED;
      return handler(body, new RequestEnvelope(isInstance ? routing?.origin || MAIN : outer.from, outer, claim));
    };
  return Object.fromEntries(Object.entries(handlers).map(([type, handler]) => [type, wrap(handler) as never]));
}

export function requestEndings(registry: Registry): Endings {
  return {
    returned(reply, type, envelope) {
      end(envelope);
      return packBody(reply, `the reply to ${type}`, findMember(registry, envelope.from) ?? UNKNOWN_CALLER);
    },
    threw(error, envelope) {
      end(envelope);
      return throwWrapped(asBegun(error));
    },
  };
}

function end(envelope: Envelope): void {
  RequestEnvelope.end(envelope as RequestEnvelope);
}
