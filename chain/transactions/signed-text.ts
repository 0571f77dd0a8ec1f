import { bech32, hex } from '@scure/base';
import { CodedError } from '#runtime/errors.ts';
import { ADDRESS_PREFIX } from '../encoding/address-text.ts';
import { TOKEN_NAME } from '../encoding/token-name.ts';
import { NATIVE_DENOM, VOUCHER_DENOM } from '../ibc/paths.ts';
import { signerOf } from './message-codecs.ts';
import type { Message } from './messages.ts';
import { replayKey, type UnsignedTransaction } from './transaction.ts';

/**
 * The text that a wallet shows and signs. Rules T1 to T7 are those of docs/protocol/signed-text.md. Every byte decides
 * which blocks are valid, so this file shares no formatting with the commands or the page.
 *
 * Invariant: a string enters the text only through `quote` or `requireWord`, so no value has a colon or a line feed.
 */

const HEADING = 'Potoroo transaction. This is not a login.';
/** It fits a Solana off-chain envelope, and is too short to be read as a Solana transaction. */
const MAX_TEXT_BYTES = 1_182;
const DECIMALS = 6;
/** Every channel of this chain. A message also allows `<`, `[` and `#`, which a wallet might take for markup. */
const CHANNEL = /^channel-[0-9]{1,20}$/;
const VOTE_OPTION = /^(?:yes|no|abstain)$/;
const LITERAL = /[0-9A-Za-z .,/-]/;
const SPACE = 0x20;

/** How a network writes addresses and amounts. Both are fixed in its genesis file. */
export interface Notation {
  /** `address_prefix`, such as `poto`. */
  readonly addressPrefix: string;
  /** `token`, such as `POKT`. */
  readonly token: string;
}

/** What the sender of a transaction with `signsText` signs. @throws TX_TEXT_INVALID, TX_* */
export function transactionText(transaction: UnsignedTransaction, notation: Notation): string {
  return renderText(transaction, replayKey(transaction), notation);
}

/** Like `transactionText`, for a decoded transaction. @param id its replay key @throws TX_TEXT_INVALID */
export function renderText(transaction: UnsignedTransaction, id: Uint8Array, notation: Notation): string {
  const { message, networkId, validUntilHeight, maxFee, memo, signsText } = transaction;
  if (!signsText) throw invalid('it does not set signsText');
  // T2.
  if (networkId === '' || maxFee === undefined) throw invalid('it needs a network ID and a maximum fee');
  const text = [
    HEADING,
    ...messageLines(message, notation),
    `Account: ${writeAddress(signerOf(message)!, notation)}`,
    `Network: ${quote(networkId)}`,
    `Maximum fee: ${writeTokens(maxFee, notation)}`,
    `Last block: ${validUntilHeight}`,
    ...(memo ? [`Memo: ${quote(memo)}`] : []),
    `ID: ${hex.encode(id)}`,
  ].join('\n');
  requireShort(text);
  return text;
}

/** T3. */
function messageLines(message: Message, notation: Notation): string[] {
  const address = (bytes: Uint8Array): string => writeAddress(bytes, notation);
  const amount = (value: bigint | 'all', denom: string = NATIVE_DENOM): string => {
    if (value === 'all') return 'all';
    if (denom === NATIVE_DENOM) return writeTokens(value, notation);
    return `${value} ${requireWord(denom, VOUCHER_DENOM, 'the denom is not that of a voucher')}`;
  };
  switch (message.type) {
    case 'utility.MessageSend':
      return [`Pay: ${amount(message.amount)}`, `To: ${address(message.to)}`];
    case 'utility.MessageVoucherSend':
      return [`Pay: ${amount(message.amount, message.denom)}`, `To: ${address(message.to)}`];
    case 'utility.MessageTransfer':
      return [
        `Send to another chain: ${amount(message.amount, message.denom)}`,
        `Channel: ${requireWord(message.channel, CHANNEL, 'the channel must be like channel-0')}`,
        `Timeout in ns: ${message.timeoutNs}`,
        `Receiver: ${quote(message.receiver)}`,
        ...(message.memo ? [`Packet memo: ${quote(message.memo)}`] : []),
      ];
    case 'utility.MessageStakeDelegate':
      return [`Delegate: ${amount(message.amount)}`, `Validator: ${address(message.validator)}`];
    case 'utility.MessageStakeUndelegate':
      return [`Undelegate: ${amount(message.amount)}`, `Validator: ${address(message.validator)}`];
    case 'utility.MessageStakeRedelegate':
      return [
        `Redelegate: ${amount(message.amount)}`,
        `From: ${address(message.validator)}`,
        `To: ${address(message.destination)}`,
      ];
    case 'utility.MessageStakeWithdraw':
      return [`Withdraw for: ${address(message.delegator)}`, `Validator: ${address(message.validator)}`];
    case 'utility.MessageReferendumVote':
      return [
        `Vote: ${requireWord(message.option, VOTE_OPTION, 'the option is unknown')} on referendum ${message.id}`,
        ...(message.validator ? [`As validator: ${address(message.validator)}`] : []),
      ];
    default:
      throw invalid(`${message.type} has no text. Only a single transfer, delegator's message or vote has one`);
  }
}

/** A client may have its notation from a node that it does not trust. */
function writeAddress(address: Uint8Array, { addressPrefix }: Notation): string {
  return bech32.encodeFromBytes(requireWord(addressPrefix, ADDRESS_PREFIX, 'the address prefix is invalid'), address);
}

/** T6. `1.125` could be read as a thousand and more, so three decimals get a fourth. */
function writeTokens(amount: bigint, { token }: Notation): string {
  const digits = String(amount).padStart(DECIMALS + 1, '0');
  const significant = digits.slice(-DECIMALS).replace(/0+$/, '');
  const fraction = significant.length === 3 ? `${significant}0` : significant;
  const name = requireWord(token, TOKEN_NAME, "the token's name is invalid");
  return `${digits.slice(0, -DECIMALS)}${fraction && '.'}${fraction} ${name}`;
}

/** T7. Wallets wrap and join lines, so free text keeps no colon, no quotation mark and no run of spaces. */
function quote(text: string): string {
  // A packet's memo can have 8 KiB, and a refusal costs its sender nothing.
  requireShort(text);
  const bytes = new TextEncoder().encode(text);
  const written = Array.from(bytes, (byte, at) => {
    const character = String.fromCharCode(byte);
    const isLiteral = LITERAL.test(character) && !(byte === SPACE && bytes[at - 1] === SPACE);
    return isLiteral ? character : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`;
  });
  return `"${written.join('')}"`;
}

function requireWord(word: string, form: RegExp, reason: string): string {
  if (typeof word === 'string' && form.test(word)) return word;
  throw invalid(reason);
}

/** T4. */
function requireShort({ length }: string): void {
  if (length > MAX_TEXT_BYTES) throw invalid(`its text is longer than ${MAX_TEXT_BYTES} bytes. Shorten the memo`);
}

function invalid(reason: string): CodedError {
  return new CodedError('TX_TEXT_INVALID', `The transaction cannot be signed as text: ${reason}.`);
}
