/** What an export chooses is reviewed. What it inherits is already so on the old chain, and is only shown. */

import type { ExportedChain } from '#actors/pocket/persistence/io/genesis/export-chain.ts';
import { allowListInForce, VALIDATOR_ALLOW_LIST } from '#chain/consensus/voting-rules.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { canOmittedValidatorReturn } from '#chain/genesis/export-genesis.ts';
import { splitAddresses } from '#chain/state/param-value.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerOf, ownerParamsIn } from '#chain/state/params.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { allowListRisk, quorumRisk } from '../control.ts';
import { findWrittenHazards, type WrittenAddress } from './addresses.ts';
import { signingKeyRisks } from './genesis-hazards.ts';
import { type Risk, toHazards } from './hazard.ts';
import { findParamHazards, paramWarnings } from './params.ts';

interface Choices {
  /** Hex. Undefined if the owners stay. */
  readonly owner: string | undefined;
  /** True if the export says which validators stay. */
  readonly selectsValidators: boolean;
  readonly written: readonly WrittenAddress[];
  readonly ownAddresses: readonly string[];
}

export function reviewExport(
  { genesis, oldParams, isOwnerFunded, laterIbcHeight }: ExportedChain,
  { owner, selectsValidators, written, ownAddresses }: Choices,
): { hazards: PlacedHazard[]; warnings: string[] } {
  const { params } = genesis;
  const oldOwners = ownerParamsIn(oldParams).map((name) => oldParams.get(name)!);
  const usedAddresses = [
    ...oldOwners,
    ...splitAddresses(allowListInForce(oldParams)),
    ...genesis.validators.map(({ output }) => toHex(output)),
    ...(owner !== undefined && isOwnerFunded ? [owner] : []),
  ];
  const isNewOwner = owner !== undefined && owner !== oldParams.get(ACL_OWNER);
  const chosen: Risk[] = [
    [
      laterIbcHeight !== null,
      `later-ibc-packets:${laterIbcHeight}`,
      `IBC packets or handshakes changed in later blocks, up to ${laterIbcHeight}. If another chain has seen them, tokens are duplicated or lost`,
      'Omit --height, to export the last block',
    ],
    [
      allowListInForce(oldParams) === '' &&
        allowListInForce(params) !== '' &&
        params.get(ownerOf(VALIDATOR_ALLOW_LIST)) === DEFAULT_OWNER,
      'unchangeable-allow-list',
      'nobody governs the network, so nobody could ever add a validator to the new allow list',
      'Name an --owner',
    ],
    ...(isNewOwner ? signingKeyRisks([owner], genesis) : []),
  ];
  const inherited: Risk[] = [];
  (isNewOwner ? chosen : inherited).push(allowListRisk(genesis));
  (isNewOwner || selectsValidators ? chosen : inherited).push(quorumRisk(genesis));
  const shown = [
    ...toHazards(inherited).map(({ problem }) => problem),
    ...findParamHazards(genesis).map(({ place, problem }) => `${place}: ${problem}`),
    params.get(ACL_OWNER) === DEFAULT_OWNER && 'nobody governs the network, as before. --owner names an owner',
    selectsValidators &&
      canOmittedValidatorReturn(genesis) &&
      'with this --validator-allow-list, a paused validator can return within a few blocks, and halt the new chain too',
  ];
  return {
    hazards: [...findWrittenHazards(written, { genesis, ownAddresses, usedAddresses }), ...toHazards(chosen)],
    warnings: [...shown.flatMap((text) => (text ? `warning: ${text}.` : [])), ...paramWarnings(genesis)],
  };
}
