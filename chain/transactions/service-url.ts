const SERVICE_URL = /^(?:https?:\/\/)?([A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?|\[[0-9A-Fa-f:.]+\]):([0-9]{1,5})$/;

/** The longest DNS name. */
export const MAX_URL_CHARACTERS = 255;

export const SERVICE_URL_FIX = 'expected host:port, http://host:port or https://host:port';

/** True for `host:port`, with a scheme (as in published messages) or without one (as in genesis files). */
export function isServiceUrl(text: string): boolean {
  if (text.length > MAX_URL_CHARACTERS) return false;
  const port = Number(SERVICE_URL.exec(text)?.[2] ?? 0);
  return port >= 1 && port <= 65_535;
}

/** The host of a service URL, in lower case and without brackets. Empty if it is no such URL. */
export function serviceHost(text: string): string {
  return (SERVICE_URL.exec(text)?.[1] ?? '').replace(/^\[|\]$/g, '').toLowerCase();
}
