import * as z from 'zod';
import { addressField } from '../parse-request.ts';
import { queryHeight } from '../requests.ts';
import { EVENTS, type EventName } from './events.ts';
import type { TransactionFilter } from './subscription.ts';

const events = z
  .string()
  .transform((text) => text.split(',') as EventName[])
  .refine((names) => names.every((name) => EVENTS.includes(name)), {
    error: `must be a comma-separated list of ${EVENTS.join(', ')}`,
  })
  .meta({ type: 'string', description: `Comma-separated list of ${EVENTS.join(', ')}.`, default: 'block' });

/** What a client subscribes to. */
export const subscribeQuery = z
  .strictObject({
    events: events.optional(),
    from: queryHeight('First height to send events for. Defaults to the next height.').optional(),
    sender: addressField('Only transactions from this signer.').optional(),
    recipient: addressField('Only transactions to this address.').optional(),
    type: z
      .string()
      .regex(/^(?:[a-z]+\.)?[A-Za-z]{1,64}$/, 'must be the name of a message, such as MessageSend')
      .optional()
      .describe('Only transactions of this message type.'),
  })
  .refine((query) => query.events === undefined || query.events.includes('transaction') || !isFiltered(query), {
    error: 'must include transaction when sender, recipient or type is given',
    path: ['events'],
  })
  .transform((query) => ({ ...query, events: query.events ?? [isFiltered(query) ? 'transaction' : 'block'] }));

function isFiltered({ sender, recipient, type }: TransactionFilter): boolean {
  return sender !== undefined || recipient !== undefined || type !== undefined;
}
