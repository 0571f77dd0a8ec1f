import { tokenName } from '#api/text/amounts.ts';
import { NATIVE_DENOM, nativePath, normalizeDenom, VOUCHER_DENOM } from '#chain/ibc/packet.ts';
import type { Command } from '../command.ts';
import { usageError } from '../terminal/terminal.ts';
import { TokenDependentOption } from './network/token.ts';

/** Adds --denom, which accepts a token's name in any letter case. */
export function withDenom(command: Command): Command {
  const description = 'the token: uPOKT (default), or a voucher ibc/… from `potoroo query balances`';
  return command.addOption(new TokenDependentOption('--denom <name>', description, parseDenom));
}

/** The identifier `upokt` is valid on every network, because scripts copy it from JSON. @throws USAGE */
export function parseDenom(text: string): string {
  const own = formatDenom(NATIVE_DENOM);
  const denom = text.toLowerCase() === own ? NATIVE_DENOM : normalizeDenom(text);
  if (denom === NATIVE_DENOM || VOUCHER_DENOM.test(denom)) return denom;
  throw usageError(`--denom '${text.slice(0, 80)}' is invalid. Expected ${own}, or ibc/ and 64 hex digits.`);
}

/** A denomination for people: the network's own token as other chains list it, such as `uacme`. */
export function formatDenom(denom: string): string {
  return denom === NATIVE_DENOM ? nativePath(tokenName()) : denom;
}
