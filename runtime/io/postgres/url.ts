import { isIPv6 } from 'node:net';
import { userInfo } from 'node:os';
import { CodedError, toErrorRecord } from '../../errors.ts';
import { invalidUrl, isKeyword, type Parameters, resolveParameters } from './parameters.ts';
import { findPassword } from './password-file.ts';
import { parseTlsPolicy, type TlsPolicy } from './tls.ts';

/** One host of a URL. */
export interface Endpoint {
  /** The name that the certificate must match, or the directory of a Unix socket. */
  readonly host: string;
  /** What to connect to: `hostaddr` if given, else `host`. */
  readonly address: string;
  readonly port: number;
  readonly password: string;
  /** Not used on Unix sockets, as in libpq. */
  readonly tls: TlsPolicy | null;
}

/** A parsed database URL. */
export interface DatabaseTarget {
  readonly endpoints: readonly Endpoint[];
  readonly isRandomOrder: boolean;
  /** Skip standbys. */
  readonly needsPrimary: boolean;
  readonly user: string;
  readonly database: string;
  /** The authentication methods that the server may use; null for any. */
  readonly authMethods: readonly string[] | null;
  /** Per host; undefined for the default. */
  readonly connectTimeoutMs: number | undefined;
  /** Idle time before the first TCP keepalive probe; null for no probes. */
  readonly keepaliveMs: number | null;
  readonly usesPreparedStatements: boolean;
  /** Sent with the login. */
  readonly settings: Readonly<Record<string, string>>;
  /** TCP tuning parameters that Node cannot apply. The node's statement deadlines detect dead connections instead. */
  readonly ineffective: readonly string[];
}

const URL_PARTS = /^postgres(?:ql)?:\/\/(?:([^/?#]*)@)?([^/?#]*)(?:\/([^?#]*))?(?:\?([^#]*))?$/i;
const HOST_PARTS = /^(?:\[([^\]]*)\]|([^:]*))(?::(\d*))?$/;
const DEFAULT_PORT = 5432;
const DEFAULT_KEEPALIVE_MS = 60_000;
/** Longer durations would overflow a timer. */
const MAX_SECONDS = 86_400;
const AUTH_METHODS = ['none', 'password', 'md5', 'scram-sha-256', 'gss', 'sspi', 'oauth'];
const INEFFECTIVE = ['keepalives_interval', 'keepalives_count', 'tcp_user_timeout'];
/** The parameters that describe the server and not its client. */
const SERVER_PARAMETERS = ['hostaddr', 'ssl', 'sslmode', 'sslnegotiation', 'sslrootcert'];

/** Parses a URL as libpq does, and reads the files that it names. @throws DATABASE_URL_INVALID */
export function parseDatabaseUrl(url: string, environment: NodeJS.ProcessEnv = process.env): DatabaseTarget {
  return toTarget(resolveParameters(splitUrl(url), environment));
}

/** Parses `database.read_url`. Each of its hosts is used, standby or not. @throws DATABASE_URL_INVALID */
export function parseReadUrl(url: string): DatabaseTarget {
  try {
    const parameters = new Map([...splitUrl(url), ['target_session_attrs', 'any']]);
    return { ...toTarget(resolveParameters(parameters, process.env)), needsPrimary: false };
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    throw new CodedError(code, message.replaceAll('database.url', 'database.read_url'));
  }
}

/** The URL of the same servers and database for another role, without the credentials and settings of the given URL. */
export function urlForRole(url: string, role: string, passfile?: string): string {
  const { endpoints, database } = parseReadUrl(url);
  const hosts = endpoints.map(({ host, port }) => `${isIPv6(host) ? `[${host}]` : encodeURIComponent(host)}:${port}`);
  const kept = [...splitUrl(url)].filter(([name]) => SERVER_PARAMETERS.includes(name));
  // Other clients default to a weaker mode.
  if (endpoints.some(({ tls }) => tls?.isDefault && tls.isRequired)) kept.push(['sslmode', 'verify-full']);
  const query = [...kept, ...(passfile === undefined ? [] : [['passfile', passfile] as const])]
    .map(([name, value]) => `${name}=${encodeURIComponent(value).replaceAll('%2F', '/')}`)
    .join('&');
  return `postgresql://${encodeURIComponent(role)}@${hosts.join()}/${encodeURIComponent(database)}${query && `?${query}`}`;
}

function toTarget(parameters: Parameters): DatabaseTarget {
  const user = parameters.get('user') ?? systemUser();
  const database = parameters.get('dbname') ?? user;
  const endpoints = parseEndpoints(parameters, database, user);
  const applicationName = parameters.get('application_name') ?? parameters.get('fallback_application_name');
  const options = parameters.get('options');
  return {
    endpoints,
    isRandomOrder: parameters.get('load_balance_hosts') === 'random',
    needsPrimary: endpoints.length > 1 || (parameters.get('target_session_attrs') ?? 'any') !== 'any',
    user,
    database,
    authMethods: parseAuthMethods(parameters.get('require_auth')),
    connectTimeoutMs: parseDurationMs(parameters, 'connect_timeout'),
    keepaliveMs:
      parameters.get('keepalives') === '0'
        ? null
        : (parseDurationMs(parameters, 'keepalives_idle') ?? DEFAULT_KEEPALIVE_MS),
    usesPreparedStatements: parameters.get('prepare') !== 'false',
    settings: {
      ...Object.fromEntries([...parameters].filter(([name]) => !isKeyword(name))),
      ...(applicationName !== undefined && { application_name: applicationName }),
      ...(options !== undefined && { options }),
    },
    ineffective: INEFFECTIVE.filter((name) => parameters.has(name)),
  };
}

/** Query parameters override the other parts of the URL. */
function splitUrl(url: string): Parameters {
  const [, login, authority = '', path = '', query = ''] = URL_PARTS.exec(url) ?? malformed();
  // The rest of a password that contains a slash.
  if (login === undefined && path.includes('@')) malformed();
  const [user = '', ...password] = (login ?? '').split(':');
  const hosts = authority.split(',').map((entry) => HOST_PARTS.exec(entry) ?? malformed());
  const pairs = query.split('&').filter((pair) => pair !== '');
  return new Map([
    ['user', decode(user)],
    ['password', decode(password.join(':'))],
    ['host', hosts.map(([, v6, name]) => decode(v6 ?? name ?? '')).join()],
    ['port', hosts.some(([, , , port]) => port) ? hosts.map(([, , , port]) => port ?? '').join() : ''],
    ['dbname', decode(path)],
    ...pairs.map((pair): [string, string] => {
      const [name = '', ...value] = pair.split('=');
      return [decode(name), decode(value.join('='))];
    }),
  ]);
}

function parseEndpoints(parameters: Parameters, database: string, user: string): Endpoint[] {
  const list = (name: string): string[] => parameters.get(name)?.split(',') ?? [];
  const [hosts, addresses, ports] = [list('host'), list('hostaddr'), list('port')];
  const length = Math.max(hosts.length, addresses.length, 1);
  if ([hosts, addresses].some((one) => one.length > 0 && one.length !== length)) {
    throw invalidUrl('host and hostaddr must list the same number of entries');
  }
  const passfile = parameters.get('passfile');
  return Array.from({ length }, (_, index) => {
    const host = hosts[index] || addresses[index] || 'localhost';
    // A single port applies to all hosts.
    const port = parsePort(ports[ports.length === 1 ? 0 : index]);
    const name = host.startsWith('/') ? 'localhost' : host;
    const password =
      parameters.get('password') ?? (passfile && findPassword(passfile, [name, String(port), database, user]));
    const address = addresses[index] || host;
    return { host, address, port, password: password ?? '', tls: parseTlsPolicy(parameters, address) };
  });
}

function parsePort(text: string | undefined): number {
  if (!text) return DEFAULT_PORT;
  const port = Number(text);
  if (Number.isInteger(port) && port > 0 && port < 65_536) return port;
  throw invalidUrl(`port ${text} is not between 1 and 65535`);
}

/** Reads a number of seconds; undefined if it is absent, zero or negative. */
function parseDurationMs(parameters: Parameters, name: string): number | undefined {
  const text = parameters.get(name) ?? '0';
  if (!/^-?\d+$/.test(text)) throw invalidUrl(`${name}=${text} is not a whole number of seconds`);
  return Number(text) > 0 ? Math.min(Number(text), MAX_SECONDS) * 1_000 : undefined;
}

/** `require_auth` lists either the allowed methods or, each with a leading `!`, the forbidden ones. */
function parseAuthMethods(text: string | undefined): string[] | null {
  if (text === undefined) return null;
  const isNegated = text.startsWith('!');
  const listed = text.split(',').map((entry) => (isNegated ? /^!(.*)/.exec(entry)?.[1] : entry));
  if (!listed.every((method) => method !== undefined && AUTH_METHODS.includes(method))) {
    throw invalidUrl(
      `require_auth=${text} must list methods of ${AUTH_METHODS.join(', ')}, either all or none with "!"`,
    );
  }
  return AUTH_METHODS.filter((method) => listed.includes(method) !== isNegated);
}

function systemUser(): string {
  try {
    return userInfo().username;
  } catch {
    // A container may run with a user ID that has no name.
    const name = process.env.USER || process.env.LOGNAME;
    if (name) return name;
    throw invalidUrl('it must name a user, because the user ID of this process has no name');
  }
}

function decode(text: string): string {
  try {
    const decoded = decodeURIComponent(text);
    // A NUL would end the field in the login message.
    return decoded.includes('\0') ? malformed() : decoded;
  } catch {
    return malformed();
  }
}

function malformed(): never {
  throw invalidUrl(
    'it must look like postgresql://user:password@host:5432/database. In a password, write / as %2F, ? as %3F, # as %23 and % as %25',
  );
}
