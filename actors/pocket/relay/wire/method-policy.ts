import type { ParsedRequest } from './json-rpc.ts';
import { NamePatterns } from './name-patterns.ts';
import { parseTarget } from './request-target.ts';
import { isRestrictedEntry } from './restricted-methods.ts';

/** How much of a client's method name or path an error message repeats. */
const MAX_SHOWN = 100;

/** Quotes a client's method or path for an error message. */
export function quoteName(name: string): string {
  return JSON.stringify(name.slice(0, MAX_SHOWN));
}

/** An allow list and a deny list of methods and paths. A request that a server could read in two ways is denied. */
export class MethodPolicy {
  readonly isActive: boolean;
  readonly #allowed: NamePatterns;
  readonly #denied: NamePatterns;
  readonly #lifted: NamePatterns;

  constructor(lists: { readonly allowed_methods: readonly string[]; readonly denied_methods: readonly string[] }) {
    this.#allowed = new NamePatterns(lists.allowed_methods);
    this.#denied = new NamePatterns(lists.denied_methods);
    this.#lifted = new NamePatterns(
      lists.allowed_methods.filter((entry) => !entry.endsWith('*') || isRestrictedEntry(entry)),
    );
    this.isActive = !this.#allowed.isEmpty || !this.#denied.isEmpty;
  }

  /** True if `allowed_methods` names a restricted method or path, also in the form `/method`. */
  lifts(name: string): boolean {
    return this.#lifted.has(name) || this.#lifted.has(`/${name}`);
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
