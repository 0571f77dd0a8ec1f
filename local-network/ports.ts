import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { CodedError, hasCode } from '#runtime/errors.ts';

const HOST = '127.0.0.1';
/**
 * Below the ephemeral range (from 32768 on Linux), where any outgoing connection could take a node's port while the
 * node is down.
 */
const FIRST_PORT = 20_000;
const LAST_PORT = 32_000;
/** All of these attempts fail only if the machine has almost no free ports. */
const MAX_TRIES = 256;

/** True if nothing listens on the port of the loopback interface. */
export function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen({ host: HOST, port, exclusive: true }, () => server.close(() => resolve(true)));
  });
}

/**
 * Keeps other local networks from choosing a port while its node is starting or down, until this process ends. The
 * reservation is the UDP port of the same number. False if another network has it.
 */
function reserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', (error) => socket.close(() => resolve(!hasCode(error, 'EADDRINUSE'))));
    socket.bind({ address: HOST, port, exclusive: true }, () => resolve(true));
  });
}

/** A free port that is not in `taken`. @throws PORTS_EXHAUSTED */
async function freePort(taken: ReadonlySet<number>): Promise<number> {
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const port = randomInt(FIRST_PORT, LAST_PORT + 1);
    if (!taken.has(port) && (await isFree(port)) && (await reserve(port))) return port;
  }
  throw new CodedError('PORTS_EXHAUSTED', 'No free port on 127.0.0.1. Stop some of the programs that listen there.');
}

export interface NodePorts {
  readonly rpc: number;
  readonly metrics: number;
  readonly p2p: number;
}

function toPortSet(nodes: readonly NodePorts[]): Set<number> {
  return new Set(nodes.flatMap(({ rpc, metrics, p2p }) => [rpc, metrics, p2p]));
}

/**
 * Reuses the previous ports if they are free, and replaces those that are not. This keeps URLs in scripts and browsers
 * valid across restarts.
 * @param reserved ports of nodes that do not listen yet
 */
export async function choosePorts(
  count: number,
  former: readonly Partial<NodePorts>[],
  reserved: readonly NodePorts[] = [],
): Promise<NodePorts[]> {
  const taken = toPortSet(reserved);
  const choose = async (wanted: number | undefined): Promise<number> => {
    const usable = wanted !== undefined && !taken.has(wanted) && (await isFree(wanted));
    const port = usable ? wanted : await freePort(taken);
    taken.add(port);
    return port;
  };
  const chosen: NodePorts[] = [];
  for (let index = 0; index < count; index++) {
    const last = former[index];
    chosen.push({ rpc: await choose(last?.rpc), metrics: await choose(last?.metrics), p2p: await choose(last?.p2p) });
  }
  return chosen;
}

/** Chooses additional free ports. @throws PORTS_EXHAUSTED */
export async function chooseAdditionalPorts(taken: readonly NodePorts[], count: number): Promise<number[]> {
  const all = toPortSet(taken);
  const chosen: number[] = [];
  while (chosen.length < count) {
    const port = await freePort(all);
    all.add(port);
    chosen.push(port);
  }
  return chosen;
}

/** Returns this port if it is still free, otherwise another one. @throws PORTS_EXHAUSTED */
export async function reusePort(port: number, taken: readonly NodePorts[]): Promise<number> {
  return (await isFree(port)) ? port : (await chooseAdditionalPorts(taken, 1))[0]!;
}
