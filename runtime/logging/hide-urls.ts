/** The rule for the URLs in anything that users share: a configuration, a dump, a report or an error of a public route. */
import { maskUrl } from '../formats/url-text.ts';
import { HIDDEN, withoutPassword } from './secrets.ts';

const SCHEME = /^[a-z][a-z0-9+.-]*:\/\//i;
const WEB_URL = /^(?:http|ws)s?:/i;
/** Punctuation at the end belongs to the sentence. */
const URL_IN_TEXT = /\b(?!file:)[a-z][a-z0-9+.-]{0,31}:\/\/[^\s"'`<>]*[^\s"'`<>.,:;)\\]/gi;
/** Stands for the mark of `maskUrl`, which no host can have, so that a second pass changes nothing. */
const MASKED_LABEL = 'masked0masked0masked';
/** These say which database is meant. Any other parameter may be a credential. */
const PUBLIC_PARAMETER = /^(?:host|port|user|sslmode)=/;

/**
 * A web URL keeps its origin, as in `https://….example.com/…`, because a provider may put a key into any other part. A
 * database URL also keeps the name of the database. Other text only loses what looks like a password.
 */
export function hideUrl(text: string): string {
  const shown = withoutPassword(text);
  const scheme = SCHEME.exec(shown)?.[0];
  if (scheme === undefined) return shown;
  if (!WEB_URL.test(shown)) return hideDatabaseUrl(shown);
  const parsable = shown.replaceAll('…', MASKED_LABEL);
  if (!URL.canParse(parsable)) return scheme + HIDDEN;
  const masked = maskUrl(parsable);
  return `${masked}/` === shown ? shown : masked;
}

/** Applies `hideUrl` to every URL in a text. */
export function hideUrls(text: string): string {
  return text.replace(URL_IN_TEXT, (url) => hideUrl(url));
}

function hideDatabaseUrl(url: string): string {
  const [, base, query = ''] = /^([^?#]*)(?:\?([^#]*))?/.exec(url)!;
  const parameters = query.split('&').map((one) => (PUBLIC_PARAMETER.test(one) ? one : HIDDEN));
  // A role of PostgreSQL is no secret. Elsewhere, a login without a password is a token.
  const place = /^postgres/i.test(url) ? base! : base!.replace(/\/\/.*@/, '//');
  return query === '' ? place : `${place}?${parameters.join('&')}`;
}
