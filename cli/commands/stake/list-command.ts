import { followCursor } from '#api/client/paging.ts';
import { MAX_PER_PAGE } from '#api/routes/fields.ts';
import { type Delegation, listDelegations } from '#api/routes/holders/delegations.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { nodeAddressPrefix, resolveOptionalAddress } from '../../client/address.ts';
import { keyWithoutBech32, withKeysDirectory } from '../../client/find-key.ts';
import { type QueryFlags, queryAtOneHeight, withQuery } from '../../client/query-node.ts';
import { findSender } from '../../client/sender.ts';
import { type Display, displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns, quoted } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { validatorsOwnedBy } from '../staking/owned-validators.ts';

export function listCommand(): Command {
  return withKeysDirectory(withQuery(new Command('list')))
    .description('List the delegations of an account or to a validator, with their values and unbonding tokens')
    .argument('[delegator]', 'address, key name, or path of a key file')
    .option('--validator <address>', 'only the delegations to this validator')
    .examples('potoroo stake list alice', 'potoroo stake list --validator VALIDATOR --json')
    .action(list);
}

async function list(given: string | undefined, flags: QueryFlags & { validator?: string }): Promise<void> {
  if (!given && flags.validator === undefined) throw usageError('name a delegator, or pass --validator');
  const validator = await resolveOptionalAddress(flags.validator, flags);
  const sender = given ? await findSender(await keyWithoutBech32(given, flags, nodeAddressPrefix), flags) : null;
  const positions: Delegation[] = [];
  const owned = await queryAtOneHeight(flags, async (client, height) => {
    const request = { delegator: sender?.address, validator, height, per_page: MAX_PER_PAGE };
    for await (const one of followCursor(client, listDelegations, request, (page) => page.delegations))
      positions.push(one);
    return sender === null || flags.json ? null : unlessUnavailable(validatorsOwnedBy(client, sender.address, height));
  });
  if (flags.json) return printJson(positions);
  const display = await displayOf(flags);
  print(formatPositions(positions, sender === null ? 'delegator' : 'validator', display));
  // Not rows, because scripts take each row for a delegation.
  for (const { address, stakedAmount } of owned ?? []) {
    if (address === (validator ?? address))
      note(`This account owns the stake of validator ${display.address(address)}: ${formatTokens(stakedAmount)}`);
  }
}

function formatPositions(
  positions: readonly Delegation[],
  party: 'delegator' | 'validator',
  display: Display,
): string[] {
  const rows = positions.map((one) => [
    display.address(one[party]),
    formatTokens(one.value),
    formatTokens(one.withdrawable),
    one.validator_status,
    one.validator_name === undefined ? '-' : quoted(one.validator_name),
  ]);
  const entries = positions.flatMap((one) =>
    one.entries.map((entry) => [
      display.address(one[party]),
      formatTokens(entry.amount),
      formatTokens(entry.slashed ? entry.at_risk : 0n),
      display.height(entry.release_height),
    ]),
  );
  const unbonding = formatColumns([[party, 'unbonding', 'of which slashed', 'released after'], ...entries], [0, 3]);
  return [
    ...formatColumns([[party, 'delegated', 'withdrawable', 'status', 'name'], ...rows], [0, 3, 4]),
    ...(entries.length > 0 ? ['', ...unbonding] : []),
  ];
}
