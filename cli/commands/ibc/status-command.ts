import { Option } from 'commander';
import { clientStatus, expiryNs } from '#actors/pocket/ibc-relayer/core/client.ts';
import type { ChannelSide } from '#actors/pocket/ibc-relayer/packet-job.ts';
import { completeLinks, sidesOf } from '#actors/pocket/ibc-relayer/relayer.ts';
import { getIbcSummary } from '#api/routes/ibc.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import { type QueryFlags, queryNode } from '../../client/query-node.ts';
import { withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { withChains } from './link.ts';

/** The most items of a list that a node returns. */
const LIMIT = 1_000;

export function statusCommand(): Command {
  const config = new Option(
    '--config <file>',
    "instead of one node, show both ends of each link in a relayer's ibc.json",
  );
  return withNode(new Command('status'))
    .description('Show channels, open packets, escrows, vouchers, and the time until each client expires')
    .addOption(config.conflicts(['node', 'home', 'dir']))
    .jsonOption()
    .examples('potoroo ibc status', 'potoroo ibc status --config ibc.json')
    .action((flags: QueryFlags & { config?: string }) =>
      flags.config === undefined ? showNode(flags) : showLinks(flags.config, flags.json),
    );
}

async function showNode(flags: QueryFlags): Promise<void> {
  const summary = await queryNode(flags, (client) => client.call(getIbcSummary, { limit: LIMIT }));
  if (flags.json) return printJson(summary);
  const { time_ms, clients, channels, escrows, denoms } = summary;
  if (clients.length === 0) return print('This chain has no IBC clients. `potoroo ibc link` opens a channel.');
  const tables = [
    table(
      ['channel', 'state', 'to chain', 'to channel', 'client', 'open packets'],
      channels.map((one) => [
        one.channel_id,
        one.state,
        one.chain_id,
        one.counterparty_channel_id,
        one.client_id,
        one.open_packets,
      ]),
    ),
    table(
      ['client', 'of chain', 'status', 'height', 'expires in'],
      clients.map((one) => [
        one.client_id,
        one.chain_id,
        one.status,
        one.latest_height,
        timeLeft(one.status, one.expires_at_ms - time_ms),
      ]),
    ),
    table(
      ['escrow of', 'token', 'amount'],
      escrows.map((one) => [one.channel_id, one.path, one.amount]),
    ),
    table(
      ['voucher', 'path', 'supply'],
      denoms.map((one) => [one.denom, one.path, one.supply]),
    ),
  ];
  print(tables.flatMap((lines) => (lines.length > 1 ? ['', ...lines] : [])).slice(1));
  if (summary.truncated) note(`Only the first ${LIMIT} items of each list are shown.`);
}

async function showLinks(file: string, json: boolean): Promise<void> {
  const ends = await withChains(file, (chains, config) =>
    Promise.all(completeLinks(config).flatMap((link) => sidesOf(link, chains).map(describeEnd))),
  );
  if (json) return printJson(ends);
  const rows = ends.map((end) => [
    end.chain,
    end.channel,
    end.to_chain,
    end.client,
    end.status,
    timeLeft(end.status, end.expires_at_ms - end.time_ms),
    `${end.open_packets}${end.truncated ? '+' : ''}`,
  ]);
  print(table(['chain', 'channel', 'to chain', 'client', 'status', 'expires in', 'open packets'], rows));
}

async function describeEnd({ channel, client }: ChannelSide) {
  const [view, open] = await Promise.all([client.load(), client.host.commitments(channel, null, LIMIT)]);
  return {
    chain: client.host.name,
    channel,
    to_chain: client.source.name,
    client: view.id,
    status: clientStatus(view),
    time_ms: Number(view.hostTimeNs / NS_PER_MS),
    expires_at_ms: Number(expiryNs(view) / NS_PER_MS),
    open_packets: open.items.length,
    truncated: open.next !== null,
  };
}

function timeLeft(status: string, remainingMs: number): string {
  return formatDuration(status === 'active' ? remainingMs : null);
}

/** The last column holds a number. */
function table(head: readonly string[], rows: readonly (readonly (string | number)[])[]): string[] {
  return formatColumns([head, ...rows], [...head.keys()].slice(0, -1));
}
