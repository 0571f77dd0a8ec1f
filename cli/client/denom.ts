import { type Command, InvalidArgumentError } from 'commander';
import { NATIVE_DENOM, VOUCHER_DENOM } from '../../actors/pocket/chain/ibc/packet.ts';

/** Adds --denom, which accepts a token's name in any letter case. */
export function withDenom(command: Command): Command {
  const description = 'the token: upokt (default), or a voucher ibc/… from `potoroo query balances`';
  return command.option('--denom <name>', description, parseDenom);
}

function parseDenom(text: string): string {
  if (text.toLowerCase() === NATIVE_DENOM) return NATIVE_DENOM;
  const voucher = text.toUpperCase().replace(/^IBC\//, 'ibc/');
  if (VOUCHER_DENOM.test(voucher)) return voucher;
  throw new InvalidArgumentError('Expected upokt, or ibc/ and 64 hex digits.');
}
