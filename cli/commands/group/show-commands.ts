import { offlineLifetime } from '#api/client/lifetime.ts';
import { formatTokens } from '#api/text/amounts.ts';
import type { Group, Proposal } from '#sdk/client/queries/types.ts';
import { approve } from '#sdk/client/transactions/messages.ts';
import { prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import { resolveAddress, resolveOptionalAddress } from '../../client/address.ts';
import { connect } from '../../client/network/connect.ts';
import { forecastParams } from '../../client/params/read-changes.ts';
import { readGroup } from '../../client/propose.ts';
import { type QueryFlags, queryAtOneHeight, queryNode, withQuery } from '../../client/query-node.ts';
import { resolveNode } from '../../client/resolve-node.ts';
import { addDates, readPeriods } from '../../client/text/dates.ts';
import { addressFormatOf, displayOf, withBech32 } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { print, printJson } from '../../terminal/terminal.ts';
import { describeMessage } from '../tx/describe.ts';
import { parseProposalId } from './arguments.ts';
import { proposalFileJson, proposalJson, readProposal } from './proposal-file.ts';

export function listCommand(): Command {
  return withQuery(new Command('list'))
    .description('List the groups')
    .option('--member <address>', 'only the groups of this member')
    .examples('potoroo group list --member alice')
    .action(async (flags: QueryFlags & { member?: string }) => {
      const member = await resolveOptionalAddress(flags.member, flags);
      const groups = await queryNode(flags, (client, height) => client.groups({ member, height }));
      if (flags.json) return printJson(groups.map(groupJson));
      const formatAddress = await addressFormatOf(flags);
      const rows = groups.map((one) => [
        formatAddress(one.address),
        `${one.threshold} of ${one.members.length}`,
        one.delayBlocks,
      ]);
      print(formatColumns([['address', 'threshold', 'delay'], ...rows], [0, 1]));
    });
}

export function showCommand(): Command {
  return withQuery(new Command('show'))
    .description('Show a group with its balance and open proposals, or one proposal with its message')
    .argument('<group>', 'address of the group')
    .argument('[id]', 'ID of a proposal', parseProposalId)
    .examples('potoroo group show GROUP', 'potoroo group show GROUP 1')
    .action(async (given: string, id: bigint | undefined, flags: QueryFlags) => {
      const group = await resolveAddress(given, flags);
      await (id === undefined ? showGroup(group, flags) : showProposal(group, id, flags));
    });
}

async function showGroup(address: string, flags: QueryFlags): Promise<void> {
  const [group, balance, proposals] = await queryAtOneHeight(flags, (client, height) =>
    Promise.all([
      readGroup(client, address, height),
      client.balance(address, { height }),
      client.proposals(address, { height }),
    ]),
  );
  if (flags.json)
    return printJson({ ...groupJson(group), balance: String(balance), proposals: proposals.map(proposalJson) });
  const display = await displayOf(flags);
  const period = await connect(resolveNode(flags), readPeriods);
  const rows = [
    ['address', withBech32(address, display.address)],
    ['balance', formatTokens(balance)],
    ['threshold', `${group.threshold} of ${group.members.length}`],
    ['delay', period(group.delayBlocks)],
    ['voting period', period(group.votingBlocks)],
    ...group.members.map((member) => ['member', withBech32(member, display.address)]),
    ...proposals.map((one) => [
      `proposal ${one.id}`,
      `${one.message.type}, approvals: ${one.approvals.length}, ${addDates(statusOf(one), display.height)}`,
    ]),
  ];
  print(formatColumns(rows));
}

async function showProposal(group: string, id: bigint, flags: QueryFlags): Promise<void> {
  const file = await queryNode(flags, async (client, at) => {
    const proposal = await readProposal(client, group, id, at);
    const { networkId, maxFee } = await prepareTransaction(client, approve({ proposal, signer: proposal.proposer }));
    const validForBlocks = offlineLifetime(await client.health());
    return { proposal, networkId, height: await client.height(), validForBlocks, maxFee };
  });
  if (flags.json) return printJson(proposalFileJson(file));
  const { proposal } = file;
  const display = await displayOf(flags);
  const rows = [
    ['proposal', String(id)],
    ['proposer', withBech32(proposal.proposer, display.address)],
    ...proposal.approvals.map((member) => ['approval', withBech32(member, display.address)]),
    ['status', addDates(statusOf(proposal), display.height)],
  ];
  print([...formatColumns(rows), '', ...describeMessage(proposal.message)]);
  print(await queryNode(flags, (client, height) => forecastParams(client, [proposal.message], height)));
}

function statusOf({ executableHeight, lastHeight }: Proposal): string {
  const state = executableHeight === null ? 'below the threshold' : `executable from height ${executableHeight}`;
  return `${state}, expires after height ${lastHeight}`;
}

function groupJson({ address, members, threshold, delayBlocks, votingBlocks, lastProposal }: Group): object {
  return {
    address,
    members,
    threshold,
    delay_blocks: delayBlocks,
    voting_blocks: votingBlocks,
    last_proposal: lastProposal,
  };
}
