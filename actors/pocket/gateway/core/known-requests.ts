import type { ParsedRequest } from '#actors/pocket/relay/wire/json-rpc.ts';
import { BoundedMap } from '#runtime/util/bounded-map.ts';

/** Beyond this, the oldest is forgotten. */
const MAX_KNOWN = 10_000;
const MAX_KEY_LENGTH = 200;

/**
 * The paths and methods that some servicer has served. A healthy backend refuses a path that it does not have, or a
 * method that it does not offer, so only the refusal of a known request shows that a servicer is broken.
 */
export class KnownRequests {
  readonly #keys = new BoundedMap<string, true>(MAX_KNOWN);

  add(service: string, request: ParsedRequest): void {
    this.#keys.set(keyOf(service, request), true);
  }

  has(service: string, request: ParsedRequest): boolean {
    return this.#keys.has(keyOf(service, request));
  }
}

function keyOf(service: string, { method, path, rpc }: ParsedRequest): string {
  const names = new Set(rpc.calls.map((call) => call.method?.slice(0, MAX_KEY_LENGTH)));
  const key = `${service} ${method} ${path.slice(0, MAX_KEY_LENGTH)} ${[...names].join()}`;
  // The copy does not keep the text of the whole request alive.
  return Buffer.from(key.slice(0, MAX_KEY_LENGTH)).toString();
}
