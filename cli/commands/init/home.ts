import { mkdirSync } from 'node:fs';
import type { HomeLayout } from '../../../actors/home-layout.ts';
import type { KeyInfo } from '../../../actors/pocket/keys/keystore.ts';
import type { DatabaseConfig } from '../../../actors/pocket/persistence/config.ts';
import { createHome } from '../../../config/home.ts';
import { parseConfig } from '../../../config/load.ts';
import type { NodeConfigInput } from '../../../config/schema.ts';
import { choosePorts, type NodePorts } from '../../../local-network/ports.ts';
import { usageError } from '../../terminal/terminal.ts';
import type { ActivationHeights } from './activation-heights.ts';
import { isLocalAddress, parsePeerAddress } from './peers.ts';
import { ensureValidatorKey, type KeyProtection } from './validator-key.ts';

/** The documented ports. Firewall rules refer to them, so they are used whenever they are free. */
const STANDARD_PORTS: NodePorts = { rpc: 50_832, metrics: 9_100, p2p: 42_069 };

export interface HomeOptions {
  /** Text of the genesis file. */
  readonly genesis: string;
  readonly heights: ActivationHeights;
  readonly peers: readonly string[];
  /** host, or host:port. */
  readonly announce: string | undefined;
  /** Undefined for the default. */
  readonly startFrom: DatabaseConfig['start_from'] | undefined;
  readonly protection: KeyProtection;
}

/**
 * Creates a home that `requireNoHome` has accepted, and returns its validator key.
 * @throws HOME_EXISTS, PORTS_EXHAUSTED, CONFIG_INVALID, KEY_*
 */
export async function initializeHome(layout: HomeLayout, options: HomeOptions): Promise<KeyInfo> {
  // More nodes may join a network that runs on one machine, so each gets its own ports.
  const isLocal = options.peers.length > 0 && options.peers.every(isLocalAddress);
  const [ports] = await choosePorts(1, isLocal ? [] : [STANDARD_PORTS]);
  const config = configOf(ports!, options);
  parseConfig(JSON.stringify(config));
  // Created before the key directory, whose mode 0700 it would get: the embedded database may run as another user.
  mkdirSync(layout.home, { recursive: true });
  const key = await ensureValidatorKey(layout, options.protection);
  createHome(layout.home, { config, genesis: options.genesis });
  return key;
}

function configOf(ports: NodePorts, { peers, announce, startFrom, protection, heights }: HomeOptions): NodeConfigInput {
  const address = announce === undefined ? undefined : announced(announce, ports.p2p);
  const hosts = [address === undefined ? '/ip4/127.0.0.1' : '/ip4/0.0.0.0'];
  if (address?.startsWith('/ip6/')) hosts.push('/ip6/::');
  return {
    version: 1,
    ...heights,
    ...('passwordFile' in protection ? { signer: { password_file: protection.passwordFile } } : {}),
    p2p: {
      listen: hosts.map((host) => `${host}/tcp/${ports.p2p}`),
      ...(address === undefined ? {} : { announce: [address] }),
      peers: [...peers],
    },
    ...(startFrom && { database: { start_from: startFrom } }),
    rpc: { port: ports.rpc },
    telemetry: { port: ports.metrics },
  };
}

/** @throws USAGE */
function announced(host: string, port: number): string {
  const hasPort = /^[^:]+:\d+$|\]:\d+$/.test(host);
  const address = parsePeerAddress(
    hasPort ? host : `${host.includes(':') && !host.startsWith('[') ? `[${host}]` : host}:${port}`,
  );
  if (isLocalAddress(address))
    throw usageError(`--announce must be an address that other machines can reach, but ${host} is local`);
  return address;
}
