import { existsSync } from 'node:fs';
import { newKeyFile } from '#keys/key-format.ts';
import { readKeyInfo } from '#keys/keystore.ts';
import { CodedError } from '#runtime/errors.ts';
import { acquireLock } from '#runtime/io/files/file-lock.ts';
import { writeFileAtomically } from '#runtime/util/atomic-write.ts';
import { type IbcLocalnetLayout, localnetLayout, SIDES, type Side } from '../files.ts';
import type { Localnet, LocalnetHost } from '../localnet.ts';
import { withLocalnet } from '../open.ts';
import type { NodePorts } from '../ports.ts';
import type { NetworkOptions } from '../setup/network.ts';

/** Two nodes and a relayer start within seconds on two cores. */
const DEFAULT_VALIDATORS = 1;
/** The name of a funded key in each network. */
export const USERS = { a: 'alice', b: 'bob' } as const;

export type NetworkPair = Readonly<Record<Side, Localnet>>;

/** As withLocalnet, for the two networks of `localnet --ibc`. @throws LOCALNET_MISMATCH, and as withLocalnet */
export async function withNetworkPair<T>(
  layout: IbcLocalnetLayout,
  options: NetworkOptions,
  host: LocalnetHost,
  use: (networks: NetworkPair) => Promise<T>,
): Promise<T> {
  const release = acquireLock(layout.lock, `the local network in ${layout.directory}`);
  try {
    requireOwnDirectory(layout);
    const relayer = await openRelayerKey(layout.relayerKey);
    const isNew = (side: Side): boolean => !existsSync(layout[side].status);
    const isIncomplete = SIDES.some(isNew);
    const withSide = (side: Side, reservedPorts: NodePorts[], next: (network: Localnet) => Promise<T>): Promise<T> => {
      const own: NetworkOptions = {
        ...options,
        validators: options.validators ?? (isNew(side) ? DEFAULT_VALIDATORS : undefined),
        // A command that was interrupted between the two networks can be repeated as it was.
        genesis: isIncomplete && !isNew(side) ? undefined : options.genesis,
        relays: false,
        ibc: { user: USERS[side], relayer, reservedPorts },
      };
      return withLocalnet(layout[side], own, { ...host, note: (text) => host.note(`${side}: ${text}`) }, next);
    };
    return await withSide('a', [], (a) => {
      const portsOfA = a.status.nodes.map((node) => node.ports);
      return withSide('b', portsOfA, async (b) => {
        try {
          return await use({ a, b });
        } finally {
          // Faster than one after the other.
          await Promise.all([a.stop(), b.stop()]);
        }
      });
    });
  } finally {
    release();
  }
}

/** Another network, or the files of a real relayer, must not be taken over. @throws LOCALNET_MISMATCH */
function requireOwnDirectory(layout: IbcLocalnetLayout): void {
  const { directory, relayerConfig, relayerKey } = layout;
  const refuse = (problem: string): CodedError =>
    new CodedError('LOCALNET_MISMATCH', `${directory} ${problem}. Use another --dir.`, { option: '--ibc' });
  const hasNetwork = (side: Side): boolean => existsSync(layout[side].status);
  if (existsSync(localnetLayout(directory).status) || (SIDES.some(hasNetwork) && !existsSync(relayerKey))) {
    throw refuse('contains a network that was created without --ibc');
  }
  if (existsSync(relayerConfig) && !SIDES.every(hasNetwork)) {
    throw refuse('has an ibc.json, but not both networks a and b');
  }
}

/** Creates the key on first use, and returns its address. */
async function openRelayerKey(path: string): Promise<string> {
  if (!existsSync(path)) {
    writeFileAtomically(path, await newKeyFile(), 0o600);
  }
  return (await readKeyInfo(path)).address;
}
