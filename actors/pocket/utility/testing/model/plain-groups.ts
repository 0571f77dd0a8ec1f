import { toHex } from '#chain/encoding/hex.ts';
import { type GroupPolicy, groupAddress } from '#chain/state/groups/group.ts';
import { encodeMessage } from '#chain/transactions/message-codecs.ts';
import { groupOf, isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type {
  MemberMessage,
  MessageGroupCreate,
  MessageGroupUpdate,
  ProposedMessage,
} from '#chain/transactions/messages.ts';
import type { PlainState } from './plain-state.ts';

interface PlainProposal {
  readonly id: bigint;
  readonly proposer: string;
  readonly message: ProposedMessage;
  readonly lastHeight: bigint;
  readonly approvals: readonly string[];
  /** The height since which it has held the threshold. */
  readonly heldSince: bigint | null;
}

interface PlainGroup {
  policy: GroupPolicy;
  made: bigint;
  proposals: PlainProposal[];
}

/** Applies a message for a group. Returns false if it fails. */
type Run = (message: Exclude<ProposedMessage, MessageGroupUpdate>, group: string) => boolean;

/** Group accounts in the plain model. */
export class PlainGroups {
  /** By hex address. */
  readonly all = new Map<string, PlainGroup>();
  readonly #state: PlainState;

  constructor(state: PlainState) {
    this.#state = state;
  }

  add(address: Uint8Array, policy: GroupPolicy): boolean {
    if (this.all.has(toHex(address))) return false;
    this.all.set(toHex(address), { policy, made: 0n, proposals: [] });
    return true;
  }

  create({ signer, policy, salt }: MessageGroupCreate): boolean {
    return this.add(groupAddress(signer, policy, salt), policy);
  }

  isMember(message: MemberMessage): boolean {
    return (
      this.all
        .get(toHex(groupOf(message)))
        ?.policy.members.map(toHex)
        .includes(toHex(message.signer)) ?? false
    );
  }

  /** Returns false, and changes nothing, if the message fails. */
  apply(message: MemberMessage, run: Run): boolean {
    const { height } = this.#state;
    const address = toHex(groupOf(message));
    const group = this.all.get(address)!;
    const { threshold, delayBlocks } = group.policy;
    const open = group.proposals.filter(({ lastHeight }) => lastHeight >= height);
    const before = this.#find(message, group, open);
    const approvals = before && approvalsAfter(message, before.approvals);
    if (!before || !approvals) return false;
    const heldSince = approvals.length >= threshold ? (before.heldSince ?? height) : null;
    const isDue = heldSince !== null && height >= heldSince + delayBlocks;
    const isExecution = message.type === 'utility.MessageGroupExecute';
    if (isExecution && !isDue) return false;
    let kept = open.filter((one) => one !== before);
    const proposed = message.message;
    if (!isExecution && !(isDue && delayBlocks === 0n)) {
      if (approvals.includes(before.proposer)) kept.push({ ...before, approvals, heldSince });
    } else if (proposed.type === 'utility.MessageGroupUpdate') {
      group.policy = proposed.policy;
      kept = [];
    } else if (!run(proposed, address)) return false;
    group.proposals = kept;
    if (before.id > group.made) group.made = before.id;
    return true;
  }

  #find(
    message: MemberMessage,
    { policy, made }: PlainGroup,
    open: readonly PlainProposal[],
  ): PlainProposal | undefined {
    const textOf = (one: ProposedMessage): string => one.type + toHex(encodeMessage(one));
    if ('proposal' in message) {
      return open.find((one) => one.id === message.proposal && textOf(one.message) === textOf(message.message));
    }
    const proposer = toHex(message.signer);
    if (open.filter((one) => one.proposer === proposer).length >= 4 || !this.#mayPropose(message.message))
      return undefined;
    const lastHeight = this.#state.height + policy.votingBlocks + policy.delayBlocks;
    return { id: made + 1n, proposer, message: message.message, lastHeight, approvals: [], heldSince: null };
  }

  #mayPropose(message: ProposedMessage): boolean {
    return !isGovernanceMessage(message) || this.#state.isOwner(message);
  }
}

/** Null if the member repeats an approval, or revokes none. */
function approvalsAfter({ type, signer }: MemberMessage, before: readonly string[]): readonly string[] | null {
  const member = toHex(signer);
  if (type === 'utility.MessageGroupExecute') return before;
  if (type === 'utility.MessageGroupRevoke')
    return before.includes(member) ? before.filter((one) => one !== member) : null;
  return before.includes(member) ? null : [...before, member].sort();
}
