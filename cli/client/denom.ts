import { InvalidArgumentError } from 'commander';
import { NATIVE_DENOM, normalizeDenom, VOUCHER_DENOM } from '../../actors/pocket/chain/ibc/packet.ts';
import type { Command } from '../command.ts';

/** Adds --denom, which accepts a token's name in any letter case. */
export function withDenom(command: Command): Command {
  const description = 'the token: upokt (default), or a voucher ibc/… from `potoroo query balances`';
  return command.option('--denom <name>', description, parseDenom);
}

export function parseDenom(text: string): string {
  const denom = normalizeDenom(text);
  if (denom === NATIVE_DENOM || VOUCHER_DENOM.test(denom)) return denom;
  throw new InvalidArgumentError('Expected upokt, or ibc/ and 64 hex digits.');
}
