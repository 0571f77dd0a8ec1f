import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { normalizeGenesis } from '#chain/genesis/parse-genesis.ts';
import { isGroupAddress } from '#chain/state/groups/group.ts';
import { type DevnetKey, newDevnetKey } from '#config/devnet.ts';
import { encodeNetwork, type GenesisFiles, type NewNetwork } from '#config/new-network.ts';
import { createKey } from '#keys/keystore.ts';
import type { LocalnetLayout } from '../files.ts';

/** A real network to run on this machine, and the SHA-256 of its genesis file. */
export interface Rehearsal extends NewNetwork {
  readonly hash: string;
}

/** What the homes of a new local network get. */
export interface LocalGenesis extends GenesisFiles {
  /** The output address of each validator, unless they are their own. */
  readonly outputs?: readonly string[];
}

/** A validator of the local network. */
interface LocalValidator extends DevnetKey {
  readonly serviceUrl: string;
}

/**
 * Replaces every key that validates, owns a stake or governs, and writes the named ones to the network's accounts.
 * All amounts, parameters and other addresses stay, also those of groups.
 * @param networkId every signature covers it, so none is valid on the real network, even if a real key made it
 * @param validators one for each founder, in their order
 */
export async function writeRehearsal(
  layout: LocalnetLayout,
  networkId: string,
  { genesis, balances, founders, keys }: NewNetwork,
  validators: readonly LocalValidator[],
): Promise<LocalGenesis> {
  const nodes = new Map([...founders.values()].map((address, index) => [address, validators[index]!]));
  const throwaway = new Map<string, DevnetKey>(nodes);
  for (const [name, address] of keys) {
    if (isGroupAddress(fromHex(address))) continue;
    const key = throwaway.getOrInsertComputed(address, () => newDevnetKey());
    await createKey(layout.accounts, { name, seed: key.seed, unencrypted: true });
  }
  const swapHex = (address: string): string => throwaway.get(address)?.address ?? address;
  const swap = (address: Uint8Array): Uint8Array => fromHex(swapHex(toHex(address)));
  const files = encodeNetwork({
    balances: new Map(Array.from(balances, ([address, amount]) => [swapHex(address), amount])),
    genesis: normalizeGenesis({
      ...genesis,
      networkId,
      genesisTime_ms: BigInt(Date.now()),
      validators: genesis.validators.map((one) => {
        const { publicKey, serviceUrl } = nodes.get(toHex(one.address))!;
        return {
          ...one,
          address: swap(one.address),
          output: swap(one.output),
          publicKey: fromHex(publicKey),
          serviceUrl,
        };
      }),
      profiles: genesis.profiles.map((one) => ({ ...one, validator: swap(one.validator) })),
      groups: genesis.groups.map((one) => ({
        ...one,
        policy: { ...one.policy, members: one.policy.members.map(swap) },
      })),
      params: new Map([...genesis.params].map(([name, value]) => [name, value.split(',').map(swapHex).join(',')])),
    }),
  });
  return { ...files, outputs: [...founders.keys()].map((name) => swapHex(keys.get(name)!)) };
}
