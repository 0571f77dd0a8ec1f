import type { ParsedRequest } from './json-rpc.ts';
import { isSpecificPattern } from './known-methods.ts';
import { NamePatterns } from './name-patterns.ts';
import { parseTarget } from './request-target.ts';

/** How much of a client's method name or path an error message repeats. */
const MAX_SHOWN = 100;

/** Quotes a client's method or path for an error message. */
export function quoteName(name: string): string {
  return JSON.stringify(name.slice(0, MAX_SHOWN));
}

interface MethodLists {
  readonly allowed_methods: readonly string[];
  readonly denied_methods: readonly string[];
  /** A method that the operator has declared a read is known, like those of the table. */
  readonly read_methods?: readonly string[];
}

/** An allow list and a deny list of methods and paths. A request that a server could read in two ways is denied. */
export class MethodPolicy {
  readonly isActive: boolean;
  readonly #allowed: NamePatterns;
  readonly #denied: NamePatterns;
  readonly #lifted: NamePatterns;

  constructor(lists: MethodLists) {
    this.#allowed = new NamePatterns(lists.allowed_methods);
    this.#denied = new NamePatterns(lists.denied_methods);
    const reads = lists.read_methods?.filter((entry) => !entry.startsWith('/')) ?? [];
    const named = [...lists.allowed_methods, ...reads].filter((one) => !one.endsWith('*') || isSpecificPattern(one));
    // The path `/dial_peers` names that method too, but `/wallet*` names no method.
    const asMethods = named.flatMap((entry) => /^\/(\w+)\/?$/.exec(entry)?.[1] ?? []);
    this.#lifted = new NamePatterns([...named, ...asMethods]);
    // Such a list only adds restricted names, so it must not refuse the bodies that pass without a list.
    const allowsAll = lists.allowed_methods.includes('*') && lists.allowed_methods.includes('/*');
    this.isActive = !(this.#allowed.isEmpty || allowsAll) || !this.#denied.isEmpty;
  }

  /** True if the lists name a path, an HTTP method or a JSON-RPC method that needs to be named. */
  lifts(name: string): boolean {
    return this.#lifted.has(name);
  }

  /** Returns why the request is denied, or null if it may be relayed. */
  findViolation({ path: target, rpc }: ParsedRequest): string | null {
    if (!this.isActive) return null;
    const { path, segments, queryMethods } = parseTarget(target);
    const isPathListed = path !== '/' && this.#allowed.has(path);
    if (rpc.form === 'opaque' && !isPathListed) return 'The body must be JSON.';
    if (rpc.calls.some(({ isAmbiguous }) => isAmbiguous)) return 'Each call must have exactly one plain "method".';
    if (rpc.form === 'json' && rpc.calls.length > 0 && !isPathListed && !this.#allowed.isEmpty)
      return 'The body must be a JSON-RPC call.';
    const methods = [...rpc.calls.flatMap(({ method }) => method ?? []), ...queryMethods];
    // CometBFT and others also take the method from the path.
    const isPathAllowed = path === '/' || isPathListed || this.#allows(segments.length === 1 ? segments[0]! : path);
    const denied =
      [...methods, path, ...segments].find((name) => this.#denied.has(name)) ??
      methods.find((method) => !this.#allows(method)) ??
      (isPathAllowed ? undefined : path);
    return denied === undefined ? null : `Denied: ${quoteName(denied)}.`;
  }

  #allows(name: string): boolean {
    return this.#allowed.isEmpty || this.#allowed.has(name);
  }
}
