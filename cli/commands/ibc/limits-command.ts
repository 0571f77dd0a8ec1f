import { listRateLimits } from '#api/routes/ibc.ts';
import type { ResponseOf } from '#api/routes/route.ts';
import { CodedError } from '#runtime/errors.ts';
import { formatDuration } from '#runtime/logging/duration.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { formatDenom } from '../../client/denom.ts';
import { type QueryFlags, queryNode } from '../../client/query-node.ts';
import { withNode } from '../../client/resolve-node.ts';
import { Command } from '../../command.ts';
import { formatColumns } from '../../terminal/columns.ts';
import { note, print, printJson } from '../../terminal/terminal.ts';
import { parseChannelId } from './options.ts';

/** The most rate limits that a node returns at once. */
const LIMIT = 1_000;

export function limitsCommand(): Command {
  return withNode(new Command('limits'))
    .description('Show the rate limits of channels, and how much can still be transferred')
    .argument('[channel]', 'only this channel', parseChannelId)
    .jsonOption()
    .notes(`
A transfer must also fit the inflow limit of the other chain. \`potoroo governance set-rate-limit\` sets a limit.
`)
    .examples('potoroo ibc limits', 'potoroo ibc limits channel-0 --json')
    .action(async (channel: string | undefined, flags: QueryFlags) => {
      const page = await queryNode(flags, (client) =>
        client.call(listRateLimits, { channel_id: channel, limit: LIMIT }),
      );
      if (flags.json) printJson(page);
      else print(page.rate_limits.length > 0 ? formatLimits(page) : `${channel ?? 'This chain'} has no rate limits.`);
      if (page.next_cursor !== undefined) note(`Only the first ${LIMIT} rate limits are shown. Name a channel.`);
    });
}

/**
 * Saves the fee of a transfer that the ledger would refuse. The ledger decides, so a node that cannot answer stops nothing.
 * @throws IBC_RATE_LIMITED
 */
export async function requireWithinLimit(
  client: NodeClient,
  transfer: { channel: string; denom: string; amount: bigint },
): Promise<void> {
  const { channel, denom } = transfer;
  const page = await client.call(listRateLimits, { channel_id: channel, denom }).catch(() => null);
  const outflow = page?.rate_limits[0]?.outflow;
  if (!page || !outflow?.max || transfer.amount <= BigInt(outflow.available ?? 0)) return;
  const { max, available } = outflow;
  let excess = BigInt(outflow.used) + transfer.amount - BigInt(max);
  const release = outflow.releases.find((one) => {
    excess -= BigInt(one.amount);
    return excess <= 0n;
  });
  const wait = release ? `about ${formatDuration(release.time_ms - page.time_ms)}` : 'until open packets have settled';
  const fix = transfer.amount > BigInt(max) ? `One transfer can never exceed ${max}` : `Send less, or wait ${wait}`;
  const text = `The rate limit of ${channel} lets only ${available} ${formatDenom(denom)} leave now. ${fix}. Nothing was sent.`;
  throw new CodedError('IBC_RATE_LIMITED', text, { channel, denom, available });
}

function formatLimits({ time_ms, rate_limits }: ResponseOf<typeof listRateLimits>): string[] {
  const head = ['channel', 'token', 'direction', 'window', 'max', 'used', 'pending', 'available', 'next release'];
  const rows = rate_limits.flatMap((limit) =>
    (['inflow', 'outflow'] as const).map((direction) => {
      const { max, used, available, releases } = limit[direction];
      const next = releases[0];
      return [
        limit.channel_id,
        limit.path ?? limit.denom,
        direction,
        formatDuration(limit.window_ms),
        max ?? 'none',
        used,
        direction === 'outflow' ? limit.pending : '-',
        available ?? '-',
        next === undefined ? '-' : `${next.amount} in ${formatDuration(next.time_ms - time_ms)}`,
      ];
    }),
  );
  return formatColumns([head, ...rows], [0, 1, 2, 8]);
}
