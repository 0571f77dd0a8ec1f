import * as z from 'zod';

/** `URL` cannot parse a list of hosts. */
const PARTS = /^(?:redis|valkey)(s?):\/\/(?:([^:/?#]*)(?::([^/?#]*))?@)?([^@/?#]+)(?:\/([0-9]{0,4}))?(?:\?([^#]*))?$/i;
const HOST = /^(?:\[([0-9a-f:.]+)\]|([\w.-]+))(?::([0-9]{1,5}))?$/i;
const PREFIX = /^[\w.:-]{1,64}$/;
const PARAMETERS: ReadonlySet<string> = new Set(['ca_file', 'prefix']);
const DEFAULT_PORT = 6_379;

export interface ValkeyAddress {
  readonly host: string;
  readonly port: number;
}

export interface ValkeyLocation {
  /** They are tried in turn. Any node of a cluster leads to the others. */
  readonly addresses: readonly ValkeyAddress[];
  readonly isTls: boolean;
  readonly username: string;
  readonly password: string;
  readonly database: number;
  /** Empty for the default authorities. */
  readonly caFile: string;
  /** The first part of every key. */
  readonly prefix: string;
}

/** Parses `valkey[s]://[user][:password@]host[:port][,host…][/database][?ca_file=…&prefix=…]`. Null if invalid. */
export function parseValkeyUrl(text: string): ValkeyLocation | null {
  const [, tls, username = '', password = '', hosts, database, query] = PARTS.exec(text) ?? [];
  if (hosts === undefined) return null;
  const addresses = hosts.split(',').map(parseAddress);
  const parameters = new URLSearchParams(query);
  const prefix = parameters.get('prefix') ?? 'potoroo';
  const caFile = parameters.get('ca_file') ?? '';
  const isTls = tls !== '';
  if (!addresses.every((one) => one !== null) || !PREFIX.test(prefix)) return null;
  if (![...parameters.keys()].every((name) => PARAMETERS.has(name))) return null;
  if (caFile !== '' && !(isTls && caFile.startsWith('/'))) return null;
  try {
    const login = { username: decodeURIComponent(username), password: decodeURIComponent(password) };
    return { addresses, isTls, ...login, database: Number(database ?? 0), caFile, prefix };
  } catch {
    return null;
  }
}

function parseAddress(text: string): ValkeyAddress | null {
  const [, ipv6, name, portText] = HOST.exec(text) ?? [];
  const [host, port] = [ipv6 ?? name, Number(portText ?? DEFAULT_PORT)];
  return host === undefined || port < 1 || port > 65_535 ? null : { host, port };
}

/** A `valkey_url` setting. Empty means that Valkey is not used. */
export const valkeyUrlSchema = z
  .string()
  .refine(
    (text) => text === '' || parseValkeyUrl(text) !== null,
    'must be a URL such as valkey://:password@10.0.0.5:6379, or valkeys://host?ca_file=/absolute/path for TLS. Percent-encode special characters in the password',
  )
  .default('');
