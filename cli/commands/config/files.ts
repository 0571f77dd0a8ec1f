import { accessSync, constants, statSync } from 'node:fs';
import { join } from 'node:path';
import { readLogo } from '#config/logo.ts';
import type { NodeConfig } from '#config/schema.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { parseValkeyUrl } from '#runtime/io/valkey/url.ts';

/** A file that the operator supplies, with the key that names it. An empty path means none. */
type NamedFile = readonly [key: string, path: string];

/**
 * Checks the files that must exist before a start. The node creates the others, with their directories.
 * @param isNode false for a home that runs only a servicer, gateway or fisherman
 * @throws CONFIG_INVALID
 */
export function checkFiles(config: NodeConfig, isNode: boolean): void {
  for (const file of [...listRoleFiles(config), ...(isNode ? listNodeFiles(config) : [])]) requireFile(file);
  if (isNode) readLogo(config);
}

function listRoleFiles({ signer, servicer, gateway, fisherman }: NodeConfig): NamedFile[] {
  const caFileOf = (url: string): string => parseValkeyUrl(url)?.caFile ?? '';
  return [
    ['signer.password_file', signer.password_file],
    ['servicer.password_file', servicer.password_file],
    ['gateway.password_file', gateway.password_file],
    ['fisherman.password_file', fisherman.password_file],
    ['servicer.valkey_url', caFileOf(servicer.valkey_url)],
    ['gateway.valkey_url', caFileOf(gateway.valkey_url)],
    ['gateway.cache_valkey_url', caFileOf(gateway.cache_valkey_url)],
    ...Object.entries(servicer.services).map(([id, one]) => [`servicer.services.${id}.ca_file`, one.ca_file] as const),
  ];
}

function listNodeFiles({ signer, database, extensions = [] }: NodeConfig): NamedFile[] {
  const programs = database.url === '' && database.programs !== '' ? ['initdb', 'postgres'] : [];
  return [
    ['signer.key_file', signer.remote === '' ? signer.key_file : ''],
    ...extensions.map(({ module }, index) => [`extensions.${index}.module`, module] as const),
    ...programs.map((name) => ['database.programs', join(database.programs, name)] as const),
  ];
}

/** @throws CONFIG_INVALID */
export function requireFile([key, path]: NamedFile): void {
  const cause = path === '' ? null : findUnreadableCause(path);
  if (cause === null) return;
  const fix = `it must be a readable file (${cause})`;
  throw new CodedError('CONFIG_INVALID', `${key} needs ${JSON.stringify(path)}: ${fix}`, { key, fix });
}

function findUnreadableCause(path: string): string | null {
  try {
    accessSync(path, constants.R_OK);
    return statSync(path).isDirectory() ? 'EISDIR' : null;
  } catch (error) {
    return toErrorRecord(error).code;
  }
}
