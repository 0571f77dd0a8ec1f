import { Option } from 'commander';
import { parseTokens, withTokenName } from '#api/text/amounts.ts';
import { isValidMemo, MAX_MEMO_BYTES } from '#chain/encoding/memo.ts';
import { containsMnemonic } from '#keys/mnemonic.ts';
import { usageError } from '../terminal/terminal.ts';
import { TokenDependentOption } from './network/token.ts';

export interface MemoAndFeeFlags {
  memo?: string | undefined;
  maxFee?: bigint | 'none';
}

export function memoOption(): Option {
  const description = `public text for the recipient, such as a deposit ID; at most ${MAX_MEMO_BYTES} bytes`;
  return new Option('--memo <text>', description).argParser((text) => {
    if (containsMnemonic(text))
      throw usageError('--memo looks like a mnemonic. A memo is public, so anyone could take the funds');
    // Node.js puts U+FFFD in the place of an argument's bytes that are not UTF-8.
    if (isValidMemo(text) && !text.includes('\ufffd')) return text;
    throw usageError(`--memo must be at most ${MAX_MEMO_BYTES} bytes of UTF-8, without control characters`);
  });
}

export function maxFeeOption(): Option {
  const description =
    'the most to pay in fees, state growth included, such as 0.02pokt, or `none` (default: twice the current cost, from protocol version 4 on)';
  return new TokenDependentOption('--max-fee <amount>', description, (text) => {
    if (text === 'none') return text;
    const amount = parseTokens(text);
    if (amount > 0n && amount < 2n ** 64n) return amount;
    throw usageError(withTokenName('--max-fee must be above 0 and below 2^64 uPOKT. For no limit, pass `none`'));
  });
}

/** The options as the client library takes them. */
export function memoAndFeeOf({ memo, maxFee }: MemoAndFeeFlags): { memo?: string; maxFee?: bigint | null } {
  return { memo, maxFee: maxFee === 'none' ? null : maxFee };
}
