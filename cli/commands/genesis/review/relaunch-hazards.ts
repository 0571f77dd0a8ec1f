import { hasGroupPrefix } from '#api/text/recipient.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { PlacedHazard } from '#cli/client/review/refuse-hazards.ts';
import { governingKeys } from '../custody.ts';
import { findWrittenHazards, type WrittenAddress } from './addresses.ts';
import { findGenesisHazards } from './genesis-hazards.ts';
import { toHazards } from './hazard.ts';

/** What a home's next genesis file adds to the hazards of its present one. */
export function findRelaunchHazards(present: Genesis, next: Genesis): PlacedHazard[] {
  const keyOf = ({ place, problem }: PlacedHazard): string => `${place} ${problem}`;
  const known = new Set(findHazardsOf(present).map(keyOf));
  return [
    ...findHazardsOf(next).filter((hazard) => !known.has(keyOf(hazard))),
    ...toHazards([
      [
        next.allowV1Transactions && present.allowV1Transactions && next.networkId !== present.networkId,
        "allow_v1_transactions accepts transactions without a chain_id, so anyone could replay the earlier launch's payments",
        'Remove it from the genesis file',
      ],
    ]),
  ];
}

/** The balances are left out: `genesis build` has reviewed them, or they are those of an exported chain. */
function findHazardsOf(genesis: Genesis): PlacedHazard[] {
  const use = (role: string, address: string): WrittenAddress => ({
    address,
    role: 'other',
    text: '',
    place: `${role} ${address}`,
  });
  const written = [
    ...[...governingKeys(genesis).values()].map((address) => use('the governing key', address)),
    ...genesis.validators.map(({ output }) => use('the output address', toHex(output))),
  ];
  // The groups of an export may be in its state file.
  const checkable = genesis.stateFile === null ? written : written.filter(({ address }) => !hasGroupPrefix(address));
  return [...findWrittenHazards(checkable, { genesis }), ...findGenesisHazards(genesis)];
}
