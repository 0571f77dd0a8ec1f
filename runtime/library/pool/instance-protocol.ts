import type { Protocol } from '../../messaging/protocol.ts';

/** The name of the request that carries a one-way message to an instance. */
export function carrierOf(type: string): string {
  return `tell.${type}`;
}

/** A pool must learn when each job ends. So its one-way messages reach an instance as requests, numbered after the others. */
export function instanceProtocol({ tell, ask, emit }: Protocol, name: string): Protocol {
  const carriers = Object.entries(tell).map(([type, { lane }]) => [carrierOf(type), { lane, timeoutMs: Infinity }]);
  return { name, tell: {}, ask: { ...ask, ...Object.fromEntries(carriers) }, emit };
}
