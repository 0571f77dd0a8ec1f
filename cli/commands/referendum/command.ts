import { Argument, Option } from 'commander';
import { formatTokens } from '#api/text/amounts.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { VOTE_OPTIONS, type VoteOption } from '#chain/state/delegation/vote-option.ts';
import { isGovernanceMessage } from '#chain/transactions/message-kinds.ts';
import { CodedError } from '#runtime/errors.ts';
import { shellWord } from '#runtime/formats/shell.ts';
import type { Referendum } from '#sdk/client/queries/types.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { invalidFile } from '#sdk/client/transactions/transaction-file.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { resolveOptionalAddress } from '../../client/address.ts';
import { forecastParams } from '../../client/params/read-changes.ts';
import { requireHeight } from '../../client/require-height.ts';
import { runsAtOnce, type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { quoted } from '../../terminal/columns.ts';
import { confirmSigning, note } from '../../terminal/terminal.ts';
import { describeMessage } from '../tx/describe.ts';
import { readParts } from '../tx/read-file.ts';
import { readOlderRivals } from './execution.ts';
import { idArgument, listCommand, showCommand } from './show-commands.ts';
import { forceOption, maxDepositOption, toSubmission } from './submission.ts';
import { resolveVoter } from './voter.ts';

export function referendumCommand(): Command {
  return new Command('referendum')
    .description('Submit, vote on and execute referenda, in which the stake decides')
    .examples(
      'potoroo governance change-parameter alice message_send_fee 0.005pokt --referendum "Halve the fee" --wait',
      'potoroo referendum vote alice 1 yes --wait',
      'potoroo referendum execute alice 1 --wait',
    )
    .addCommand(submitCommand())
    .addCommand(voteCommand())
    .addCommand(executeCommand())
    .addCommand(showCommand())
    .addCommand(listCommand());
}

function signedCommand(name: string, description: string): Command {
  return withSubmit(new Command(name))
    .description(description)
    .argument('<key>', 'key that signs and pays: name, address, or path of a key file');
}

function submitCommand(): Command {
  return signedCommand('submit', 'Submit a poll, or a referendum on several governance messages')
    .argument('<title>', 'at most 256 bytes')
    .argument('[files...]', 'up to 16 files from `potoroo governance … --generate-only`; none for a poll')
    .addOption(maxDepositOption())
    .addOption(forceOption())
    .option('--yes', 'do not ask to confirm the messages of the files', false)
    .notes(`For one message, add --referendum to its governance command instead.
The messages are first tried on today's state. If they would fail, the referendum is refused.
\`referendum show\` repeats that test.`)
    .examples(
      'potoroo referendum submit alice "Should referenda own the fees?" --wait',
      'potoroo governance dao-burn alice 1000pokt --generate-only > burn.json',
      'potoroo referendum submit alice "Lower the fee, and burn" fee.json burn.json --wait',
    )
    .action(submit);
}

function submit(
  wanted: string,
  title: string,
  files: string[],
  flags: SubmitFlags & { maxDeposit?: bigint; yes: boolean },
): Promise<void> {
  if (/^\S+\.json$/.test(title)) throw invalidFile(`${title} stands in the place of the title. Put a title before it`);
  const parts = readParts(files, flags.networkId);
  const changes = parts.map(({ message }, index) => {
    if (isGovernanceMessage(message)) return { ...message, signer: fromHex(messages.REFERENDUM_ADDRESS) };
    throw invalidFile(`${files[index]} must come from \`potoroo governance\`, without --referendum and --group`);
  });
  return submitMessage(wanted, { networkId: parts[0]?.networkId, ...flags }, async ({ address: signer }, client) => {
    const made = await toSubmission(client, { signer, title, messages: changes }, flags);
    if (changes.length === 0) return made;
    note(describeMessage(made.message));
    return { ...made, isFromFile: true, confirm: () => confirmSigning('Submit this referendum?', flags) };
  });
}

function voteCommand(): Command {
  return signedCommand('vote', 'Vote with your delegations, or for your validator. A new vote replaces the last')
    .addArgument(idArgument())
    .addArgument(new Argument('<option>', 'the vote').choices(VOTE_OPTIONS))
    .option(
      '--validator [address]',
      'vote for a validator, as its output address (default: the only validator of <key>, else that of the home)',
    )
    .option('--with-delegations', "vote for the validator and with the key's own delegations, in one batch")
    .notes(`A validator also votes for its delegators who do not. It must vote in the first 3/4 of the period.
The separate output key of one validator needs no --validator, unless it also has delegations.`)
    .examples(
      'potoroo referendum vote alice 1 yes --wait',
      'potoroo referendum vote operator 1 no --validator VALIDATOR --wait',
    )
    .action(vote);
}

async function vote(
  wanted: string,
  id: number,
  option: VoteOption,
  flags: SubmitFlags & { validator?: string | true; withDelegations?: boolean },
): Promise<void> {
  const given = flags.validator ?? (flags.withDelegations || undefined);
  const named = given === true || (await resolveOptionalAddress(given, flags));
  await submitMessage(wanted, flags, async (key, client) => {
    const { title, endHeight, validatorEndHeight, messages: changes } = await readReferendum(client, id);
    note([`referendum ${id} is ${quoted(title)}`, ...(await forecastParams(client, changes))]);
    const height = await client.height();
    requireOpen(height, named === undefined ? endHeight : validatorEndHeight);
    const command = `potoroo referendum vote ${shellWord(wanted)} ${id} ${option}`;
    const validator = await resolveVoter({ client, key, flags, command }, named);
    if (validator !== undefined) requireOpen(height, validatorEndHeight);
    if (validator !== undefined && !flags.withDelegations)
      await warnOfOwnDelegations(client, key.address, validator, BigInt(id));
    const fields = { signer: key.address, option, validator };
    const voteAs = (voter?: string) => messages.voteOnReferendum({ id: BigInt(id), ...fields, validator: voter });
    const message = flags.withDelegations
      ? messages.batch({ signer: key.address, messages: [voteAs(validator), voteAs()] })
      : voteAs(validator);
    return { message, shown: { referendum: id, ...fields } };
  });
}

function requireOpen(height: bigint, last: bigint): void {
  if (height >= last) throw new CodedError('VOTING_CLOSED', `this vote was due by height ${last}`);
}

async function warnOfOwnDelegations(client: NodeClient, delegator: string, voter: string, id: bigint): Promise<void> {
  for await (const { validator, value, votes } of client.delegations({ delegator })) {
    if (validator === voter || value === 0n || votes.some((one) => one.id === id)) continue;
    note(
      `warning: your ${formatTokens(value)} with ${validator} follow that validator. To cast them, vote again without --validator, or add --with-delegations`,
    );
  }
}

function executeCommand(): Command {
  return signedCommand('execute', 'Execute a referendum that has passed. Any account can')
    .addArgument(idArgument())
    .addOption(
      new Option('--older-first', 'first execute the older passed referenda that could undo this one; implies --wait')
        .implies({ wait: true })
        .conflicts(['generateOnly', 'group', 'dryRun']),
    )
    .notes('With --wait, it first waits for the end of the vote and of the delay.')
    .examples('potoroo referendum execute alice 1 --wait')
    .action(execute);
}

function execute(
  wanted: string,
  id: number,
  { olderFirst, ...flags }: SubmitFlags & { olderFirst?: boolean },
): Promise<void> {
  return submitMessage(wanted, flags, async ({ address: signer }, client) => {
    const referendum = await readExecutable(client, id);
    if (runsAtOnce(flags)) {
      const code = 'REFERENDUM_NOT_EXECUTABLE';
      await requireHeight(client, referendum.endHeight + 1n, flags, { code, problem: 'the result is not known' });
      const { executableHeight } = await readExecutable(client, id);
      await requireHeight(client, executableHeight, flags, {
        code,
        problem: 'it has passed, but cannot be executed',
      });
    }
    if (olderFirst) for (const older of await readOlderRivals(client, referendum)) await execute(wanted, older, flags);
    return { message: messages.executeReferendum({ signer, referendum }), shown: { referendum: id, signer } };
  });
}

/** @throws REFERENDUM_UNKNOWN */
async function readReferendum(client: NodeClient, id: number): Promise<Referendum> {
  const referendum = await client.referendum(id);
  if (referendum !== null) return referendum;
  throw new CodedError('REFERENDUM_UNKNOWN', `there is no referendum ${id}. See \`potoroo referendum list\``);
}

/** @throws REFERENDUM_NOT_EXECUTABLE unless it can be executed now or later */
async function readExecutable(client: NodeClient, id: number): Promise<Referendum> {
  const referendum = await readReferendum(client, id);
  const refuse = (reason: string) => new CodedError('REFERENDUM_NOT_EXECUTABLE', `referendum ${id} ${reason}`);
  if (referendum.messages.length === 0) throw refuse('is a poll, and has nothing to execute');
  if (referendum.status === 'voting' || referendum.status === 'passed') return referendum;
  throw refuse(`has ended with the status ${referendum.status}`);
}
