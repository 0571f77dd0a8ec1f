import { max } from '#chain/encoding/bigint.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { isGroupAddress } from '#chain/state/groups/group.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerParamsIn } from '#chain/state/params.ts';
import { listPlaces } from '../../terminal/warnings.ts';

/** Which keys control a new network, and whether they are able to act. */

/** A transaction also pays for its bytes and for the state that it adds, so one base fee is not enough. */
export const FEES_NEEDED = 10n;
const OUTPUT_FEES = ['send', 'unstake_validator', 'unpause_validator', 'edit_stake_validator'];
const OWNER_FEES = ['change_parameter', 'group_propose', 'group_approve'];

/** The hex addresses of the keys that govern or are in a group, by role: `owner`, `member-1`, or the parameter that names them. */
export function governingKeys({ params, groups }: Genesis): Map<string, string> {
  const roles: [string, string | undefined][] = [
    ['owner', params.get(ACL_OWNER)],
    ...groups
      .flatMap(({ policy }) => policy.members)
      .map((member, index): [string, string] => [`member-${index + 1}`, toHex(member)]),
    ...[...ownerParamsIn(params), 'ibc_recovery_address'].map((name): [string, string | undefined] => [
      name,
      params.get(name),
    ]),
  ];
  const keys = new Map<string, string>();
  for (const [role, address] of roles) {
    const isKey = address && address !== DEFAULT_OWNER && !isGroupAddress(fromHex(address));
    if (isKey && ![...keys.values()].includes(address)) keys.set(role, address);
  }
  return keys;
}

/**
 * Any other account can fund these keys later.
 * @param balances uPOKT by hex address
 * @param fix how to fund an account, in the form of the command that was used
 */
export function feeWarnings(
  genesis: Genesis,
  balances: ReadonlyMap<string, bigint>,
  nameOf: (address: string) => string,
  fix: string,
): string[] {
  const warn = (addresses: Iterable<string>, messages: readonly string[], problem: string): string[] => {
    const fees = messages.map((name) => BigInt(genesis.params.get(`message_${name}_fee`) ?? 0));
    const needed = FEES_NEEDED * fees.reduce((a, b) => max(a, b));
    const lacking = [...addresses].filter((address) => (balances.get(address) ?? 0n) < needed);
    return lacking.length === 0 ? [] : [`warning: ${problem}: ${listPlaces(lacking.map(nameOf))}. ${fix}.`];
  };
  return [
    ...warn(
      new Set(genesis.validators.map(({ output }) => toHex(output))),
      OUTPUT_FEES,
      'an output address has too little for the fees to pause, vote or unstake',
    ),
    ...warn(
      governingKeys(genesis).values(),
      OWNER_FEES,
      'an owner or a member of its group has too little for the fees of governance',
    ),
  ];
}
