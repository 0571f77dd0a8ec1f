import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Earning, type Earnings, earningsSchema, NO_EARNINGS } from '#actors/pocket/miner/core/earnings.ts';
import { tokenName, withTokenName } from '#api/text/amounts.ts';
import { hasCode } from '#runtime/errors.ts';
import { learnTokenOfHome } from '../client/network/token.ts';
import { type CommonFlags, resolveHome, withNode } from '../client/resolve-node.ts';
import { Command } from '../command.ts';
import { formatColumns } from '../terminal/columns.ts';
import { print, printJson } from '../terminal/terminal.ts';

const HEADINGS = ['session', 'service', 'application', 'servicer', 'relays', 'counting', 'state', 'uPOKT', 'why'];

export function earningsCommand(): Command {
  return withNode(new Command('earnings'))
    .description('Show servicer earnings by session, and the reason for any loss')
    .jsonOption('print one line of JSON')
    .notes(`
A session is served, claimed, proved if required, and then paid or lost. The servicer does not have to be running.
On a busy service only some relays count. "relays" are those, and "counting" is their expected share of all served relays.
`)
    .examples('potoroo servicer earnings', 'potoroo servicer earnings --node 1')
    .action(async (flags: CommonFlags) => {
      const layout = resolveHome(flags);
      const earnings = readEarnings(layout.relays);
      if (flags.json) return printJson(earnings);
      await learnTokenOfHome(layout);
      const { sessions, settled } = earnings;
      print(formatColumns([HEADINGS.map(withTokenName), ...sessions.map(rowOf)], [1, 2, 3, 6, 8]));
      const { relays, claimed, paid, lost } = settled;
      print(
        `settled: ${relays} relays, ${claimed} u${tokenName()} claimed, ${paid} u${tokenName()} paid to the servicers, ${lost} relays lost`,
      );
    });
}

function rowOf(one: Earning) {
  const { session_height, service, application, servicer, relays, probability = 1, state, upokt, reason } = one;
  const counting = `${Number((100 * probability).toPrecision(3))}%`;
  const parties = [application.slice(0, 8), servicer.slice(0, 8)];
  return [session_height, service, ...parties, relays, counting, state, upokt, reason];
}

/** Returns no entries if no relay was ever served. */
export function readEarnings(directory: string): Earnings {
  try {
    return earningsSchema.parse(JSON.parse(readFileSync(join(directory, 'earnings.json'), 'utf8')));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return NO_EARNINGS;
    throw error;
  }
}
