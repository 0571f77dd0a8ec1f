import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { CodedError, hasCode } from '../errors.ts';
import { attempt } from '../util/attempt.ts';

/**
 * The kernel gives each outgoing connection a port of the ephemeral range. Nothing can listen on that port while the
 * connection lasts, nor in the TIME_WAIT after it, whatever SO_REUSEADDR says.
 */

const RANGE_FILE = '/proc/sys/net/ipv4/ip_local_port_range';
/** The range of RFC 6335, which macOS and Windows use. */
const STANDARD_RANGE = [49_152, 65_535];
/** Linux keeps a closed connection for 60 s, and its timer may be an eighth late. */
const WAIT_MS = 70_000;
const RETRY_MS = 250;
/** A connection within this machine takes far less, unless a firewall drops it. */
const CONNECT_MS = 1_000;
const LOOPBACK: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

export interface ListenPort {
  readonly host: string;
  readonly port: number;
  /** The configuration key, for messages. */
  readonly setting: string;
}

export interface ReserveOptions {
  /** Ends the wait with its reason. */
  readonly signal: AbortSignal;
  /** Called once, if an outgoing connection has the port. */
  readonly onWait: () => void;
  readonly waitMs?: number;
}

export function isEphemeralPort(port: number): boolean {
  const [first, last] =
    attempt(() => readFileSync(RANGE_FILE, 'utf8').trim().split(/\s+/).map(Number)) ?? STANDARD_RANGE;
  return port >= first! && port <= last!;
}

/** True if the port refuses connections. If it cannot be bound either, an outgoing connection has it. */
export async function hasNoListener(host: string, port: number): Promise<boolean> {
  const socket = connect({ host: LOOPBACK[host] ?? host, port });
  try {
    await once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS) });
    return false;
  } catch (error) {
    return hasCode(error, 'ECONNREFUSED');
  } finally {
    socket.destroy();
  }
}

/**
 * Keeps outgoing connections off a port until the result is called, and waits for one that has it now. A server can
 * listen on the port meanwhile. Any other obstacle, such as a listener, is left for that server to report.
 * @throws PORT_BUSY
 */
export async function reservePort(address: ListenPort, options: ReserveOptions): Promise<() => void> {
  const { host, port, setting } = address;
  const { signal, onWait, waitMs = WAIT_MS } = options;
  const deadlineMs = performance.now() + waitMs;
  for (let tries = 0; ; tries++) {
    try {
      return await occupy(host, port);
    } catch (error) {
      if (!hasCode(error, 'EADDRINUSE') || !(await hasNoListener(host, port))) return () => undefined;
    }
    if (performance.now() >= deadlineMs) {
      throw new CodedError(
        'PORT_BUSY',
        `another program keeps an outgoing connection open from port ${port}: restart that program (\`ss -tanp sport = :${port}\` names it), or change ${setting}. To prevent this on Linux, add the port to net.ipv4.ip_local_reserved_ports`,
        { host, port, key: setting },
      );
    }
    if (tries === 0) onWait();
    await sleep(RETRY_MS);
    signal.throwIfAborted();
  }
}

/**
 * Leaves an idle connection to the port. Its accepted end keeps the port bound, so the kernel does not hand it out, and
 * has the SO_REUSEADDR of its listener, so it does not block the next one.
 */
async function occupy(host: string, port: number): Promise<() => void> {
  const sockets: Socket[] = [];
  const keep = (socket: Socket): void => void sockets.push(socket.unref().on('error', () => undefined));
  const release = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  const server = createServer(keep);
  await once(server.listen({ host, port }), 'listening');
  try {
    const signal = AbortSignal.timeout(CONNECT_MS);
    const own = connect({ host: LOOPBACK[host] ?? host, port });
    keep(own);
    await once(own, 'connect', { signal });
    const isOwn = (socket: Socket): boolean => socket !== own && socket.remotePort === own.localPort;
    while (!sockets.some(isOwn)) await once(server, 'connection', { signal });
    // A client that came in this moment would wait for an answer forever.
    for (const socket of sockets) if (socket !== own && !isOwn(socket)) socket.destroy();
    return release;
  } catch (error) {
    release();
    throw error;
  } finally {
    server.close();
  }
}
