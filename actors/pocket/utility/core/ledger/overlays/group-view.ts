import type { GroupRequest, GroupView } from '#actors/pocket/persistence/protocol.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { type Group, isMember } from '#chain/state/groups/group.ts';
import { groupOf } from '#chain/transactions/message-kinds.ts';
import type { MemberMessage } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { RecordOverlay } from './record-overlay.ts';
import type { UndoLog } from './undo-log.ts';

/** The groups and proposals that a block has read, with its changes. */
export interface GroupOverlay {
  readonly groups: RecordOverlay<'group'>;
  readonly proposals: RecordOverlay<'proposal'>;
}

/** A request for groups and proposals, and those of them that exist. */
export interface GroupsRead {
  readonly request: GroupRequest;
  readonly found: GroupView;
}

const NONE = { groups: [], proposals: [] };

export function groupOverlay(
  { request, found }: GroupsRead = { request: NONE, found: NONE },
  undoLog?: UndoLog,
): GroupOverlay {
  return {
    groups: new RecordOverlay('group', found.groups, new Set(request.groups.map(toHex)), undoLog),
    proposals: new RecordOverlay('proposal', found.proposals, new Set(request.proposals.map(toHex)), undoLog),
  };
}

/**
 * A block with a non-member's message is invalid. If the message only failed, anyone could pay to pass for a governing
 * group in the mempool, and to fill a group's history.
 * @throws CodedError GROUP_UNKNOWN, NOT_MEMBER
 */
export function requireMember({ groups }: GroupOverlay, message: MemberMessage): Group {
  const address = toHex(groupOf(message));
  const group = groups.get(address);
  if (group === undefined) throw new CodedError('GROUP_UNKNOWN', `There is no group ${address}.`, { group: address });
  if (isMember(group.policy, message.signer)) return group;
  throw new CodedError('NOT_MEMBER', `${toHex(message.signer)} is not a member of the group ${address}.`, {
    group: address,
  });
}
