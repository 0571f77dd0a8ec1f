import { BlockList, isIPv6 } from 'node:net';
import { join } from 'node:path';
import { type ConnectionOptions, createSecureContext, type SecureVersion } from 'node:tls';
import { listDirectory } from '../../util/list-directory.ts';
import { invalidUrl, type Parameters, readParameterFile } from './parameters.ts';

/** How TCP connections are encrypted. */
export interface TlsPolicy {
  /** False if a server without TLS may be used unencrypted. */
  readonly isRequired: boolean;
  /** True if the server's location decided the mode, and not a parameter. */
  readonly isDefault: boolean;
  /** Start the handshake without asking the server first (PostgreSQL 17 and later). */
  readonly isDirect: boolean;
  readonly sendsServerName: boolean;
  readonly options: ConnectionOptions;
}

const MODES = ['disable', 'allow', 'prefer', 'require', 'verify-ca', 'verify-full'];
/** Values of `ssl`, which URLs for JDBC and postgres.js use instead of `sslmode`. */
const MODE_ALIASES: Readonly<Record<string, string>> = { true: 'verify-full', false: 'disable' };
const TLS_ONLY = [
  'sslrootcert',
  'sslcert',
  'sslcrl',
  'sslcrldir',
  'ssl_min_protocol_version',
  'ssl_max_protocol_version',
];
const LOOPBACK = new BlockList();
LOOPBACK.addSubnet('127.0.0.0', 8);
LOOPBACK.addAddress('::1', 'ipv6');
const PEM_CRL = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g;

/** The TLS policy of libpq's `ssl*` parameters for one host; null for no TLS. @throws DATABASE_URL_INVALID */
export function parseTlsPolicy(parameters: Parameters, address: string): TlsPolicy | null {
  if (address.startsWith('/')) return null;
  const chosen = parameters.get('sslmode') ?? impliedMode(parameters);
  const mode = parseMode(chosen ?? defaultMode(parameters, address), parameters);
  const isRequired = MODES.indexOf(mode) >= MODES.indexOf('require');
  const isDirect = parameters.get('sslnegotiation') === 'direct';
  if (isDirect && !isRequired) throw invalidUrl('sslnegotiation=direct needs sslmode=require or stronger');
  if (mode === 'disable') return null;
  const verifiesIssuer = mode.startsWith('verify') || parameters.has('sslrootcert');
  const crl = readRevocationLists(parameters);
  if (crl !== undefined && !verifiesIssuer) throw invalidUrl('sslcrl and sslcrldir need sslrootcert');
  const options: ConnectionOptions = {
    ...readCertificates(parameters),
    crl,
    minVersion: parameters.get('ssl_min_protocol_version') as SecureVersion | undefined,
    maxVersion: parameters.get('ssl_max_protocol_version') as SecureVersion | undefined,
    rejectUnauthorized: verifiesIssuer,
    ...(mode !== 'verify-full' && { checkServerIdentity: () => undefined }),
  };
  try {
    createSecureContext(options);
  } catch (error) {
    throw invalidUrl(`check sslcert, sslkey, sslpassword and sslcrl (${(error as Error).message})`);
  }
  return {
    isRequired,
    isDefault: chosen === undefined,
    isDirect,
    sendsServerName: parameters.get('sslsni') !== '0',
    options,
  };
}

function parseMode(given: string, parameters: Parameters): string {
  const mode = MODE_ALIASES[given] ?? given;
  if (!MODES.includes(mode)) throw invalidUrl(`sslmode=${given} is not one of ${MODES.join(', ')}`);
  // Anybody can get a certificate from a public authority: only the host name tells servers apart.
  if (parameters.get('sslrootcert') === 'system' && mode !== 'verify-full') {
    throw invalidUrl('sslrootcert=system needs sslmode=verify-full');
  }
  return mode;
}

function impliedMode(parameters: Parameters): string | undefined {
  if (parameters.get('sslrootcert') === 'system') return 'verify-full';
  return parameters.get('requiressl') === '1' ? 'require' : undefined;
}

/** Any weaker mode would give the password and the chain to whoever can redirect the connection. */
function defaultMode(parameters: Parameters, address: string): string {
  const isLocal = address.toLowerCase() === 'localhost' || LOOPBACK.check(address, isIPv6(address) ? 'ipv6' : 'ipv4');
  if (!isLocal) return 'verify-full';
  return TLS_ONLY.some((name) => parameters.has(name)) ? 'prefer' : 'disable';
}

function readCertificates(parameters: Parameters): ConnectionOptions {
  const read = (name: string): string | undefined => {
    const path = parameters.get(name);
    return path === undefined ? undefined : readParameterFile(name, path);
  };
  const ca = parameters.get('sslrootcert') === 'system' ? undefined : read('sslrootcert');
  if (ca === '') throw invalidUrl('the file of sslrootcert is empty');
  if (parameters.get('sslcertmode') === 'disable') return { ca };
  if (parameters.has('sslcert') !== parameters.has('sslkey'))
    throw invalidUrl('sslcert and sslkey must be set together');
  return { ca, cert: read('sslcert'), key: read('sslkey'), passphrase: parameters.get('sslpassword') };
}

/** One entry per list: Node reads only the first list of a string. */
function readRevocationLists(parameters: Parameters): string[] | undefined {
  const [file, directory] = [parameters.get('sslcrl'), parameters.get('sslcrldir')];
  if (file === undefined && directory === undefined) return undefined;
  const texts = directory === undefined ? [] : readDirectory(directory);
  if (file !== undefined) texts.push(readParameterFile('sslcrl', file));
  const lists = [...new Set(texts.flatMap((text) => text.match(PEM_CRL) ?? []))];
  if (lists.length === 0) throw invalidUrl('sslcrl or sslcrldir holds no certificate revocation list in PEM format');
  return lists;
}

/** Reads the lists that `openssl rehash` has named. */
function readDirectory(directory: string): string[] {
  let names: string[];
  try {
    names = listDirectory(directory);
  } catch (error) {
    throw invalidUrl(`sslcrldir=${directory} cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
  return names
    .filter((name) => /\.r\d+$/.test(name))
    .map((name) => readParameterFile('sslcrldir', join(directory, name)));
}
