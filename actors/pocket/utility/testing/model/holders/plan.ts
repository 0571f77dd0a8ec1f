import type { DelegationMessage, Message, ReferendumMessage } from '#chain/transactions/messages.ts';
import type { Holders, Plan } from './book.ts';
import { planDelegation, planExit, planProfile, planWithdrawal } from './delegation.ts';
import { planExecution, planSubmission, planVote } from './referenda.ts';

export type HolderMessage = DelegationMessage | ReferendumMessage;

type Planner<M> = (holders: Holders, message: M) => Plan;

const PLANNERS: { readonly [M in HolderMessage as M['type']]: Planner<M> } = {
  'utility.MessageValidatorProfile': planProfile,
  'utility.MessageStakeDelegate': planDelegation,
  'utility.MessageStakeUndelegate': planExit,
  'utility.MessageStakeRedelegate': planExit,
  'utility.MessageStakeWithdraw': planWithdrawal,
  'utility.MessageReferendumSubmit': planSubmission,
  'utility.MessageReferendumVote': planVote,
  'utility.MessageReferendumExecute': planExecution,
};

export function isHolderMessage(message: Message): message is HolderMessage {
  return Object.hasOwn(PLANNERS, message.type);
}

export function planMessage(holders: Holders, message: HolderMessage): Plan {
  return (PLANNERS[message.type] as Planner<HolderMessage>)(holders, message);
}
