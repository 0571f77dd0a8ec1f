import { existsSync } from 'node:fs';
import { isRestrictedEntry } from '#actors/pocket/relay/wire/known-methods.ts';
import { namePatternsSchema } from '#actors/pocket/relay/wire/name-patterns.ts';
import { writeConfig } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { BackendUrls } from '#local-network/setup/backend-urls.ts';
import { readWrittenConfig } from '#local-network/setup/written-config.ts';
import { isSameUrl } from '#runtime/formats/url-text.ts';
import { usageError } from '../../terminal/terminal.ts';

/** Every method and path that is not restricted. */
const ORDINARY = ['*', '/*'];

/** Returns the restricted entries of `--allow-methods`. @throws USAGE */
export function parseAllowedMethods(text: string): string[] {
  const entries = text.split(/[\s,]+/).filter(Boolean);
  const isVague = (entry: string): boolean => entry.includes('*') && !isRestrictedEntry(entry);
  const wrong = entries.find((entry) => isVague(entry) || !namePatternsSchema.safeParse([entry]).success);
  if (wrong === undefined) return entries.filter(isRestrictedEntry);
  throw usageError(
    `--allow-methods: ${wrong} names no restricted method. Name each one, such as eth_sendTransaction or debug_setHead, or a group that has no ordinary methods, such as anvil_*.`,
  );
}

/**
 * Returns the restricted entries that a start with these URLs ends. They were allowed for other nodes, such as anvil.
 * @throws USAGE if the list has no other entry, because an empty list would allow more
 */
export function listOutdatedEntries(home: string, service: string, backends: readonly BackendUrls[]): string[] {
  if (!existsSync(homeLayout(home).config)) return [];
  const { gateway, servicer } = readWrittenConfig(home);
  const former = listUrls(Object.values(servicer?.services ?? {}));
  if (listUrls(backends).every((url) => former.some((one) => isSameUrl(one, url)))) return [];
  const allowed = gateway?.services?.[service]?.allowed_methods ?? [];
  const outdated = allowed.filter(isRestrictedEntry);
  if (outdated.length === 0 || outdated.length < allowed.length) return outdated;
  throw usageError(
    `allowed_methods names only ${outdated.join(', ')}, for other URLs. Repeat the list in --allow-methods, or edit it in ${homeLayout(home).config}.`,
  );
}

function listUrls(backends: readonly { readonly url: string; readonly ws_url?: string | undefined }[]): string[] {
  return backends.flatMap(({ url, ws_url }) => (ws_url ? [url, ws_url] : [url]));
}

/** Replaces the restricted entries of a service's `allowed_methods`, and leaves the ordinary methods as they are. */
export function writeAllowedMethods(home: string, service: string, entries: readonly string[]): void {
  const config = readWrittenConfig(home);
  const { allowed_methods: former = [], ...kept } = config.gateway?.services?.[service] ?? {};
  const ordinary = former.filter((entry) => !isRestrictedEntry(entry));
  const list = [...(former.length === 0 ? ORDINARY : ordinary), ...entries];
  const settings = String(list) === String(ORDINARY) ? kept : { ...kept, allowed_methods: list };
  const services = { ...config.gateway?.services, [service]: settings };
  writeConfig(homeLayout(home), { ...config, gateway: { ...config.gateway, services } });
}
