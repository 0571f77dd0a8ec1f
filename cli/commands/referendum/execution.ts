import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Referendum } from '#sdk/client/queries/types.ts';
import { readReferenda } from '#sdk/client/review/read-state.ts';
import { findRivals } from '#sdk/client/review/referenda.ts';
import { tryDryRun } from '#sdk/client/transactions/forecast.ts';
import { prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { noteWithDates } from '../../client/text/dates.ts';

/** Tries a referendum's messages on today's state. Null if the node cannot tell. @param message submits or executes it */
export async function tryExecution(client: NodeClient, message: Message): Promise<DryRunResult | null> {
  return tryDryRun(client, await prepareTransaction(client, message, { maxFee: null }));
}

/** Tells voters and submitters of the other referenda that set the same thing. */
export async function warnOfRivals(
  client: NodeClient,
  messages: readonly Message[],
  others: readonly Referendum[],
): Promise<void> {
  for (const {
    rival: { id, status, lastHeight },
    subject: shared,
  } of findRivals(messages, others)) {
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
  return (await readReferenda(client)).filter((one) => (one.status === 'executed' ? one.id > id : one.id !== id));
}

/** The IDs of the older referenda that have passed, and whose execution would undo this one. Oldest first. */
export async function readOlderRivals(client: NodeClient, { id, messages }: Referendum): Promise<number[]> {
  return findRivals(messages, await client.referenda({ status: 'open' }))
    .filter(({ rival }) => rival.id < id && rival.status === 'passed')
    .map(({ rival }) => Number(rival.id))
    .sort((a, b) => a - b);
}
