import { CodedError } from '../../../../runtime/errors.ts';
import { HEX_ADDRESS } from '../encoding/address-text.ts';
import { equalBytes, fromHex } from '../encoding/hex.ts';
import { hasRule } from '../governance/versions.ts';
import { isGroupAddress } from '../state/groups/group.ts';
import { isOwnerParam } from '../state/params.ts';
import { REFERENDUM_ADDRESS } from '../state/referenda/referendum.ts';
import type { Message } from './messages.ts';

/** The group address that a message makes an owner, if any. Unlike a key, a group can be shown not to exist. */
export function newOwnerGroupOf(message: Message): Uint8Array | null {
  const owner = newOwnerOf(message);
  return owner !== null && isGroupAddress(owner) ? owner : null;
}

/** True for the one owner that has the prefix of a group and needs none: the referendum address, from version 5. */
export function isReferendumOwner(owner: Uint8Array, version: number): boolean {
  return hasRule(version, 'referenda') && equalBytes(owner, REFERENDUM_ADDRESS);
}

export function missingOwnerError(group: string): CodedError {
  const text = `There is no group ${group}, so it could never govern. Create it first, or find its address with \`potoroo group list\`.`;
  return new CodedError('PARAM_VALUE_INVALID', text, { group });
}

function newOwnerOf(message: Message): Uint8Array | null {
  if (message.type === 'utility.MessageOwners') return message.owner;
  const setsOwner = message.type === 'utility.MessageChangeParameter' && isOwnerParam(message.name);
  return setsOwner && HEX_ADDRESS.test(message.value) ? fromHex(message.value) : null;
}
