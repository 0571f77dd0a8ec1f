import { readFileSync } from 'node:fs';
import { CodedError } from '../../errors.ts';

/** Connection parameters by their libpq names. */
export type Parameters = ReadonlyMap<string, string>;

interface Keyword {
  /** The environment variable that supplies the default. */
  readonly variable?: string;
  /** The supported values; absent if all are supported or the code that reads the parameter validates it. */
  readonly values?: readonly string[];
  /** What to do instead of using an unsupported value. */
  readonly advice?: string;
}

const NO_GSS = 'Use a password or a client certificate';
const TLS_VERSIONS = ['TLSv1', 'TLSv1.1', 'TLSv1.2', 'TLSv1.3'];
const SWITCH = ['0', '1'];

/** Every libpq keyword, plus `ssl` and `prepare` of postgres.js. Any other URL parameter is a server setting. */
const KEYWORDS: Readonly<Record<string, Keyword>> = {
  host: { variable: 'PGHOST' },
  hostaddr: { variable: 'PGHOSTADDR' },
  port: { variable: 'PGPORT' },
  dbname: { variable: 'PGDATABASE' },
  user: { variable: 'PGUSER' },
  password: { variable: 'PGPASSWORD' },
  passfile: { variable: 'PGPASSFILE' },
  require_auth: { variable: 'PGREQUIREAUTH' },
  options: { variable: 'PGOPTIONS' },
  application_name: { variable: 'PGAPPNAME' },
  fallback_application_name: {},
  connect_timeout: { variable: 'PGCONNECT_TIMEOUT' },
  client_encoding: { variable: 'PGCLIENTENCODING', values: ['UTF8', 'UTF-8', 'unicode', 'auto'] },
  keepalives: { values: SWITCH },
  keepalives_idle: {},
  keepalives_interval: {},
  keepalives_count: {},
  tcp_user_timeout: {},
  load_balance_hosts: { variable: 'PGLOADBALANCEHOSTS', values: ['disable', 'random'] },
  target_session_attrs: {
    variable: 'PGTARGETSESSIONATTRS',
    values: ['any', 'primary', 'read-write'],
    advice: 'The node must write to its database',
  },
  prepare: { values: ['true', 'false'] },
  ssl: {},
  sslmode: { variable: 'PGSSLMODE' },
  requiressl: { variable: 'PGREQUIRESSL', values: SWITCH },
  sslnegotiation: { variable: 'PGSSLNEGOTIATION', values: ['postgres', 'direct'] },
  sslrootcert: { variable: 'PGSSLROOTCERT' },
  sslcert: { variable: 'PGSSLCERT' },
  sslkey: { variable: 'PGSSLKEY' },
  sslpassword: {},
  sslcertmode: { variable: 'PGSSLCERTMODE', values: ['disable', 'allow'] },
  sslcrl: { variable: 'PGSSLCRL' },
  sslcrldir: { variable: 'PGSSLCRLDIR' },
  sslsni: { variable: 'PGSSLSNI', values: SWITCH },
  sslcompression: { variable: 'PGSSLCOMPRESSION', values: ['0'] },
  ssl_min_protocol_version: { variable: 'PGSSLMINPROTOCOLVERSION', values: TLS_VERSIONS },
  ssl_max_protocol_version: { variable: 'PGSSLMAXPROTOCOLVERSION', values: TLS_VERSIONS },
  sslkeylogfile: { values: [] },
  min_protocol_version: { variable: 'PGMINPROTOCOLVERSION', values: ['3.0'] },
  max_protocol_version: { variable: 'PGMAXPROTOCOLVERSION', values: ['3.0', '3.2', 'latest'] },
  channel_binding: {
    variable: 'PGCHANNELBINDING',
    values: ['disable', 'prefer'],
    advice: 'Use sslmode=verify-full to authenticate the server',
  },
  requirepeer: { variable: 'PGREQUIREPEER', values: [], advice: 'Restrict write access to the socket directory' },
  gssencmode: { variable: 'PGGSSENCMODE', values: ['disable', 'prefer'], advice: 'Use sslmode=verify-full' },
  gssdelegation: { variable: 'PGGSSDELEGATION', values: ['0'], advice: NO_GSS },
  gsslib: { variable: 'PGGSSLIB', values: [], advice: NO_GSS },
  krbsrvname: { variable: 'PGKRBSRVNAME', values: [], advice: NO_GSS },
  service: { variable: 'PGSERVICE', values: [], advice: 'Put the parameters of the service into database.url' },
  replication: { values: ['0', 'false', 'off', 'no'] },
};
/** Families of keywords that are not supported at all, and misspelled TLS parameters. */
const UNSUPPORTED_PREFIX = /^(scram_(client|server)_key|oauth_|ssl|gss|require|service|keepalives)/;

/** True if the client interprets the parameter; false for a server setting. */
export function isKeyword(name: string): boolean {
  return Object.hasOwn(KEYWORDS, name);
}

/**
 * Adds defaults from the `PG*` environment variables and rejects what the client cannot honour. An empty value counts
 * as unset.
 * @throws DATABASE_URL_INVALID
 */
export function resolveParameters(url: Parameters, environment: NodeJS.ProcessEnv): Parameters {
  const resolved = new Map([...url].filter(([, value]) => value !== ''));
  const ssl = resolved.get('ssl');
  if (ssl !== undefined && !resolved.has('sslmode')) resolved.set('sslmode', ssl);
  for (const name of resolved.keys()) {
    if (!isKeyword(name) && UNSUPPORTED_PREFIX.test(name)) throw invalidUrl(`${name} is not supported`);
  }
  for (const [name, { variable, values, advice }] of Object.entries(KEYWORDS)) {
    const source = resolved.has(name) ? name : `the environment variable ${variable}`;
    const value = resolved.get(name) ?? (variable && environment[variable]);
    if (!value) continue;
    const supported = values === undefined ? value : values.find((one) => one.toLowerCase() === value.toLowerCase());
    if (supported === undefined) {
      const choices = values?.length ? ` (supported: ${values.join(', ')})` : '';
      throw invalidUrl(`${source}=${value} is not supported${choices}. ${advice ?? 'Change or remove it'}`);
    }
    resolved.set(name, supported);
  }
  return resolved;
}

/**
 * Removes libpq's variables from the environment of this thread and of the threads it starts later. Call it before
 * using the embedded server: the variables describe some other server.
 */
export function clearLibpqEnvironment(): void {
  for (const { variable } of Object.values(KEYWORDS)) if (variable !== undefined) delete process.env[variable];
}

/** Reads the file that a parameter names. @throws DATABASE_URL_INVALID */
export function readParameterFile(name: string, path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    throw invalidUrl(`${name}=${path} cannot be read (${(error as NodeJS.ErrnoException).code})`);
  }
}

/** @param reason must not contain a password */
export function invalidUrl(reason: string): CodedError {
  return new CodedError('DATABASE_URL_INVALID', `database.url cannot be used: ${reason}.`);
}
