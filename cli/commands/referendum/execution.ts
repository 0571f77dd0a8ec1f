import type { DryRunResult } from '../../../actors/pocket/api/routes/transactions/dry-run.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import type { Referendum } from '../../../sdk/client/queries/types.ts';
import { prepareTransaction } from '../../../sdk/client/transactions/prepare.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { tryDryRun } from '../../client/forecast.ts';
import { noteWithDates } from '../../client/text/dates.ts';

/** Tries a referendum's messages on today's state. Null if the node cannot tell. @param message submits or executes it */
export async function tryExecution(client: NodeClient, message: Message): Promise<DryRunResult | null> {
  return tryDryRun(client, await prepareTransaction(client, message, { maxFee: null }));
}

/** Anyone chooses the order of execution, so a later referendum does not override an earlier one. */
export async function warnOfRivals(
  client: NodeClient,
  messages: readonly Message[],
  others: readonly Referendum[],
): Promise<void> {
  const subjects = new Set(messages.flatMap(subjectsOf));
  for (const { id, messages: theirs, status, lastHeight } of others) {
    const shared = theirs.flatMap(subjectsOf).find((subject) => subjects.has(subject));
    if (shared === undefined) continue;
    await noteWithDates(
      client,
      status === 'executed'
        ? `warning: this would replace ${shared}, which the newer referendum ${id} has set`
        : `warning: referendum ${id} also sets ${shared}. If both pass, the one that is executed last stays in force. Anyone can execute referendum ${id} up to height ${lastHeight}`,
    );
  }
}

/** The other referenda that are open, and the newer ones that were executed. */
export async function readRivals(client: NodeClient, id: bigint): Promise<Referendum[]> {
  const [open, executed] = await Promise.all([
    client.referenda({ status: 'open' }),
    client.referenda({ status: 'executed', allowPruned: true }),
  ]);
  return [...open.filter((one) => one.id !== id), ...executed.filter((one) => one.id > id)];
}

/** The IDs of the older referenda that have passed, and whose execution would undo this one. Oldest first. */
export async function readOlderRivals(client: NodeClient, { id, messages }: Referendum): Promise<number[]> {
  const subjects = new Set(messages.flatMap(subjectsOf));
  return (await client.referenda({ status: 'open' }))
    .filter((one) => one.id < id && one.status === 'passed')
    .filter((one) => one.messages.flatMap(subjectsOf).some((subject) => subjects.has(subject)))
    .map((one) => Number(one.id))
    .sort((a, b) => a - b);
}

function subjectsOf(message: Message): string[] {
  if (message.type === 'utility.MessageChangeParameter') return [message.name];
  if (message.type === 'utility.MessageFeature') return [`the feature ${message.name}`];
  if (message.type === 'utility.MessageUpgrade') return ['the upgrade'];
  return message.type === 'utility.MessageOwners' ? ['acl_owner'] : [];
}
