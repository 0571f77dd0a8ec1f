import type { Logger } from 'pino';
import type { NodeConfig } from '#config/schema.ts';
import { isEphemeralPort, type ListenPort, reservePort } from '#runtime/io/reserve-port.ts';

const TCP_ADDRESS = /^\/ip[46]\/([^/]+)\/tcp\/(\d+)/;

/**
 * The default ports of the API and of peers are in Linux's ephemeral range. Reserving them before the first outgoing
 * connection also keeps them free while an actor restarts.
 * @returns the function that releases them
 * @throws PORT_BUSY, and the reason of `signal`
 */
export async function reserveNodePorts(config: NodeConfig, log: Logger, signal: AbortSignal): Promise<() => void> {
  const releases: (() => void)[] = [];
  const release = (): void => {
    for (const one of releases) one();
  };
  try {
    for (const address of listenPorts(config).filter(({ port }) => isEphemeralPort(port))) {
      const onWait = (): void =>
        log.warn(address, 'an outgoing connection has this port; waiting about a minute for it');
      releases.push(await reservePort(address, { signal, onWait }));
    }
  } catch (error) {
    release();
    throw error;
  }
  return release;
}

function listenPorts({ rpc, telemetry, p2p }: NodeConfig): ListenPort[] {
  const peers = p2p.listen.flatMap((address) => {
    const [, host, port] = TCP_ADDRESS.exec(address) ?? [];
    return host === undefined ? [] : { host, port: Number(port), setting: 'p2p.listen' };
  });
  return [
    { host: rpc.host, port: rpc.port, setting: 'rpc.port' },
    { host: telemetry.host, port: telemetry.port, setting: 'telemetry.port' },
    ...peers,
  ];
}
