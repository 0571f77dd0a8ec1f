import { Option } from 'commander';
import { formatTokens, parseTokens } from '#api/text/amounts.ts';
import { requiredDeposit } from '#chain/state/referenda/referendum.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { submitReferendum } from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { TokenDependentOption } from '../../client/network/token.ts';
import { activationHeightOf } from '../../client/propose.ts';
import { requireRule } from '../../client/require-rule.ts';
import type { Made, SubmitFlags } from '../../client/submit.ts';
import { noteWithDates } from '../../client/text/dates.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { warnOfRivals } from './execution.ts';

export function maxDepositOption(): Option {
  const description = 'the most to deposit for the referendum, such as 1000pokt (default: the current deposit)';
  return new TokenDependentOption('--max-deposit <amount>', description, parseTokens);
}

export function forceOption(): Option {
  return new Option('--force', 'submit the referendum although it would not execute today');
}

/** Builds the submission of a referendum, and says what it costs. @throws USAGE, TX_* */
export async function toSubmission(
  client: NodeClient,
  fields: { signer: string; title: string; messages: readonly Message[] },
  flags: SubmitFlags & { maxDeposit?: bigint },
): Promise<Made> {
  await requireRule(client, 'referenda');
  const params = await client.params();
  const param = (name: string): bigint => BigInt(params.get(name)!);
  const earliest = (await client.height()) + 2n + param('referendum_blocks') + param('referendum_delay_blocks');
  for (const activation of fields.messages.map(activationHeightOf).filter((height) => height !== 0n)) {
    if (activation <= earliest)
      throw usageError(`the referendum cannot be executed before height ${earliest}. Name a later height`);
    await noteWithDates(client, `it must be executed between height ${earliest} and height ${activation}`);
  }
  const open = await client.referenda({ status: 'open' });
  const deposit = requiredDeposit(param('referendum_deposit'), open.length);
  const { maxDeposit = deposit } = flags;
  const message = submitReferendum({ ...fields, maxDeposit });
  await warnOfRivals(client, fields.messages, open);
  note(
    `the deposit is ${formatTokens(deposit)}. It is burned unless ${param('referendum_quorum')}% of all stake votes yes`,
  );
  return { message, shown: { title: fields.title, max_deposit: maxDeposit } };
}
