/** Looks methods and paths up in the method table. */
import { BACKEND_KINDS, type BackendKind } from './method-table.ts';
import { NamePatterns, words } from './name-patterns.ts';

/** The list of the table that has a method or path. */
export type Access = 'reads' | 'submits' | 'once';

/** The first list with a matching pattern counts. */
const ACCESSES: readonly Access[] = ['submits', 'reads', 'once'];
const SAFE_HTTP_METHODS: ReadonlySet<string> = new Set(['GET', 'HEAD', 'OPTIONS']);

const isPath = (entry: string): boolean => entry.startsWith('/');
const listEntries = (list: keyof BackendKind): string[] => BACKEND_KINDS.flatMap((kind) => words(kind[list] ?? ''));
const listMethods = (list: keyof BackendKind): string[] => listEntries(list).filter((entry) => entry && !isPath(entry));
const matchPaths = (list: keyof BackendKind): NamePatterns => new NamePatterns(listEntries(list).filter(isPath));

const EXACT_METHODS: ReadonlyMap<string, Access> = new Map(
  ACCESSES.flatMap((access) => listMethods(access).flatMap((name) => (name.includes('*') ? [] : [[name, access]]))),
);
const METHOD_PATTERNS = ACCESSES.map((access) => [access, compilePatterns(listMethods(access))] as const);
const RESTRICTED_METHODS = new NamePatterns(listMethods('restricted'));
const PATHS = ACCESSES.map((access) => [access, matchPaths(access)] as const);
const GET_PATHS = matchPaths('gets');
const RESTRICTED_PATHS = matchPaths('restricted');
const ORDINARY_ENTRIES = [...ACCESSES, 'gets' as const].flatMap(listEntries).map((entry) => entry.toLowerCase());

/** A `*` begins at the start of a word, and matches only characters at which no server would cut a name. */
function compilePatterns(entries: readonly string[]): RegExp {
  const sources = entries
    .filter((entry) => entry.includes('*'))
    .map((entry) =>
      entry
        .replaceAll('.', '\\.')
        .replace(/^\*/, '[a-z][A-Za-z]{0,40}')
        .replace(/([A-Za-z])\*$/, '$1(?![a-z])*')
        .replace(/\*$/, '[\\w/]{0,100}'),
    );
  return new RegExp(`^(?:${sources.join('|')})$`);
}

/** Returns undefined for a method that needs `allowed_methods`. */
export function findMethodAccess(name: string): Access | undefined {
  const exact = EXACT_METHODS.get(name);
  if (exact !== undefined || RESTRICTED_METHODS.has(name)) return exact;
  return METHOD_PATTERNS.find(([, pattern]) => pattern.test(name))?.[0];
}

/** True if the table has exactly this read, and not only a pattern that matches it. */
export function isListedRead(name: string): boolean {
  return EXACT_METHODS.get(name) === 'reads';
}

export function isSafeHttpMethod(httpMethod: string): boolean {
  return SAFE_HTTP_METHODS.has(httpMethod);
}

/** @param path from `parseTarget` */
export function findPathAccess(httpMethod: string, path: string): Access | undefined {
  if (isSafeHttpMethod(httpMethod) && GET_PATHS.has(path)) return 'reads';
  return PATHS.find(([, paths]) => paths.has(path))?.[0];
}

/** True for a path that needs `allowed_methods`. @param path from `parseTarget` */
export function isRestrictedPath(httpMethod: string, path: string): boolean {
  return RESTRICTED_PATHS.has(path) && findPathAccess(httpMethod, path) === undefined;
}

/**
 * True if a pattern of `allowed_methods` matches nothing that the table allows, as `anvil_*` does. Whoever writes `eth_*`
 * or `debug_*` means the ordinary methods, so such a pattern lifts no restriction.
 */
export function isSpecificPattern(entry: string): boolean {
  const prefix = entry.slice(0, -1);
  const lowerCase = prefix.toLowerCase();
  const access = isPath(prefix) ? findPathAccess('GET', prefix) : findMethodAccess(prefix);
  return access === undefined && !ORDINARY_ENTRIES.some((one) => one.startsWith(lowerCase));
}

/** True if an entry of `allowed_methods` names nothing but methods and paths that need it. */
export function isRestrictedEntry(entry: string): boolean {
  if (entry.endsWith('*')) return isSpecificPattern(entry) && (!isPath(entry) || RESTRICTED_PATHS.has(entry));
  return isPath(entry) ? isRestrictedPath('POST', entry.replace(/\/$/, '')) : findMethodAccess(entry) === undefined;
}
