import { join } from 'node:path';
import { type ConnectionOptions, createSecureContext, type SecureVersion } from 'node:tls';
import { listDirectory } from '../../util/list-directory.ts';
import { invalidUrl, type Parameters, readParameterFile } from './parameters.ts';

/** How TCP connections are encrypted. */
export interface TlsPolicy {
  /** False if a server without TLS may be used unencrypted. */
  readonly isRequired: boolean;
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
const PEM_CRL = /-----BEGIN X509 CRL-----[^-]+-----END X509 CRL-----/g;

/** The TLS policy of libpq's `ssl*` parameters; null for no TLS. @throws DATABASE_URL_INVALID */
export function parseTlsPolicy(parameters: Parameters): TlsPolicy | null {
  const mode = parseMode(parameters);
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
  return { isRequired, isDirect, sendsServerName: parameters.get('sslsni') !== '0', options };
}

function parseMode(parameters: Parameters): string {
  const given = parameters.get('sslmode') ?? defaultMode(parameters);
  const mode = MODE_ALIASES[given] ?? given;
  if (!MODES.includes(mode)) throw invalidUrl(`sslmode=${given} is not one of ${MODES.join(', ')}`);
  // Anybody can get a certificate from a public authority: only the host name tells servers apart.
  if (parameters.get('sslrootcert') === 'system' && mode !== 'verify-full') {
    throw invalidUrl('sslrootcert=system needs sslmode=verify-full');
  }
  return mode;
}

function defaultMode(parameters: Parameters): string {
  if (parameters.get('sslrootcert') === 'system') return 'verify-full';
  if (parameters.get('requiressl') === '1') return 'require';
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
