import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { createServer } from 'node:net';
import { CodedError, hasCode } from '#runtime/errors.ts';
import { hasNoListener, isEphemeralPort } from '#runtime/io/reserve-port.ts';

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

const reservedHere = new Set<number>();

/**
 * Keeps other local networks from choosing a port while its node is starting or down, until this process ends. The
 * reservation is the UDP port of the same number. False if another network has it.
 */
function reserve(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4').unref();
    socket.once('error', (error) => socket.close(() => resolve(!hasCode(error, 'EADDRINUSE'))));
    socket.bind({ address: HOST, port, exclusive: true }, () => resolve(true));
    socket.once('listening', () => reservedHere.add(port));
  });
}

/** Another network may have chosen an earlier port of this one while it was stopped. */
async function canReuse(port: number): Promise<boolean> {
  const isOwn = port < FIRST_PORT || port > LAST_PORT || reservedHere.has(port) || (await reserve(port));
  return isOwn && isFree(port);
}

/** A free port that is not in `taken`. @throws PORTS_EXHAUSTED */
async function freePort(taken: ReadonlySet<number>): Promise<number> {
  for (let tries = 0; tries < MAX_TRIES; tries++) {
    const port = randomInt(FIRST_PORT, LAST_PORT + 1);
    // The probe listens for a moment, so it must not touch a port that another network has reserved.
    if (!taken.has(port) && (await reserve(port)) && (await isFree(port))) return port;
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
export function choosePorts(
  count: number,
  former: readonly Partial<NodePorts>[],
  reserved: readonly NodePorts[] = [],
): Promise<NodePorts[]> {
  return chooseFrom(count, former, toPortSet(reserved), canReuse);
}

/** The ports of a new home. Peers dial the one that a genesis file names, so only a listener makes it unavailable. */
export async function chooseHomePorts(preferred: Partial<NodePorts>): Promise<NodePorts> {
  const isUsable = async (port: number): Promise<boolean> =>
    (await isFree(port)) || (isEphemeralPort(port) && hasNoListener(HOST, port));
  return (await chooseFrom(1, [preferred], new Set(), isUsable))[0]!;
}

async function chooseFrom(
  count: number,
  former: readonly Partial<NodePorts>[],
  taken: Set<number>,
  isUsable: (port: number) => Promise<boolean>,
): Promise<NodePorts[]> {
  const choose = async (wanted: number | undefined): Promise<number> => {
    const usable = wanted !== undefined && !taken.has(wanted) && (await isUsable(wanted));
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
  return (await canReuse(port)) ? port : (await chooseAdditionalPorts(taken, 1))[0]!;
}
