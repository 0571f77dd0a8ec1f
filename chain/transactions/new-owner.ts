import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '../encoding/hex.ts';
import { hasRule } from '../governance/versions.ts';
import { REFERENDUM_ADDRESS } from '../state/referenda/referendum.ts';

/** True for the one owner that has the prefix of a group and needs none: the referendum address, from version 5. */
export function isReferendumOwner(owner: Uint8Array, version: number): boolean {
  return hasRule(version, 'referenda') && equalBytes(owner, REFERENDUM_ADDRESS);
}

export function missingOwnerError(group: string): CodedError {
  const text = `There is no group ${group}, so it could never govern. Create it first, or find its address with \`potoroo group list\`.`;
  return new CodedError('PARAM_VALUE_INVALID', text, { group });
}
