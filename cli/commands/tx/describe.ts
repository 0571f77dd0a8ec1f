import { withTokenName } from '#api/text/amounts.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { UnsignedTransaction } from '#chain/transactions/transaction.ts';
import { escapeCodeUnit } from '#runtime/logging/printable.ts';
import { type Json, messageFields, toTransactionFile } from '#sdk/client/transactions/transaction-file.ts';
import { formatDenom } from '../../client/denom.ts';
import { mayAddService } from '../../client/forecast.ts';
import { describeNewValues, paramChangesIn } from '../../client/params/describe-changes.ts';

/** A longer value takes several lines of a terminal. */
const LONG_VALUE = 200;
const UNITS = 'Amounts are in uPOKT (1 POKT = 1,000,000 uPOKT) unless a denom is shown.';

type Fields = Readonly<Record<string, Json>>;

/**
 * Every signed field, decoded from the bytes that are signed. The file's author is not trusted, so long values come
 * first, where they cannot scroll the recipient and the amount off the screen.
 */
export function describeTransaction(transaction: UnsignedTransaction): string[] {
  const { network_id, valid_until_height, nonce, signer, message, memo, max_fee } = toTransactionFile(transaction);
  // An IBC transfer has a `memo` of its own.
  const optional = { ...(memo && { transaction_memo: memo }), ...(max_fee && { max_fee }) };
  return [
    ...formatFields({ network_id, valid_until_height, nonce, ...optional, signer, ...message }),
    `${withTokenName(UNITS)} The signer also pays the network's fee, ${max_fee ? 'up to max_fee' : 'without a limit'}.`,
    ...describeNewValues(paramChangesIn(transaction.message)),
    ...(mayAddService(transaction.message)
      ? ['A new service also costs add_service_fee, which max_fee does not limit.']
      : []),
  ];
}

/** Every field of a message, as `describeTransaction` shows it. */
export function describeMessage(message: Message): string[] {
  return [...formatFields(messageFields(message)), withTokenName(UNITS)];
}

/** Inner messages and a group's policy get a row for each field, such as `message.amount` or `messages.0.to`. */
function flatten(fields: Fields, prefix = ''): [string, Json][] {
  const typeFirst = { ...(fields.type !== undefined && prefix !== '' && { type: fields.type }), ...fields };
  return Object.entries(typeFirst).flatMap(([name, value]): [string, Json][] => {
    const isList = name === 'messages' && fields.type !== 'utility.MessageIbc';
    const isNested = isList || /^(?:message|policy|\d+)$/.test(name);
    return isNested ? flatten(value as Fields, `${prefix}${name}.`) : [[prefix + name, value]];
  });
}

function formatFields(fields: Fields): string[] {
  const rows = flatten(fields)
    .map(([name, value]) => ({ name, text: /\bdenom$/.test(name) ? formatDenom(valueText(value)) : valueText(value) }))
    .sort((a, b) => Number(b.text.length > LONG_VALUE) - Number(a.text.length > LONG_VALUE));
  const width = Math.max(...rows.map(({ name }) => name.length));
  return rows.map(({ name, text }) => `${name.padEnd(width)}  ${text}`);
}

/**
 * Anything but one ASCII word is shown as JSON. Escapes keep padding from imitating a row, and other scripts from
 * imitating an address.
 */
function valueText(value: Json): string {
  if (typeof value === 'string' && /^[!#-~]+$/.test(value)) return value;
  return JSON.stringify(value).replace(/[^ -~]|(?<= ) /g, escapeCodeUnit);
}
