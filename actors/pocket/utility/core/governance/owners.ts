import { toHex } from '../../../chain/encoding/hex.ts';
import type { Params } from '../../../chain/governance/protocol-state.ts';
import { DEFAULT_OWNER, isOwnerParam } from '../../../chain/state/params.ts';
import { governanceOf, isMemberMessage } from '../../../chain/transactions/message-kinds.ts';
import type { Message } from '../../../chain/transactions/messages.ts';

/** The hex addresses that can govern. */
export function ownersIn(params: Params): ReadonlySet<string> {
  const owners = new Set([...params].flatMap(([name, value]) => (isOwnerParam(name) ? value : [])));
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
