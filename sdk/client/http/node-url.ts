import { checkArgument } from '../errors.ts';

/** @throws ARGUMENT_INVALID */
export function parseNodeUrl(url: string): URL {
  checkArgument(/^https?:\/\//i.test(url) && URL.canParse(url), 'url', 'a URL such as http://127.0.0.1:50832');
  return new URL(url);
}

/** `fetch` refuses a URL with a password, so it travels as a header. */
export function loginHeaders({ username, password }: URL): Record<string, string> {
  if (username === '' && password === '') return {};
  const login = `${username}:${password}`.replace(/%([0-9a-f]{2})/gi, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return { authorization: `Basic ${btoa(login)}` };
}
