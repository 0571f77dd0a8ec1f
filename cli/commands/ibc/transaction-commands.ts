import { create } from '@bufbuild/protobuf';
import { getParam } from '#api/routes/governance/governance.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { MsgRecoverClientSchema } from '#chain/gen/ibc/client_pb.ts';
import { NATIVE_DENOM } from '#chain/ibc/packet.ts';
import { NS_PER_MS } from '#chain/ibc/tendermint/time.ts';
import { DEFAULT_TRANSFER_TIMEOUT_MS } from '#chain/transactions/rows/ibc.ts';
import { CodedError } from '#runtime/errors.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { withoutName } from '../../client/address.ts';
import { AMOUNT_FORMS, parseAmountOrAll } from '../../client/amount.ts';
import { withDenom } from '../../client/denom.ts';
import { queryNode } from '../../client/query-node.ts';
import { resolveAmount } from '../../client/sending/whole-balance.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { usageError } from '../../terminal/terminal.ts';
import { parseDuration } from '../peer/duration.ts';
import { requireWithinLimit } from './limits-command.ts';
import { parseChannelId, parseClientId } from './options.ts';

interface TransferFlags extends SubmitFlags {
  denom?: string;
  timeout?: number;
}

export function transferCommand(): Command {
  return withDenom(withSubmit(new Command('transfer').option('--memo <text>', 'text for the other chain')))
    .description('Send tokens to an account on another chain')
    .argument('<from>', 'key name, address, or path of a key file')
    .argument('<channel>', 'channel on this chain; `potoroo ibc status` lists them', parseChannelId)
    .argument(
      '<receiver>',
      "address on the other chain; not a key's name, because a key may have another address there",
    )
    .argument('<amount>', `${AMOUNT_FORMS}, or a voucher's smallest unit; \`all\` leaves nothing`)
    .option(
      '--timeout <duration>',
      'refund the tokens unless they arrive within this time (default: 10m)',
      parseDuration,
    )
    .notes(`
--wait ends when this chain has committed the transfer, and prints its packet, which is then pending. A relayer delivers
it, or brings the tokens back if it is refused or times out. \`potoroo query transfer PACKET --wait\` waits for that.
`)
    .examples(
      'potoroo ibc transfer alice channel-0 cosmos1… 1.5pokt --wait',
      'potoroo ibc transfer alice channel-0 cosmos1… 5 --denom ibc/27394FB0… --timeout 1h',
    )
    .action(async (from: string, channel: string, receiver: string, amountText: string, flags: TransferFlags) => {
      const { denom = NATIVE_DENOM, timeout = DEFAULT_TRANSFER_TIMEOUT_MS, memo = '' } = flags;
      const asked = parseAmountOrAll(amountText, denom);
      if ((await withoutName(receiver, flags)) !== receiver)
        throw usageError(`${receiver} is the name of a key on this chain. Give the address on the other chain`);
      // The memo goes into the packet, and not into the transaction.
      const terms = { ...flags, memo: undefined };
      await submitMessage(from, terms, async ({ address }, client) => {
        const timeoutMs = Date.now() + timeout;
        const fields = { from: address, channel, receiver, denom };
        const build = (amount: bigint) =>
          messages.ibcTransfer({ ...fields, amount, timeout: new Date(timeoutMs), memo });
        const amount = await resolveAmount(client, asked, { address, denom, build }, terms);
        if (!flags.generateOnly && flags.group === undefined) await requireWithinLimit(client, { ...fields, amount });
        return {
          message: build(amount),
          shown: { ...fields, amount, timeout_ns: String(BigInt(timeoutMs) * NS_PER_MS) },
        };
      });
    });
}

export function recoverCommand(): Command {
  return withSubmit(new Command('recover'))
    .description('Replace an expired or frozen client with an active one. Only ibc_recovery_address may sign')
    .argument('<client>', 'the expired or frozen client', parseClientId)
    .argument('<substitute>', 'an active client of the same chain, from `potoroo ibc create-client`', parseClientId)
    .option('--from <key>', 'key name, address, or path of a key file (default: the key of ibc_recovery_address)')
    .notes("The substitute decides what the client's channels accept from now on. Use one that you created yourself.")
    .examples('potoroo ibc recover 07-tendermint-0 07-tendermint-1 --wait')
    .action(async (client: string, substitute: string, flags: SubmitFlags & { from?: string }) => {
      const recover = create(MsgRecoverClientSchema, { subjectClientId: client, substituteClientId: substitute });
      await submitMessage(flags.from ?? (await recoveryAddress(flags)), flags, ({ address }) => ({
        message: { type: 'utility.MessageIbc', messages: [recover], signer: fromHex(address) },
        shown: { from: address, client, substitute },
      }));
    });
}

async function recoveryAddress(flags: SubmitFlags): Promise<string> {
  const request = { param_name: 'ibc_recovery_address' };
  const param = await queryNode(flags, (client) => client.call(getParam, request));
  // Any other text would be taken for the name of a key, or the path of a file.
  if (/^[0-9a-f]{40}$/.test(param.parameter_value)) return param.parameter_value;
  const fix = 'Its owner can set it with `potoroo governance`';
  throw new CodedError(
    'IBC_RECOVERY_DISABLED',
    `ibc_recovery_address is empty, so nobody may recover a client. ${fix}.`,
  );
}
