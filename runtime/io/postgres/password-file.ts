import { readParameterFile } from './parameters.ts';

/** `host:port:database:user:password`; a backslash escapes the next character. */
const LINE = new RegExp(`^${'((?:\\\\.|[^:\\\\])*):'.repeat(4)}((?:\\\\.|[^:\\\\])*)`);

/**
 * Looks up a password in a file of the `.pgpass` format. The first matching line counts.
 * @throws DATABASE_URL_INVALID
 */
export function findPassword(
  path: string,
  login: readonly [host: string, port: string, database: string, user: string],
): string | undefined {
  for (const line of readParameterFile('passfile', path).split(/\r?\n/)) {
    const fields = line.startsWith('#') ? undefined : LINE.exec(line)?.slice(1);
    if (fields && login.every((value, index) => fields[index] === '*' || decodeField(fields[index]!) === value)) {
      return decodeField(fields[4]!);
    }
  }
  return undefined;
}

/** The line of such a file that gives a user's password for every server. */
export function passwordLine(user: string, password: string): string {
  return `*:*:*:${[user, password].map((field) => field.replace(/[:\\]/g, '\\$&')).join(':')}\n`;
}

function decodeField(field: string): string {
  return field.replace(/\\(.)/g, '$1');
}
