import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';

/** Below the ports of local networks, and the ephemeral range, where any outgoing connection could take a port first. */
const FIRST_PORT = 11_000;
const PORTS = 9_000;
/** Coprime to PORTS, so a process never gets a port twice. Processes differ in it, so that they do not move in step. */
const STRIDE = 1 + 30 * randomInt(PORTS / 30);

let offset = randomInt(PORTS);

/** Makes the server listen on a free port of 127.0.0.1, and returns that port. */
export async function listenOnFreePort(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** A port of 127.0.0.1 for a server that starts later. */
export async function findFreePort(): Promise<number> {
  for (let tries = 0; tries < PORTS; tries++) {
    offset = (offset + STRIDE) % PORTS;
    const port = FIRST_PORT + offset;
    if ((await reserve(port)) && (await isFree(port))) return port;
  }
  throw new Error('no free port on 127.0.0.1');
}

/** Holds the UDP port of this number until the process ends, so that no other test is given it while its server is down. */
function reserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', () => socket.close(() => resolve(false)));
    socket.bind(port, '127.0.0.1', () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    // Drop any incoming connection, because `close` waits for them.
    const probe = createServer((socket) => socket.destroy());
    probe.once('error', () => resolve(false));
    probe.listen(port, '127.0.0.1', () => probe.close(() => resolve(true)));
  });
}
