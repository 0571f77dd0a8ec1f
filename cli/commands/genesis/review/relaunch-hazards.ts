import { hasGroupPrefix } from '#api/text/recipient.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { allowanceFor } from '#sdk/client/review/allowance.ts';
import { governingKeys } from '../custody.ts';
import { findWrittenHazards, type WrittenAddress } from './addresses.ts';
import { findGenesisHazards } from './genesis-hazards.ts';
import { toHazards } from './hazard.ts';

/** What a home's next genesis file adds to the hazards of its present one. */
export function findRelaunchHazards(present: Genesis, next: Genesis): PlacedHazard[] {
  const known = new Set(findHazardsOf(present).map(allowanceFor));
  return [
    ...findHazardsOf(next).filter((hazard) => !known.has(allowanceFor(hazard))),
    ...toHazards([
      [
        next.allowV1Transactions && present.allowV1Transactions && next.networkId !== present.networkId,
        'v1-replay',
        "allow_v1_transactions accepts transactions without a chain_id, so anyone could replay the earlier launch's payments",
        'Remove it from the genesis file',
      ],
    ]),
  ];
}

/** The balances are left out: `genesis build` has reviewed them, or they are those of an exported chain. */
function findHazardsOf(genesis: Genesis): PlacedHazard[] {
  const use = (role: string, key: string, address: string): WrittenAddress => ({
    address,
    role: 'other',
    text: '',
    place: `${role} ${address}`,
    purpose: key,
  });
  const written = [
    ...[...governingKeys(genesis).values()].map((address) => use('the governing key', 'owner', address)),
    ...genesis.validators.map(({ output }) => use('the output address', 'output', toHex(output))),
  ];
  // The groups of an export may be in its state file.
  const checkable = genesis.stateFile === null ? written : written.filter(({ address }) => !hasGroupPrefix(address));
  return [...findWrittenHazards(checkable, { genesis }), ...findGenesisHazards(genesis)];
}
