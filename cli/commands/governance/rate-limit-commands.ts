import { Option } from 'commander';
import { NATIVE_DENOM, voucherDenom } from '#chain/ibc/packet.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { AMOUNT_FORMS, parseAmountOf } from '../../client/amount.ts';
import { parseDenom } from '../../client/denom.ts';
import { TokenDependentOption } from '../../client/network/token.ts';
import type { Command } from '../../command.ts';
import { usageError } from '../../terminal/terminal.ts';
import { parseChannelId } from '../ibc/options.ts';
import { parseDuration } from '../peer/duration.ts';
import { type GovernanceFlags, signedCommand, submitGovernance } from './signed-command.ts';

const NO_LIMIT = 'none';
const DAY_MS = 86_400_000;

interface TokenFlags extends GovernanceFlags {
  denom: string;
}

interface LimitFlags extends TokenFlags {
  maxInflow: string;
  maxOutflow: string;
  window: number;
}

export function setRateLimitCommand(): Command {
  const command = signedCommand('set-rate-limit', 'Limit the net flow of a token through an IBC channel', [
    'owner channel-0 --max-inflow 5000pokt --max-outflow 5000pokt --wait',
    'owner channel-0 --denom transfer/channel-0/uatom --max-inflow 1000000 --max-outflow none --window 6h --wait',
  ]);
  // Both are required, so that changing one cannot lift the other by accident.
  return withToken(command)
    .requiredOption('--max-inflow <amount>', `the most that may arrive in a window (${AMOUNT_FORMS}), or ${NO_LIMIT}`)
    .requiredOption('--max-outflow <amount>', `the most that may leave in a window (${AMOUNT_FORMS}), or ${NO_LIMIT}`)
    .addOption(
      new Option('--window <duration>', 'length of the sliding window').argParser(parseDuration).default(DAY_MS, '24h'),
    )
    .action((wanted: string, channel: string, flags: LimitFlags) => {
      const { denom, window: windowMs } = flags;
      const [maxInflow, maxOutflow] = [flags.maxInflow, flags.maxOutflow].map((max) =>
        max === NO_LIMIT ? undefined : parseAmountOf(max, denom),
      );
      if (maxInflow === undefined && maxOutflow === undefined)
        throw usageError('limit at least one direction, or use `potoroo governance remove-rate-limit`');
      const maximums = { max_inflow: maxInflow?.toString() ?? null, max_outflow: maxOutflow?.toString() ?? null };
      return submitGovernance(wanted, flags, (signer) => ({
        message: messages.setRateLimit({ channel, denom, maxInflow, maxOutflow, windowMs, signer }),
        shown: { channel, denom, ...maximums, window_ms: windowMs },
      }));
    });
}

export function removeRateLimitCommand(): Command {
  const description = 'Remove the rate limit of a token on an IBC channel, and forget its flow';
  return withToken(signedCommand('remove-rate-limit', description, ['owner channel-0 --wait'])).action(
    (wanted: string, channel: string, flags: TokenFlags) =>
      submitGovernance(wanted, flags, (signer) => ({
        message: messages.removeRateLimit({ channel, denom: flags.denom, signer }),
        shown: { channel, denom: flags.denom },
      })),
  );
}

function withToken(command: Command): Command {
  const description = "uPOKT, a voucher's name ibc/…, or its path on this chain";
  return command
    .argument('<channel>', 'channel on this chain; `potoroo ibc status` lists them', parseChannelId)
    .addOption(new TokenDependentOption('--denom <token>', description, parseToken).default(NATIVE_DENOM, 'uPOKT'));
}

/** A path can name a voucher before the first one has arrived. */
function parseToken(text: string): string {
  return /^transfer\/channel-\d+\/./.test(text) ? voucherDenom(text) : parseDenom(text);
}
