import { renameToken } from '#chain/encoding/token-name.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { findUngovernable } from '#chain/governance/param-checks.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { checkOwner } from '#chain/state/param-value.ts';
import { DEFAULT_OWNER, ownerParamsIn } from '#chain/state/params.ts';
import { note } from '../../terminal/terminal.ts';

/** Warns of the values of a genesis file that governance could not set, and returns those warnings. */
export function warnOfGenesisParams({ params, token }: Genesis): string[] {
  const problems = [...findUngovernable(params).map(({ fix }) => fix), ...findKeylessOwners(params)];
  const warnings = problems.map((problem) => `in the genesis file, ${renameToken(problem, token)}`);
  note(warnings.map((warning) => `warning: ${warning}`));
  if (warnings.length > 0) note('Nodes accept these values. If the network has started, do not edit its genesis file.');
  return warnings;
}

/** One line for each address. The default owner is the usual way to say that nobody governs. */
function findKeylessOwners(params: Params): string[] {
  const owners = new Set(ownerParamsIn(params).map((name) => params.get(name)!));
  return [...owners]
    .filter((owner) => owner !== DEFAULT_OWNER && checkOwner(owner) !== null)
    .map((owner) => `the owner ${owner} has no key, so it can never change its parameters`);
}
