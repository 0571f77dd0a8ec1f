import { namePatternsSchema } from '#actors/pocket/relay/wire/name-patterns.ts';
import { isRestrictedEntry } from '#actors/pocket/relay/wire/restricted-methods.ts';
import { writeConfig } from '#config/home.ts';
import { homeLayout } from '#config/home-layout.ts';
import { readWrittenConfig } from '#local-network/setup/written-config.ts';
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
