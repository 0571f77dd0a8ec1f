/** Which proxy an outgoing connection uses, by the usual HTTP_PROXY, HTTPS_PROXY and NO_PROXY variables. */
import { CodedError } from '../../../errors.ts';
import { hostOf, isCoveredByRule, parseAddressRule } from '../../../formats/ip-address.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** A proxy cannot reach this machine's loopback addresses. */
const LOOPBACK = ['localhost', '127.0.0.0/8', '::1', '0.0.0.0'];

/** The proxy for an HTTP or WebSocket URL. Null means a direct connection. @throws PROXY_INVALID */
export function proxyFor(target: URL, environment: Environment = process.env): URL | null {
  const variable = isSecure(target) ? 'HTTPS_PROXY' : 'HTTP_PROXY';
  if (read(environment, variable) === '') return null;
  const exceptions = [...LOOPBACK, ...read(environment, 'NO_PROXY').split(/[\s,]+/)];
  return exceptions.some((entry) => covers(entry.toLowerCase(), target)) ? null : parseProxy(environment, variable);
}

/** @throws PROXY_INVALID */
export function checkProxySettings(environment: Environment = process.env): void {
  for (const variable of ['HTTP_PROXY', 'HTTPS_PROXY'])
    if (read(environment, variable)) parseProxy(environment, variable);
}

export function isSecure({ protocol }: URL): boolean {
  return protocol === 'https:' || protocol === 'wss:';
}

export function portOf(url: URL): number {
  return Number(url.port || (isSecure(url) ? 443 : 80));
}

/** The lower-case variable takes precedence, as in curl. */
function read(environment: Environment, variable: string): string {
  return (environment[variable.toLowerCase()] || environment[variable] || '').trim();
}

function parseProxy(environment: Environment, variable: string): URL {
  const text = read(environment, variable);
  const url = text.includes('://') ? text : `http://${text}`;
  if (/^https?:/i.test(url) && URL.canParse(url)) return new URL(url);
  // The value is not quoted, because it may hold a password.
  throw new CodedError(
    'PROXY_INVALID',
    `${variable} must have the form http://[user:password@]host:port, or https://.`,
  );
}

/** An entry is `*`, an address or range, or a domain with its subdomains. All but a range may have a port. */
function covers(entry: string, target: URL): boolean {
  if (entry === '*') return true;
  const rule = parseAddressRule(entry.replace(/^\[(.*)\]$/, '$1'));
  if (rule) return isCoveredByRule(hostOf(target), portOf(target), rule);
  const [domain = '', port] = entry.replace(/^\*?\./, '').split(':');
  const isSamePort = port === undefined || Number(port) === portOf(target);
  return domain !== '' && isSamePort && `.${target.hostname}`.endsWith(`.${domain}`);
}
