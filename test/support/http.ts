import type { Server } from 'node:net';
import { listenHttp } from '#runtime/io/http/listen.ts';

/** Listens on a free port of 127.0.0.1, and returns the URL. */
export function listenLocally(server: Server): Promise<string> {
  return listenHttp(server, { host: '127.0.0.1', port: 0, section: '', address_file: '' });
}

export function postJson(url: string, body: unknown, headers: Record<string, string> = {}): Promise<Response> {
  return fetch(url, {
    method: 'POST',
    headers: { 'content-type': 'application/json', ...headers },
    body: JSON.stringify(body),
  });
}

/** The body of the response, whatever its status. */
export async function fetchText(url: string): Promise<string> {
  return (await fetch(url)).text();
}

/** The body of the response, whatever its status. A request with a body is a POST. */
export async function fetchJson<T>(url: string, body?: object): Promise<T> {
  const response = await (body === undefined ? fetch(url) : postJson(url, body));
  return (await response.json()) as T;
}
