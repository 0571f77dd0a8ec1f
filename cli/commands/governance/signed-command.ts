import { REFERENDUM_ADDRESS } from '#sdk/client/transactions/messages.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { type Made, type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { usageError } from '../../terminal/terminal.ts';
import { forceOption, maxDepositOption, toSubmission } from '../referendum/submission.ts';

export interface GovernanceFlags extends SubmitFlags {
  referendum?: string;
  maxDeposit?: bigint;
}

/** A subcommand of `potoroo governance`. Its first argument is the owner's key. */
export function signedCommand(name: string, description: string, examples: readonly string[]): Command {
  return withSubmit(new Command(name))
    .description(description)
    .argument('<key>', "the owner's key: name, address, or path of a key file")
    .option('--referendum <title>', 'put the change to a referendum; <key> is any account, and pays the deposit')
    .addOption(maxDepositOption())
    .addOption(forceOption())
    .examples(...examples.map((example) => `potoroo governance ${name} ${example}`));
}

/** As submitMessage. With --referendum, the message is that of the referendum address, and is put to the vote. */
export function submitGovernance(
  wanted: string,
  flags: GovernanceFlags,
  make: (signer: string, client: NodeClient) => Made | Promise<Made>,
): Promise<void> {
  const { referendum: title, maxDeposit } = flags;
  if (title === undefined && maxDeposit !== undefined) throw usageError('--max-deposit needs --referendum');
  if (title === undefined && flags.force) throw usageError('--force needs --referendum');
  // Otherwise `--referendum --generate-only` would submit a referendum of that title.
  if (title?.startsWith('--')) throw usageError(`--referendum needs a title before ${title}`);
  return submitMessage(wanted, flags, async ({ address: signer }, client) => {
    if (title === undefined) return make(signer, client);
    const change = await make(REFERENDUM_ADDRESS, client);
    const { message, shown } = await toSubmission(client, { signer, title, messages: [change.message] }, flags);
    return { message, shown: { ...change.shown, ...shown } };
  });
}
