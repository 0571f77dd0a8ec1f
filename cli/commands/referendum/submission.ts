import { Option } from 'commander';
import { formatTokens, parseTokens } from '../../../actors/pocket/api/text/amounts.ts';
import { requiredDeposit } from '../../../actors/pocket/chain/state/referenda/referendum.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import { CodedError } from '../../../runtime/errors.ts';
import { submitReferendum } from '../../../sdk/client/transactions/messages.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { activationHeightOf } from '../../client/propose.ts';
import { requireRule } from '../../client/require-rule.ts';
import type { Made } from '../../client/submit.ts';
import { noteWithDates } from '../../client/text/dates.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { tryExecution, warnOfRivals } from './execution.ts';

export function maxDepositOption(): Option {
  const description = 'the most to deposit for the referendum, such as 1000pokt (default: the current deposit)';
  return new Option('--max-deposit <amount>', description).argParser(parseTokens);
}

export function forceOption(): Option {
  return new Option('--force', 'submit the referendum although its messages would fail today');
}

/** Builds the submission of a referendum, and says what it costs. @throws USAGE, REFERENDUM_NOT_EXECUTABLE, TX_* */
export async function toSubmission(
  client: NodeClient,
  fields: { signer: string; title: string; messages: readonly Message[] },
  flags: { maxDeposit?: bigint; force?: boolean },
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
  if (fields.messages.length > 0 && !flags.force) await requireExecutable(client, message);
  await warnOfRivals(client, fields.messages, open);
  note(
    `the deposit is ${formatTokens(deposit)}. It is burned unless ${param('referendum_quorum')}% of all stake votes yes`,
  );
  return { message, shown: { title: fields.title, max_deposit: maxDeposit } };
}

/** @throws REFERENDUM_NOT_EXECUTABLE */
async function requireExecutable(client: NodeClient, submission: Message): Promise<void> {
  const execution = await tryExecution(client, submission);
  if (execution === undefined)
    return note('warning: this node is too old or too busy to tell whether the referendum would execute');
  // The node checks this at the submission, and knows whether a change of the owner is pending.
  if (execution.result_code === 0 || execution.error.startsWith('NOT_OWNER: message 0')) return;
  throw new CodedError(
    'REFERENDUM_NOT_EXECUTABLE',
    `the referendum would not execute today (${execution.error}). If that changes before the vote ends, pass --force`,
  );
}
