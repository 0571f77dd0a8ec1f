import { compareBytes, fromHex, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { DEFAULT_VOTING_BLOCKS, findPolicyProblem, type GroupPolicy, groupAddress } from '#chain/state/groups/group.ts';
import { policyJson } from '#chain/state/groups/group-json.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { usageError } from '../../terminal/terminal.ts';
import { parseWhole } from '../group/arguments.ts';
import { parseOwner } from '../init/network-params.ts';

/** One to two days at the default block intervals: time for the members to notice a proposal and to revoke it. */
export const DEFAULT_OWNER_DELAY = '172800';

/** The owner of a new network, and the entries of `groups` in its genesis file. */
export interface GenesisOwner {
  readonly address: string | undefined;
  readonly groups: { readonly address: string }[];
}

/** Reads an address or the word `referendum`. @throws USAGE, ADDRESS_INVALID */
export function parseOwnerAddress(text: string, version: number, prefix: string): string {
  if (text !== 'referendum') return parseOwner(text, prefix);
  if (!hasRule(version, 'referenda')) throw usageError('--owner referendum needs protocol version 5 or later');
  return toHex(REFERENDUM_ADDRESS);
}

/** Reads `--owner`: as above, or a group as THRESHOLD/MEMBER,MEMBER,…. @throws USAGE, ADDRESS_INVALID */
export function parseGenesisOwner(
  { owner, ownerDelay }: { owner?: string; ownerDelay?: string },
  version: number,
  prefix: string,
): GenesisOwner {
  const [, threshold, members] = /^([^/]*)\/(.*)$/.exec(owner ?? '') ?? [];
  if (threshold === undefined || members === undefined) {
    if (ownerDelay !== undefined)
      throw usageError('--owner-delay needs a group as --owner, such as 2/ADDRESS1,ADDRESS2,ADDRESS3');
    return { address: owner === undefined ? undefined : parseOwnerAddress(owner, version, prefix), groups: [] };
  }
  if (!hasRule(version, 'groups')) throw usageError('a group as --owner needs protocol version 4 or later');
  const policy = {
    members: members
      .split(',')
      .map((member) => fromHex(parseOwner(member, prefix)))
      .sort(compareBytes),
    threshold: Number(parseWhole('the threshold in --owner', threshold)),
    delayBlocks: parseWhole('--owner-delay', ownerDelay ?? DEFAULT_OWNER_DELAY),
    votingBlocks: DEFAULT_VOTING_BLOCKS,
  };
  const problem = findPolicyProblem(policy);
  if (problem !== null) throw usageError(`--owner is invalid: ${problem}`);
  return groupOwner(policy);
}

export function groupOwner(policy: GroupPolicy): GenesisOwner {
  const address = toHex(groupAddress(new Uint8Array(), policy, 0));
  return { address, groups: [{ address, ...policyJson(policy) }] };
}
