import { DEFAULT_VOTING_BLOCKS, MAX_GROUP_MEMBERS } from '#chain/state/groups/group.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Group } from '#sdk/client/queries/types.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { signerAddress } from '#sdk/client/transactions/sign.ts';
import { resolveAddress, resolveAddresses } from '../../client/address.ts';
import { groupMemoError, readGroup } from '../../client/propose.ts';
import { resolveRecipients } from '../../client/recipient.ts';
import { type SubmitFlags, submitMessage, withSigning } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { collect } from '../../terminal/arguments.ts';
import { note, usageError } from '../../terminal/terminal.ts';
import { describeMessage } from '../tx/describe.ts';
import { readTransaction } from '../tx/read-file.ts';
import { asUsage, DELAY, MEMBER_KEY, parseWhole, VOTING_BLOCKS } from './arguments.ts';

interface CreateFlags extends SubmitFlags {
  delay: string;
  votingBlocks: string;
  salt: string;
}

export function createCommand(): Command {
  return withSigning(new Command('create'))
    .description('Create a group account, and print its address')
    .argument('<key>', 'key that signs and pays: name, address, or path of a key file; it need not be a member')
    .argument('<threshold>', 'number of approvals that a proposal needs')
    .argument('<members...>', `addresses of 1 to ${MAX_GROUP_MEMBERS} keys`)
    .option('--delay <blocks>', `${DELAY}; with 0, the last approval executes it`, '0')
    .option('--voting-blocks <blocks>', VOTING_BLOCKS, String(DEFAULT_VOTING_BLOCKS))
    .option('--salt <number>', 'gives another address to a group with the same creator and rules', '0')
    .examples('potoroo group create alice 2 alice bob carol --delay 100 --wait')
    .action(async (wanted: string, threshold: string, members: string[], flags: CreateFlags) => {
      const terms = {
        members: await resolveRecipients(members, flags),
        threshold: Number(parseWhole('the threshold', threshold)),
        delayBlocks: parseWhole('--delay', flags.delay),
        votingBlocks: parseWhole('--voting-blocks', flags.votingBlocks),
        salt: Number(parseWhole('--salt', flags.salt)),
      };
      return submitMessage(wanted, flags, async ({ address: signer }, client) => {
        const message = asUsage(() => messages.createGroup({ ...terms, signer }));
        const group = messages.groupAddress({ ...terms, signer });
        if ((await client.group(group)) !== null) {
          throw new CodedError('GROUP_EXISTS', `the group ${group} exists. For another one, pass another --salt`);
        }
        if (flags.generateOnly) note(`the group's address will be ${group}`);
        return { message, shown: { group } };
      });
    });
}

interface Change {
  add?: string[];
  remove?: string[];
  threshold?: string;
  delay?: string;
  votingBlocks?: string;
}

export function proposeCommand(): Command {
  return withSigning(new Command('propose'))
    .description('Propose a change of the group, or the message in a file. A change cancels all other open proposals')
    .argument('<key>', MEMBER_KEY)
    .argument('<group>', 'address of the group')
    .argument('[file]', 'unsigned transaction whose signer is the group, from --generate-only or the client library')
    .option('--add <address>', 'add a member; repeatable', collect)
    .option('--remove <address>', 'remove a member; repeatable', collect)
    .option('--threshold <number>', 'number of approvals that a proposal needs (default: unchanged)')
    .option('--delay <blocks>', `${DELAY} (default: unchanged)`)
    .option('--voting-blocks <blocks>', `${VOTING_BLOCKS} (default: unchanged)`)
    .notes('To propose another message, add --group to the command that sends it.')
    .examples(
      'potoroo group propose alice GROUP --remove carol --add dave --wait',
      'potoroo group propose alice GROUP unsigned.json --wait',
    )
    .action(async (wanted: string, given: string, file: string | undefined, flags: SubmitFlags & Change) => {
      const group = await resolveAddress(given, flags);
      const { add, remove, threshold, delay, votingBlocks } = flags;
      const isChange = [add, remove, threshold, delay, votingBlocks].some((one) => one !== undefined);
      if (isChange === (file !== undefined)) throw usageError('give either a file or options that change the group');
      const transaction = file === undefined ? null : readTransaction(file);
      if (transaction !== null && signerAddress(transaction) !== group) {
        throw usageError(
          `the signer in ${file} is not the group. Generate the file with the group's address in place of the key`,
        );
      }
      if (transaction?.memo !== undefined) throw groupMemoError();
      const members = {
        add: await resolveRecipients(add ?? [], flags),
        remove: await resolveAddresses(remove ?? [], flags),
      };
      return submitMessage(wanted, { ...flags, group }, async (_, client) => {
        const message = transaction?.message ?? changeOf(await readGroup(client, group), { ...flags, ...members });
        note(describeMessage(message));
        return { message, shown: {} };
      });
    });
}

/** @throws USAGE */
function changeOf(group: Group, { add = [], remove = [], threshold, delay, votingBlocks }: Change): Message {
  const unknown = remove.find((address) => !group.members.includes(address));
  if (unknown !== undefined) throw usageError(`${unknown} is not a member`);
  const policy = {
    members: [...group.members.filter((address) => !remove.includes(address)), ...add],
    threshold: threshold === undefined ? group.threshold : Number(parseWhole('--threshold', threshold)),
    delayBlocks: delay === undefined ? group.delayBlocks : parseWhole('--delay', delay),
    votingBlocks: votingBlocks === undefined ? group.votingBlocks : parseWhole('--voting-blocks', votingBlocks),
  };
  return asUsage(() => messages.updateGroup({ group: group.address, ...policy }));
}
