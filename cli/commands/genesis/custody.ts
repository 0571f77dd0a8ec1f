import type { KnownAddresses } from '../../../actors/pocket/api/text/recipient.ts';
import { max } from '../../../actors/pocket/chain/encoding/bigint.ts';
import { fromHex, toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import type { Genesis } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { isGroupAddress } from '../../../actors/pocket/chain/state/groups/group.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerParamsIn } from '../../../actors/pocket/chain/state/params.ts';

/** Which keys control a new network, and whether they are safe and able to act. */

/** A transaction also pays for its bytes and for the state that it adds, so one base fee is not enough. */
export const FEES_NEEDED = 10n;
const OUTPUT_FEES = ['send', 'unstake_validator', 'unpause_validator', 'edit_stake_validator'];
const OWNER_FEES = ['change_parameter', 'group_propose', 'group_approve'];
const MAX_NAMED = 5;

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

export function knownAddresses(genesis: Genesis): KnownAddresses {
  const groups = new Set(genesis.groups.map(({ address }) => toHex(address)));
  const validators = new Set(genesis.validators.map(({ address }) => toHex(address)));
  return { hasGroup: (address) => groups.has(address), isValidator: (address) => validators.has(address) };
}

interface Wording {
  nameOf(address: string): string;
  /** How to choose an output address, and how to fund an account, in the form of the command that was used. */
  readonly outputFix: string;
  readonly fundsFix: string;
}

/** @param balances uPOKT by hex address */
export function custodyWarnings(genesis: Genesis, balances: ReadonlyMap<string, bigint>, wording: Wording): string[] {
  const { validators, params } = genesis;
  const signers = new Set(validators.map(({ address }) => toHex(address)));
  const outputs = [...new Set(validators.map(({ output }) => toHex(output)))];
  const owners = [...governingKeys(genesis).values()];
  const lacksFees = (messages: readonly string[]) => {
    const fee = messages.map((name) => BigInt(params.get(`message_${name}_fee`) ?? 0)).reduce((a, b) => max(a, b));
    return (address: string): boolean => (balances.get(address) ?? 0n) < FEES_NEEDED * fee;
  };
  const warn = (addresses: readonly string[], problem: string, fix: string): string[] => {
    const more = addresses.length > MAX_NAMED ? ` and ${addresses.length - MAX_NAMED} more` : '';
    const names = addresses.slice(0, MAX_NAMED).map(wording.nameOf).join(', ');
    return addresses.length === 0 ? [] : [`warning: ${problem}: ${names}${more}. ${fix}.`];
  };
  const isSigner = (address: string): boolean => signers.has(address);
  return [
    ...warn(
      outputs.filter(isSigner),
      'a signing key is the output address, so the stake is lost or stolen with a file on the server',
      wording.outputFix,
    ),
    ...warn(owners.filter(isSigner), 'a signing key governs the network', 'Name a key that is on no server'),
    ...warn(
      outputs.filter(lacksFees(OUTPUT_FEES)),
      'an output address has too little for the fees to pause, vote or unstake',
      wording.fundsFix,
    ),
    ...warn(
      owners.filter(lacksFees(OWNER_FEES)),
      'an owner or a member of its group has too little for the fees of governance',
      wording.fundsFix,
    ),
  ];
}
