import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { type Actor, isActive } from '#chain/state/actor.ts';
import { serviceHost } from '#chain/transactions/service-url.ts';
import type { HomeLayout } from '#config/home-layout.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { isLocalAddress, MAX_PEERS, tcpMultiaddr } from './peers.ts';

/** What a genesis file says about the validator of a home, if it has it. */
export interface OwnEntry {
  /** A multiaddr. */
  readonly ownAddress?: string | undefined;
  /** Hex. Undefined if it is the validator's own address. */
  readonly output?: string | undefined;
}

/** `peers` has the multiaddrs of the other active validators. @throws KEY_FILE_* */
export async function findGenesisAddresses(
  { validatorKey }: HomeLayout,
  { validators }: Genesis,
): Promise<OwnEntry & { peers: string[] }> {
  const key = existsSync(validatorKey) ? await readKeyInfo(validatorKey) : undefined;
  const own = validators.find(({ address }) => toHex(address) === key?.address);
  const ownAddress = own && multiaddrOf(own)[0];
  const output = own && !equalBytes(own.output, own.address) ? toHex(own.output) : undefined;
  const all = [...new Set(validators.filter(isActive).flatMap(multiaddrOf))];
  const reachable = all.every(isLocalAddress) ? all : all.filter((address) => !isLocalAddress(address));
  return { ownAddress, output, peers: reachable.filter((address) => address !== ownAddress).slice(0, MAX_PEERS) };
}

/** None if the brackets hold no IP address, which the chain does not check. */
function multiaddrOf({ serviceUrl }: Actor): string[] {
  const host = serviceHost(serviceUrl);
  if (serviceUrl.includes('[') && isIP(host) === 0) return [];
  return [tcpMultiaddr(host, Number(serviceUrl.split(':').at(-1)))];
}
