/** The placeholder for a secret. */
export const HIDDEN = '***';
/** Database URL parameters that contain passwords. */
const SECRET_PARAMETERS = ['password', 'sslpassword'];

/**
 * PostgreSQL accepts URLs with no host or several hosts, which `URL` rejects. A placeholder host is used to parse them.
 */
const LOGIN_HOSTS_REST = /^([a-z][a-z0-9+.-]*:\/\/[^/?#]*@)([^/?#@]*)((?:[/?#].*)?)$/i;
const STAND_IN = 'host.invalid';

/**
 * Makes a URL, or any other user-supplied text, safe to display, log or store. A URL loses its password and remains
 * usable. If the password cannot be identified, only the scheme is kept.
 */
export function withoutPassword(text: string): string {
  if (!text.includes('@') && !/password/i.test(text)) return text;
  const [, login, hosts = '', rest] = LOGIN_HOSTS_REST.exec(text) ?? [];
  const standing = `${login}${STAND_IN}${rest}`;
  if (!URL.canParse(text) && URL.canParse(standing)) return withoutPassword(standing).replace(STAND_IN, () => hosts);
  const url = URL.canParse(text) ? new URL(text) : undefined;
  // An @ after the host means that the password contains /, ? or #, so the parsed host is really the start of the
  // password.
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
 * Formats a configuration value for a message.
 * @param isKnown false if the meaning of the value is unknown. It might then be a password, so none of its text is
 * shown.
 */
export function shownValue(value: unknown, isKnown: boolean): string {
  const shown = (inner: string): string => (isKnown && inner === value ? withoutPassword(inner) : HIDDEN);
  const json = JSON.stringify(value, (_name, inner) => (typeof inner === 'string' ? shown(inner) : inner));
  return (json ?? 'missing').slice(0, 200);
}
