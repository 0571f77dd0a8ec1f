import { dirname, join } from 'node:path';
import type { DatabaseConfig } from '#actors/pocket/persistence/config.ts';
import { createHome } from '#config/home.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { parseConfig, traceConfig } from '#config/load.ts';
import type { NodeConfigInput } from '#config/schema.ts';
import type { KeyInfo } from '#keys/keystore.ts';
import { chooseHomePorts, type NodePorts } from '#local-network/ports.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { listDirectory } from '#runtime/util/list-directory.ts';
import { defaultHome } from '../../client/resolve-node.ts';
import { usageError } from '../../terminal/terminal.ts';
import type { ActivationHeights } from './activation-heights.ts';
import type { OwnEntry } from './genesis-addresses.ts';
import { hostAndPort, isLocalAddress, parsePeerAddress, withPort } from './peers.ts';
import { ensureValidatorKey, type KeyProtection } from './validator-key.ts';

/** The documented ports. Firewall rules refer to them, so they are used whenever they are free. */
export const STANDARD_PORTS: NodePorts = { rpc: 50_832, metrics: 9_100, p2p: 42_069 };
/** Only root can listen on lower ports, and the node may run as another user than `init`. */
const FIRST_USER_PORT = 1_024;

export interface HomeOptions extends OwnEntry {
  /** Text of the genesis file. */
  readonly genesis: string;
  readonly heights: ActivationHeights;
  readonly peers: readonly string[];
  /** True if the peers are the genesis file's validators, and not the user's choice. */
  readonly hasDefaultPeers: boolean;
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
  const ports = await chooseHomePorts(preferredPorts(layout.home, options));
  const config = configOf(ports, options);
  parseConfig(JSON.stringify(config));
  const key = await ensureValidatorKey(layout, options.protection);
  createHome(layout.home, { config, genesis: options.genesis });
  return key;
}

/** The ports to take if they are free. The others are random. */
export function preferredPorts(
  home: string,
  options: Pick<HomeOptions, 'peers' | 'hasDefaultPeers' | 'ownAddress'>,
): Partial<NodePorts> {
  const { peers, hasDefaultPeers, ownAddress = '' } = options;
  const own = portOf(ownAddress) >= FIRST_USER_PORT ? { p2p: portOf(ownAddress) } : {};
  if (peers.length === 0 || !peers.every(isLocalAddress)) return { ...STANDARD_PORTS, ...own };
  // The nodes of a network on one machine may all be created before any starts, so a free port may already be given.
  if (!hasDefaultPeers || ownAddress !== '' || homesNear(home).some(hasStandardPort)) return own;
  const { p2p, ...others } = STANDARD_PORTS;
  return peers.map(portOf).includes(p2p) ? others : STANDARD_PORTS;
}

function portOf(address: string): number {
  return Number(hostAndPort(address)?.port ?? 0);
}

/** Where the other nodes of this machine are likely to be. */
function homesNear(home: string): string[] {
  const names = attempt(() => listDirectory(dirname(home))) ?? [];
  return [defaultHome(), ...names.map((name) => join(dirname(home), name))];
}

function hasStandardPort(home: string): boolean {
  return attempt(() => traceConfig(home, {}).config.rpc.port) === STANDARD_PORTS.rpc;
}

/** Undefined for a node that only this machine can reach. @throws USAGE */
function publicAddress({ announce, ownAddress }: HomeOptions, port: number): string | undefined {
  if (announce !== undefined) return announced(announce, port);
  return ownAddress === undefined || isLocalAddress(ownAddress) ? undefined : ownAddress;
}

function configOf(ports: NodePorts, options: HomeOptions): NodeConfigInput {
  const { peers, startFrom, protection, heights, output } = options;
  const address = publicAddress(options, ports.p2p);
  const hosts = [address === undefined ? '/ip4/127.0.0.1' : '/ip4/0.0.0.0'];
  if (address?.startsWith('/ip6/')) hosts.push('/ip6/::');
  return {
    version: 1,
    ...heights,
    ...(output && { output_addresses: [output] }),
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
  const address = parsePeerAddress(withPort(host, port));
  if (isLocalAddress(address))
    throw usageError(`--announce must be an address that other machines can reach, but ${host} is local`);
  return address;
}
