import { fromHex } from '../encoding/hex.ts';
import type { Account } from '../state/account.ts';
import { isAnyPoolAddress } from '../state/pools.ts';
import { type GenesisDelegation, type GenesisLists, NO_LISTS } from './genesis.ts';

const ADDRESS = '"([0-9a-f]{40})"';
/** Every number of up to 38 digits is below MAX_AMOUNT. */
const POSITIVE = '[1-9][0-9]{0,37}';
const ACCOUNT = new RegExp(String.raw`\["accounts",\{"address":${ADDRESS},"amount":"(0|${POSITIVE})"\}\]\r?\n`, 'y');
const DELEGATION = new RegExp(
  String.raw`\["delegations",\{"delegator":${ADDRESS},"validator":${ADDRESS},"shares":"(${POSITIVE})"\}\]\r?\n`,
  'y',
);

/**
 * Reads accounts and delegations that are spelled as an export writes them, several times as fast as the schema. They
 * are nearly all lines of a large state file. It accepts only what the schema accepts, and gives the same values.
 * @returns null if any line is of another kind, spelled differently, or invalid
 */
export function readPlainStateLines(text: string): GenesisLists | null {
  const accounts: Account[] = [];
  const delegations: GenesisDelegation[] = [];
  for (let at = 0; at < text.length;) {
    const account = matchAt(ACCOUNT, text, at);
    const line = account ?? matchAt(DELEGATION, text, at);
    if (line === null) return null;
    if (account !== null) accounts.push({ address: fromHex(line[1]!), amount: BigInt(line[2]!) });
    else if (isAnyPoolAddress(line[1]!)) return null;
    else delegations.push({ delegator: fromHex(line[1]!), validator: fromHex(line[2]!), shares: BigInt(line[3]!) });
    at += line[0].length;
  }
  return { ...NO_LISTS, accounts, delegations };
}

function matchAt(sticky: RegExp, text: string, at: number): RegExpExecArray | null {
  sticky.lastIndex = at;
  return sticky.exec(text);
}
