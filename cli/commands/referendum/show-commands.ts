import { Argument } from 'commander';
import { readAllPages } from '#api/client/paging.ts';
import { getReferendum, listReferenda, MAX_REFERENDA_PER_PAGE } from '#api/routes/governance/referenda.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import type { DryRunResult } from '#api/routes/transactions/dry-run.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { decodeMessage } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { unlessUnavailable } from '#runtime/errors.ts';
import { executeReferendum } from '#sdk/client/transactions/holder-messages.ts';
import { RecentChain } from '#sdk/client/transactions/recent-chain.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { describeNewValues, paramChangesIn } from '../../client/params/describe-changes.ts';
import { forecastParams } from '../../client/params/read-changes.ts';
import { type QueryFlags, queryNode, withQuery } from '../../client/query-node.ts';
import { type FormatHeight, readDeadlines } from '../../client/text/dates.ts';
import { type Display, displayOf } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { formatColumns, quoted } from '../../terminal/columns.ts';
import { wholeNumber } from '../../terminal/numbers.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { describeMessage } from '../tx/describe.ts';
import { readRivals, tryExecution, warnOfRivals } from './execution.ts';

type Shown = ResponseOf<typeof getReferendum> & Pick<DryRunResult, 'execution'>;

export function idArgument(): Argument {
  return new Argument('<id>', 'ID of the referendum').argParser(wholeNumber(1, Number.MAX_SAFE_INTEGER));
}

export function listCommand(): Command {
  return withQuery(new Command('list'))
    .description('List the referenda, newest first')
    .option('--open', 'only those that await votes or execution', false)
    .examples('potoroo referendum list --open')
    .action(async (flags: QueryFlags & { open: boolean }) => {
      const status = flags.open ? 'open' : undefined;
      const referenda = await queryNode(flags, (client, height) =>
        readAllPages(client, listReferenda, { height, status, per_page: MAX_REFERENDA_PER_PAGE }, (page) => {
          if (page.pruned_below !== undefined && !flags.open)
            note(`This node may lack referenda that ended below height ${page.pruned_below}.`);
          return page.referenda;
        }),
      );
      if (flags.json) return printJson(referenda);
      const deadline = await queryNode(flags, readDeadlines);
      const rows = referenda.map(({ id, status, end_height, tally: { yes, no, total }, title }) => [
        id,
        status,
        deadline(end_height),
        percentOf(yes, total),
        percentOf(no, total),
        quoted(title),
      ]);
      print(formatColumns([['id', 'status', 'vote ends', 'yes', 'no', 'title'], ...rows], [1, 2, 5]));
    });
}

export function showCommand(): Command {
  return withQuery(new Command('show'))
    .description('Show a referendum with its deadlines, its tally and its messages')
    .addArgument(idArgument())
    .examples('potoroo referendum show 1', 'potoroo referendum show 1 --field tally.passes')
    .action(async (id: number, flags: QueryFlags) => {
      const referendum = await queryNode(flags, async (client, height) => {
        const found = await client.call(getReferendum, { id, height });
        return height === undefined ? ((await unlessUnavailable(withExecution(client, found))) ?? found) : found;
      });
      if (flags.json) return printJson(referendum);
      const [display, deadline] = await Promise.all([displayOf(flags), queryNode(flags, readDeadlines)]);
      print([...formatReferendum(referendum, display, deadline), ...(await describeParams(referendum, flags))]);
    });
}

/** Today's values say nothing about a referendum that has ended. */
async function describeParams(one: Shown, flags: QueryFlags): Promise<string[]> {
  const messages = messagesOf(one);
  if (one.status !== 'voting' && one.status !== 'passed') return describeNewValues(messages.flatMap(paramChangesIn));
  return queryNode(flags, (client, height) => forecastParams(client, messages, height));
}

/** Adds what the messages of an open referendum would do today, if the node can tell. */
async function withExecution(client: NodeClient, one: Shown): Promise<Shown> {
  if (one.messages.length === 0 || (one.status !== 'voting' && one.status !== 'passed')) return one;
  const referendum = { id: BigInt(one.id), messages: messagesOf(one) };
  await warnOfRivals(client, referendum.messages, await readRivals(client, referendum.id));
  // A query does not wait for a node that is syncing.
  await RecentChain.of(client).health({ syncingMs: 0 });
  const forecast = await tryExecution(client, executeReferendum({ signer: one.submitter, referendum }));
  return { ...one, ...(forecast?.execution && { execution: forecast.execution }) };
}

function messagesOf({ messages }: Shown): Message[] {
  return messages.map(({ message_type, message_bytes }) => decodeMessage(message_type, fromHex(message_bytes)));
}

function formatReferendum(one: Shown, display: Display, deadline: FormatHeight): string[] {
  const { tally, messages, status, execution } = one;
  const rows = [
    ['referendum', one.id],
    ['title', quoted(one.title)],
    ['status', status === 'voting' ? `voting; it would ${tally.passes ? 'pass' : 'fail'} now` : status],
    ['submitter', display.address(one.submitter)],
    ['deposit', formatTokens(one.deposit)],
    ['voting', `up to height ${deadline(one.end_height)}`],
    ['', `for validators up to ${deadline(one.validator_end_height)}`],
    [
      'execution',
      messages.length === 0
        ? 'none: it is a poll'
        : `heights ${display.height(one.executable_height)} to ${display.height(one.last_height)}`,
    ],
    ...(execution
      ? [['today', execution.error ? `it would not execute (${execution.error})` : 'it would execute']]
      : []),
    ['needs', `yes from ${one.quorum}% of all stake, and from more than ${one.threshold}% of yes and no`],
    ...(['yes', 'no', 'abstain', 'total'] as const).map((name) => [
      name,
      `${formatTokens(tally[name])} (${percentOf(tally[name], tally.total)})`,
    ]),
    ...(one.validator_votes ?? []).map(({ validator, option }) => [
      'validator',
      `${display.address(validator)}  ${option ?? '-'}`,
    ]),
  ];
  return [...formatColumns(rows), ...messagesOf(one).flatMap((message) => ['', ...describeMessage(message)])];
}

/** Rounded down, so that a quorum is not shown before it is reached. */
function percentOf(part: string, total: string): string {
  return `${Number((BigInt(part) * 10_000n) / (BigInt(total) || 1n)) / 100}%`;
}
