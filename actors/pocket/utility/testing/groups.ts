import { compareBytes, toHex } from '#chain/encoding/hex.ts';
import { type GroupPolicy, groupAddress } from '#chain/state/groups/group.ts';
import { policyJson } from '#chain/state/groups/group-json.ts';
import type { Message, ProposedMessage } from '#chain/transactions/messages.ts';
import { changeOf, sendOf, type TestKey } from './fixtures.ts';

export function policyOf(
  members: readonly TestKey[],
  threshold: number,
  delayBlocks = 0n,
  votingBlocks = 10n,
): GroupPolicy {
  return { members: members.map(({ address }) => address).sort(compareBytes), threshold, delayBlocks, votingBlocks };
}

/** Builds the messages of one group. */
export class TestGroup {
  readonly address: Uint8Array;
  readonly hex: string;
  /** The message that creates it. */
  readonly creation: Message;
  /** Its entry in a genesis file. */
  readonly entry: object;

  constructor(creator: TestKey, policy: GroupPolicy, salt = 0) {
    this.address = groupAddress(creator.address, policy, salt);
    this.hex = toHex(this.address);
    this.creation = { type: 'utility.MessageGroupCreate', signer: creator.address, policy, salt };
    this.entry = { address: this.hex, ...policyJson(policy) };
  }

  send(to: Uint8Array, amount: bigint): ProposedMessage {
    return sendOf(this, to, amount);
  }

  change(name: string, value: string): ProposedMessage {
    return changeOf(name, value, this);
  }

  update(policy: GroupPolicy): ProposedMessage {
    return { type: 'utility.MessageGroupUpdate', policy, signer: this.address };
  }
}

export function propose({ address: signer }: TestKey, message: Message): Message {
  return { type: 'utility.MessageGroupPropose', signer, message: message as ProposedMessage };
}

const onProposal =
  (verb: 'Approve' | 'Revoke' | 'Execute') =>
  ({ address: signer }: TestKey, proposal: bigint, message: Message): Message => ({
    type: `utility.MessageGroup${verb}`,
    signer,
    proposal,
    message: message as ProposedMessage,
  });
export const approve = onProposal('Approve');
export const revoke = onProposal('Revoke');
export const execute = onProposal('Execute');
