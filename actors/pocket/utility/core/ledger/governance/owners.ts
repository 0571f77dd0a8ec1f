import { toHex } from '#chain/encoding/hex.ts';
import type { Params } from '#chain/governance/protocol-state.ts';
import { DEFAULT_OWNER, ownerParamsIn } from '#chain/state/params.ts';
import { governanceOf, isGovernanceMessage, isMemberMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { isReferendumOwner, missingOwnerError } from '#chain/transactions/new-owner.ts';
import { newOwnerGroupOf } from '#chain/transactions/rows/governance.ts';
import type { GroupOverlay } from '../overlays/group-view.ts';

/** Groups are never removed, so an owner that passes stays one. @throws PARAM_VALUE_INVALID */
export function requireExistingOwner({ groups }: GroupOverlay, message: Message, version: number): void {
  const group = isGovernanceMessage(message) ? newOwnerGroupOf(message) : null;
  if (group === null || isReferendumOwner(group, version)) return;
  if (groups.get(toHex(group)) === undefined) throw missingOwnerError(toHex(group));
}

/** The hex addresses that can govern. */
export function ownersIn(params: Params): ReadonlySet<string> {
  const owners = new Set(ownerParamsIn(params).map((name) => params.get(name)!));
  owners.delete(DEFAULT_OWNER);
  return owners;
}

/**
 * True for an owner's governance message. If the owner is a group, also for its members' messages about one, or about a
 * change of the group. Nobody else can get such a message into a block or a mempool, so it may have privileges.
 */
export function isGovernanceByOwner(message: Message, owners: ReadonlySet<string>): boolean {
  const inner = isMemberMessage(message) ? message.message : null;
  const governing = inner?.type === 'utility.MessageGroupUpdate' ? inner : governanceOf(message);
  return governing !== null && owners.has(toHex(governing.signer));
}
