import { Option } from 'commander';
import { DEFAULT_ADDRESS_PREFIX, looksLikeBech32, normalizeAddress } from '#chain/encoding/address-text.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { signerOf as messageSigner } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import type { Proposal } from '#sdk/client/queries/types.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { randomNonce } from '#sdk/client/transactions/prepare.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { addressText, resolveAddress } from '../../client/address.ts';
import { tokenOption } from '../../client/amount.ts';
import { openKey } from '../../client/find-key.ts';
import { memoAndFeeOf } from '../../client/memo-and-fee.ts';
import { learnTokenOffline } from '../../client/network/token.ts';
import { requireHeight } from '../../client/require-height.ts';
import { addressPrefixOption, localAddressPrefix } from '../../client/resolve-node.ts';
import { reviewOffline } from '../../client/review/sign.ts';
import { type Made, printTransactionFile, type SubmitFlags, submitMessage, withSigning } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { confirmSigning, note } from '../../terminal/terminal.ts';
import { describeMessage, describeTransaction } from '../tx/describe.ts';
import { MEMBER_KEY, parseProposalId, parseWhole } from './arguments.ts';
import { readProposal, readProposalFile } from './proposal-file.ts';

interface ApproveFlags extends SubmitFlags {
  offline?: string;
  yes: boolean;
}

/** A proposal as the command line names it. */
interface Named {
  readonly group: string;
  readonly id: bigint;
}

function proposalCommand(name: string, description: string): Command {
  return withSigning(new Command(name))
    .description(description)
    .argument('<key>', MEMBER_KEY)
    .argument('<group>', 'address of the group')
    .argument('<id>', 'ID of the proposal', parseProposalId);
}

export function approveCommand(): Command {
  const offline = new Option(
    '--offline <file>',
    'use no node: read the proposal from the output of `group show GROUP ID --json`, and print the signed transaction',
  );
  return proposalCommand('approve', 'Show the message of a proposal, and approve it after confirmation')
    .addOption(offline.conflicts(['wait', 'generateOnly', 'dryRun']))
    .addOption(addressPrefixOption(`with --offline, that of the home, else ${DEFAULT_ADDRESS_PREFIX}`))
    .addOption(tokenOption('with --offline, that of the home'))
    .option('--yes', 'do not ask for confirmation', false)
    .notes('The approval signs the message that is shown, so it cannot count for another one.')
    .examples(
      'potoroo group approve bob GROUP 1 --wait',
      'potoroo group show GROUP 1 --json > proposal.json',
      'potoroo group approve bob GROUP 1 --offline proposal.json > signed.json        on the machine with the key',
      'potoroo tx broadcast signed.json --wait',
    )
    .action((wanted: string, group: string, id: bigint, flags: ApproveFlags) => {
      if (flags.offline !== undefined) return approveOffline(wanted, { group, id }, flags.offline, flags);
      const make = (proposal: Proposal, signer: string): Message => {
        if (proposal.approvals.includes(signer))
          throw refuse('APPROVAL_EXISTS', proposal, `already has the approval of ${signer}`);
        note(describeMessage(proposal.message));
        return messages.approve({ proposal, signer });
      };
      return submit(wanted, { group, id }, flags, make, () => confirmSigning('Approve this message?', flags));
    });
}

export function revokeCommand(): Command {
  return proposalCommand('revoke', 'Withdraw an approval. If its proposer does so, a proposal is cancelled')
    .examples('potoroo group revoke bob GROUP 1 --wait')
    .action((wanted: string, group: string, id: bigint, flags: SubmitFlags) =>
      submit(wanted, { group, id }, flags, (proposal, signer) => {
        if (!proposal.approvals.includes(signer))
          throw refuse('APPROVAL_MISSING', proposal, `has no approval of ${signer}`);
        return messages.revoke({ proposal, signer });
      }),
    );
}

export function executeCommand(): Command {
  return proposalCommand('execute', "Execute a proposal that has held the threshold for the group's delay")
    .notes('With --wait, it first waits for the end of the delay.')
    .examples('potoroo group execute bob GROUP 1 --wait')
    .action((wanted: string, group: string, id: bigint, flags: SubmitFlags) =>
      submit(wanted, { group, id }, flags, async (proposal, signer, client) => {
        const { executableHeight: first, lastHeight } = proposal;
        if (first === null) throw refuse('PROPOSAL_NOT_EXECUTABLE', proposal, 'needs more approvals');
        if (first > lastHeight) throw refuse('PROPOSAL_NOT_EXECUTABLE', proposal, 'expires before its delay ends');
        await requireHeight(client, first, flags, {
          code: 'PROPOSAL_NOT_EXECUTABLE',
          problem: `proposal ${id} cannot be executed`,
        });
        return messages.execute({ proposal, signer });
      }),
    );
}

async function submit(
  wanted: string,
  { group: given, id }: Named,
  flags: SubmitFlags,
  make: (proposal: Proposal, signer: string, client: NodeClient) => Message | Promise<Message>,
  confirm?: Made['confirm'],
): Promise<void> {
  const group = await resolveAddress(given, flags);
  return submitMessage(wanted, flags, async ({ address }, client) => {
    const proposal = await readProposal(client, group, id);
    requireNamed(proposal, { group, id });
    return { message: await make(proposal, address, client), shown: { group, proposal: id }, confirm };
  });
}

async function approveOffline(wanted: string, named: Named, file: string, flags: ApproveFlags): Promise<void> {
  const { proposal, networkId, height, validForBlocks, maxFee: defaultMaxFee } = readProposalFile(file);
  const group = await addressText(named.group, { ...flags, networkId });
  const prefix = looksLikeBech32(group) ? await localAddressPrefix(flags) : DEFAULT_ADDRESS_PREFIX;
  requireNamed(proposal, { ...named, group: normalizeAddress(group, prefix) });
  if (networkId !== (flags.networkId ?? networkId)) {
    throw new CodedError('TX_FILE_INVALID', `${file} is for the network ${networkId}, not ${flags.networkId}`);
  }
  const validUntilHeight = height + parseWhole('--valid-for', flags.validFor ?? String(validForBlocks));
  const key = await openKey(wanted, flags);
  const message = messages.approve({ proposal, signer: key.address });
  const { memo, maxFee = defaultMaxFee } = memoAndFeeOf(flags);
  const transaction = {
    message,
    nonce: randomNonce(),
    networkId,
    validUntilHeight,
    ...(memo && { memo }),
    ...(maxFee && { maxFee }),
  };
  await learnTokenOffline(flags, networkId);
  note(describeTransaction(transaction));
  const sign = await reviewOffline(message, { ...flags, networkId });
  await confirmSigning('Approve this message?', flags);
  printTransactionFile(await sign(transaction, key), flags.json);
  note(`Nothing was sent. Run \`potoroo tx broadcast\` before height ${validUntilHeight}.`);
}

/** Neither a node nor a file is trusted to supply the proposal that was asked for. */
function requireNamed({ id, message }: Proposal, named: Named): void {
  if (id === named.id && toHex(messageSigner(message) ?? new Uint8Array()) === named.group) return;
  throw new CodedError('PROPOSAL_MISMATCH', `this is not proposal ${named.id} of the group ${named.group}`);
}

function refuse(code: string, { id }: Proposal, reason: string): CodedError {
  return new CodedError(code, `proposal ${id} ${reason}`);
}
