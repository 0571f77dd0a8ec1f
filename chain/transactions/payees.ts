import { CodedError } from '#runtime/errors.ts';
import { equalBytes } from '../encoding/hex.ts';
import { REFERENDUM_ADDRESS } from '../state/referenda/referendum.ts';
import { carriedBy, payeesOf } from './message-codecs.ts';
import type { Message } from './messages.ts';

/** The ledger accepts this recipient, but no key and no referendum can spend from it. @throws TX_RECIPIENT_REFERENDUM */
export function checkPayee(address: Uint8Array): void {
  if (!equalBytes(address, REFERENDUM_ADDRESS)) return;
  throw new CodedError(
    'TX_RECIPIENT_REFERENDUM',
    'The recipient is the referendum address. Funds sent there could not be recovered. Name another address.',
  );
}

/** Also checks inner messages. A member can still revoke such a proposal, and a passed referendum can still run. */
export function checkAllPayees(message: Message): void {
  if (message.type === 'utility.MessageGroupRevoke' || message.type === 'utility.MessageReferendumExecute') return;
  for (const address of payeesOf(message)) checkPayee(address);
  for (const inner of carriedBy(message)) checkAllPayees(inner);
}
