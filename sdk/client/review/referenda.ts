/** Anyone chooses the order in which referenda are executed, so a later one does not override an earlier one. */

import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Referendum } from '../queries/types.ts';
import type { Hazard, ReviewState } from './types.ts';

export function findReferendumConflicts(messages: readonly Message[], { chain }: ReviewState): Hazard[] {
  return messages.flatMap((message) => {
    if (message.type !== 'utility.MessageReferendumExecute') return [];
    return findRivals(message.messages, chain?.referenda ?? []).flatMap(
      ({ rival: { id, status }, subject }): Hazard[] => {
        const named = { code: 'REFERENDUM_CONFLICT', subject: `referendum-${message.id}:${status}-${id}` } as const;
        if (id > message.id && status === 'executed') {
          const problem = `this would replace ${subject}, which the newer referendum ${id} has set`;
          return [{ ...named, problem, remedy: `Let referendum ${message.id} expire` }];
        }
        if (id >= message.id || status !== 'passed') return [];
        const problem = `the older referendum ${id} has passed and also sets ${subject}, so anyone could undo this one`;
        return [{ ...named, problem, remedy: 'Execute that one first, as `referendum execute --older-first` does' }];
      },
    );
  });
}

/** Those of the referenda that set something which these messages set too. */
export function findRivals(
  messages: readonly Message[],
  referenda: readonly Referendum[],
): { rival: Referendum; subject: string }[] {
  const subjects = new Set(messages.flatMap(subjectsOf));
  return referenda.flatMap((rival) => {
    const subject = rival.messages.flatMap(subjectsOf).find((one) => subjects.has(one));
    return subject === undefined ? [] : { rival, subject };
  });
}

function subjectsOf(message: Message): string[] {
  if (!isGovernanceMessage(message)) return [];
  switch (message.type) {
    case 'utility.MessageChangeParameter':
      return [message.name];
    case 'utility.MessageOwners':
      return ['acl_owner'];
    case 'utility.MessageFeature':
      return [`the feature ${message.name}`];
    case 'utility.MessageUpgrade':
      return ['the upgrade'];
    case 'utility.MessageRateLimit':
      return [`the rate limit of ${message.denom} on ${message.channel}`];
    case 'utility.MessageDaoTreasury':
      return [];
  }
}
