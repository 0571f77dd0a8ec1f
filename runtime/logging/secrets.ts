/** What stands where a secret stood. */
const HIDDEN = '***';
/** Parameters of a database URL that hold passwords themselves. */
const SECRET_PARAMETERS = ['password', 'sslpassword'];

/** PostgreSQL takes URLs without a host, or with several, which are none to `URL`: one host stands in for them. */
const LOGIN_HOSTS_REST = /^([a-z][a-z0-9+.-]*:\/\/[^/?#]*@)([^/?#@]*)((?:[/?#].*)?)$/i;
const STAND_IN = 'host.invalid';

/**
 * A URL, or any other text that a user wrote, as it may be shown, logged and written for others: a URL without its password,
 * which is still of use. Where it cannot be told what is the password, nothing is left but the scheme.
 */
export function withoutPassword(text: string): string {
  if (!text.includes('@') && !/password/i.test(text)) return text;
  const [, login, hosts = '', rest] = LOGIN_HOSTS_REST.exec(text) ?? [];
  const standing = `${login}${STAND_IN}${rest}`;
  if (!URL.canParse(text) && URL.canParse(standing)) return withoutPassword(standing).replace(STAND_IN, () => hosts);
  const url = URL.canParse(text) ? new URL(text) : undefined;
  // An @ behind the host is one of a password with a /, ? or # in it: what was read as the host is its beginning.
  if (url === undefined || `${url.pathname}${url.search}${url.hash}`.includes('@')) {
    return `${/^[a-z][a-z0-9+.-]*:\/\//i.exec(text)?.[0] ?? ''}${HIDDEN}`;
  }
  const parameters = url.search.slice(1).split('&');
  const open = parameters.filter((one) => !SECRET_PARAMETERS.includes(one.split('=', 1)[0]!.toLowerCase()));
  if (url.password === '' && open.length === parameters.length) return text;
  url.password = '';
  url.search = open.join('&');
  return url.href;
}

/**
 * A value of a configuration as messages quote it.
 * @param isKnown false where nobody knows what it is: then it may be a password, and no text of it is shown
 */
export function shownValue(value: unknown, isKnown: boolean): string {
  const shown = (inner: string): string => (isKnown && inner === value ? withoutPassword(inner) : HIDDEN);
  const json = JSON.stringify(value, (_name, inner) => (typeof inner === 'string' ? shown(inner) : inner));
  return (json ?? 'missing').slice(0, 200);
}
