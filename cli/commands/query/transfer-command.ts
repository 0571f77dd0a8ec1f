import { setTimeout as delay } from 'node:timers/promises';
import { getTransfer, type Transfer, type TransferStep } from '#api/routes/ibc-transfers.ts';
import { explainState, formatPacketId, nameState, parsePacketId } from '#api/text/transfers.ts';
import { CodedError } from '#runtime/errors.ts';
import { formatDenom } from '../../client/denom.ts';
import { withQueryClient } from '../../client/query-node.ts';
import { type CommonFlags, withNode } from '../../client/resolve-node.ts';
import { formatReason, nameDirection, summarizeTransfer } from '../../client/text/transfers.ts';
import { Command } from '../../command.ts';
import { formatFields, quoted } from '../../terminal/columns.ts';
import { note, print, printJson, usageError } from '../../terminal/terminal.ts';
import { parseDuration } from '../peer/duration.ts';

/** A relayer needs a block of each chain for every step. */
const POLL_MS = 500;
/** The default timeout of a transfer, and time for its refund. */
const DEFAULT_WAIT_MS = 900_000;
const NAME_WIDTH = 9;

interface Flags extends CommonFlags {
  incoming?: boolean;
  wait?: boolean;
  timeout?: number;
}

export function transferCommand(): Command {
  return withNode(new Command('transfer'))
    .description('Show the state of an IBC transfer, its reason and its transactions')
    .argument(
      '<packet>',
      'channel on this chain and sequence, as `potoroo ibc transfer --wait` and `query tx` print them',
    )
    .option('--incoming', 'a packet that the other chain sent')
    .option('--wait', 'wait while it is pending, and fail unless it is delivered')
    .option('--timeout <duration>', 'the longest wait (default: 15m)', parseDuration)
    .jsonOption()
    .examples('potoroo query transfer channel-0/5 --wait', 'potoroo query transfer channel-0/2 --incoming')
    .action(async (text: string, flags: Flags) => {
      const packet = parsePacketId(text);
      if (packet === null) throw usageError('<packet> must be a channel and a sequence, such as channel-0/5');
      await withQueryClient(flags, async (client) => {
        const read = () => client.call(getTransfer, { ...packet, direction: flags.incoming ? 'in' : 'out' });
        const transfer = await (flags.wait ? awaitEnd(read, flags.timeout ?? DEFAULT_WAIT_MS) : read());
        if (flags.json) printJson(transfer);
        else print(formatTransfer(transfer));
        if (flags.wait) requireDelivered(transfer);
      });
    });
}

async function awaitEnd(read: () => Promise<Transfer>, waitMs: number): Promise<Transfer> {
  const deadlineMs = performance.now() + waitMs;
  let transfer = await read();
  if (transfer.state === 'pending') note('Waiting for a relayer …');
  while (transfer.state === 'pending' && performance.now() < deadlineMs) {
    await delay(POLL_MS);
    transfer = await read();
  }
  return transfer;
}

/** @throws IBC_NOT_DELIVERED, IBC_OUTCOME_UNKNOWN */
function requireDelivered(transfer: Transfer): void {
  const { state } = transfer;
  if (state === 'delivered') return;
  if (state === 'refused' || state === 'timed_out')
    throw new CodedError('IBC_NOT_DELIVERED', summarizeTransfer(transfer), { state });
  throw new CodedError('IBC_OUTCOME_UNKNOWN', `${explainState(transfer)} Do not send it again yet.`, { state });
}

function formatTransfer(transfer: Transfer): string[] {
  const { direction, state, reason, refunded, tokens, timeout_ns, sent, settled, chain_id } = transfer;
  const fields = {
    packet: `${formatPacketId(transfer)} (${nameDirection(transfer)})`,
    state: `${nameState(transfer)}. ${explainState(transfer)}`,
    ...(reason !== '' && { reason: formatReason(reason) }),
    chain: `${quoted(chain_id)}, through its ${transfer.counterparty_channel_id}`,
    ...(tokens && {
      amount: `${tokens.amount} ${formatDenom(tokens.denom)}`,
      from: quoted(tokens.sender),
      to: quoted(tokens.receiver),
      ...(tokens.memo !== '' && { memo: quoted(tokens.memo) }),
    }),
    ...(state === 'pending' && timeout_ns !== null && { timeout: formatTime(Number(BigInt(timeout_ns) / 1_000_000n)) }),
    ...(direction === 'out' && { sent: formatStep(sent) }),
    ...(state !== 'pending' && { [refunded ? 'refunded' : 'settled']: formatStep(settled) }),
  };
  return formatFields(fields, NAME_WIDTH);
}

function formatStep(step: TransferStep | null): string {
  if (step === null) return 'in a block that this node does not have';
  return `${formatTime(step.timestamp_ms)}, height ${step.height}, transaction ${step.hash ?? 'unknown'}`;
}

function formatTime(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
