import { readFileSync } from 'node:fs';
import type { Server as HttpServer } from 'node:http';
import type { Server } from 'node:net';
import { CodedError } from '../../errors.ts';
import { writeFileAtomically } from '../../util/atomic-write.ts';
import { attempt } from '../../util/attempt.ts';

/** The address that an actor listens on, and where it is configured. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
  /** The configuration section that has the host and port, such as `rpc`. */
  readonly section: string;
  /** The names of the settings, if they are not `host` and `port` in that section. */
  readonly settings?: { readonly host: string; readonly port: string };
}

/** Converts a `listen` failure into an error that names the configuration key to change. */
export function listenError(error: unknown, address: ListenAddress): unknown {
  const code = (error as { code?: unknown } | null)?.code;
  const at = `${address.host}:${address.port}`;
  const failure = (errorCode: string, key: string, problem: string): CodedError =>
    new CodedError(errorCode, `${problem} ${key}`, { host: address.host, port: address.port, key });
  const { host, port } = address.settings ?? { host: `${address.section}.host`, port: `${address.section}.port` };
  if (code === 'EADDRINUSE') {
    return failure('PORT_BUSY', port, `${at} is in use by another program: stop it or change`);
  }
  if (code === 'EACCES') {
    return failure('PORT_FORBIDDEN', port, `no permission to listen on ${at}: change`);
  }
  if (code === 'EADDRNOTAVAIL' || code === 'ENOTFOUND') {
    return failure('HOST_UNKNOWN', host, `this machine has no address ${address.host}: change`);
  }
  return error;
}

/** The URL of a listening HTTP server. IPv6 addresses are bracketed. */
export function httpUrl(host: string, port: number): string {
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Publishes the address for other processes. The file is replaced atomically. */
export function writeAddressFile(path: string, url: string): void {
  writeFileAtomically(path, `${url}\n`);
}

/**
 * The previously published port, or 0 if there is none. An actor with an automatically chosen port reuses it after a
 * restart, so that clients can keep using the same address.
 */
export function publishedPort(path: string): number {
  return attempt(() => (path === '' ? 0 : Number(new URL(readFileSync(path, 'utf8').trim()).port))) ?? 0;
}

/** The listen address of a TCP or HTTP server. Port 0 picks a free port, preferring the previous one. */
export interface HttpAddress extends ListenAddress {
  /** The file to write the URL to. If it is empty, no file is written. */
  readonly address_file: string;
}

/** Binds, and publishes the address. @throws PORT_BUSY, PORT_FORBIDDEN, HOST_UNKNOWN */
export async function listenHttp(server: Server, listenAddress: HttpAddress): Promise<string> {
  const { host, port, address_file } = listenAddress;
  try {
    await listenOn(server, listenAddress);
  } catch (error) {
    throw listenError(error, listenAddress);
  }
  const address = server.address();
  const url = httpUrl(host, typeof address === 'object' && address !== null ? address.port : port);
  if (address_file !== '') writeAddressFile(address_file, url);
  return url;
}

/** If the port that an earlier incarnation picked is now taken, picks another free one. */
async function listenOn(server: Server, { host, port, address_file }: HttpAddress): Promise<void> {
  const published = port === 0 ? publishedPort(address_file) : port;
  try {
    await bind(server, host, published);
  } catch (error) {
    if (port !== 0 || published === 0) throw error;
    await bind(server, host, 0);
  }
}

function bind(server: Server, host: string, port: number): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    // The backlog lets all permitted clients connect at the same time.
    server.listen({ port, host, backlog: server.maxConnections }, () => {
      server.off('error', reject);
      resolve();
    });
  });
}

/** How often a draining server closes the connections that have become idle. */
const IDLE_CHECK_MS = 100;

/** Stops accepting connections, waits up to `timeoutMs` for the requests in progress, and then closes the rest. */
export async function drainHttp(server: HttpServer, timeoutMs: number): Promise<void> {
  if (!server.listening) return;
  const closeIdle = setInterval(() => server.closeIdleConnections(), IDLE_CHECK_MS);
  let deadline: NodeJS.Timeout | undefined;
  // An upgraded socket would keep the server from closing, so the deadline does not wait for that.
  await new Promise<void>((resolve) => {
    deadline = setTimeout(resolve, timeoutMs);
    server.close(() => resolve());
  });
  clearInterval(closeIdle);
  clearTimeout(deadline);
  server.closeAllConnections();
}

/** Closes open connections immediately, because none of them is worth waiting for. */
export async function closeHttp(server: HttpServer): Promise<void> {
  if (!server.listening) return;
  const closed = new Promise<void>((resolve) => server.close(() => resolve()));
  server.closeAllConnections();
  await closed;
}
