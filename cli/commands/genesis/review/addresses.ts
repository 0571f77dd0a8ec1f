/** Gives the shared review the addresses of a launch, with the genesis file in the place of a chain. */

import { HEX_ADDRESS, looksLikeBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { listNamedKeys } from '#cli/client/find-key.ts';
import { defaultHome, type TargetFlags } from '#cli/client/resolve-node.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { type AddressUse, findAddressHazards } from '#sdk/client/review/addresses.ts';

export interface WrittenAddress extends AddressUse {
  /** As a person wrote it: an address or a name. Empty if nobody did. */
  readonly text: string;
  /** Such as `balances.csv line 7`. */
  readonly place: string;
  /** What a file gives it, such as an amount or `owner.members`, which its allowance names too. Absent for an option. */
  readonly purpose?: string;
}

interface Knowledge {
  readonly genesis: Pick<Genesis, 'groups' | 'validators'>;
  readonly ownAddresses?: readonly string[];
  /** Hex addresses that an earlier chain knows. */
  readonly usedAddresses?: readonly string[];
}

/** Quotes keep hex from being shown in Bech32, which would give a mistyped address a checksum. */
export function inOption(option: string, text: string, address: string): WrittenAddress {
  return { address, role: option === '--owner' ? 'owner' : 'other', text, place: `${option} "${text}"` };
}

/** The addresses of the user's keys, if hex needs them. Those of a local network are throwaway keys, and do not count. */
export async function readOwnAddresses(
  written: readonly WrittenAddress[],
  { home = defaultHome(), keysDir }: TargetFlags,
): Promise<string[]> {
  if (!written.some(({ text }) => HEX_ADDRESS.test(normalizeHex(text)))) return [];
  return (await listNamedKeys({ home, keysDir })).map(({ address }) => address);
}

/** An address that has a checksum in one place is not mistyped in another. The time is linear. */
export function findWrittenHazards(
  written: readonly WrittenAddress[],
  { genesis, ownAddresses, usedAddresses = [] }: Knowledge,
): PlacedHazard[] {
  const used = new Set(usedAddresses);
  for (const { text, address } of written) if (looksLikeBech32(text)) used.add(address);
  const chain = {
    usedAddresses: used,
    groups: new Set(genesis.groups.map(({ address }) => toHex(address))),
    actors: genesis.validators.map(({ address, output }) => ({
      actorType: 'validator',
      address: toHex(address),
      outputAddr: toHex(output),
    })),
  };
  return inRounds(written).flatMap((round) => {
    const uses = [...round.values()];
    return findAddressHazards(uses, { chain, ownAddresses, typedAddresses: uses.map(({ text }) => text) }).map(
      (hazard) => {
        const { place, purpose } = round.get(normalizeHex(hazard.address!))!;
        const origin = purpose === undefined ? { isTyped: true } : { subject: `${hazard.address}:${purpose}` };
        return { ...hazard, place, ...origin };
      },
    );
  });
}

/** The review knows one spelling of an address, so its nth use goes into the nth round. */
function inRounds(written: readonly WrittenAddress[]): Map<string, WrittenAddress>[] {
  const rounds: Map<string, WrittenAddress>[] = [];
  for (const use of written) {
    const free = rounds.find((round) => !round.has(use.address));
    if (free === undefined) rounds.push(new Map([[use.address, use]]));
    else free.set(use.address, use);
  }
  return rounds;
}
