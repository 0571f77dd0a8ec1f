import { formatTokens } from '#api/text/amounts.ts';
import { NATIVE_DENOM } from '#chain/ibc/packet.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { ADDRESS_FORMS } from '../../client/address.ts';
import { AMOUNT_FORMS, parseAmountOrAll } from '../../client/amount.ts';
import { withDenom } from '../../client/denom.ts';
import { resolveRecipient } from '../../client/recipient.ts';
import { resolveAmount } from '../../client/sending/whole-balance.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { readAddressFormat } from '../../client/text/display.ts';
import { Command } from '../../command.ts';
import { addressCommand } from './address-command.ts';
import { sendManyCommand } from './send-many/command.ts';

export function accountCommand(): Command {
  return new Command('account')
    .description('Transfer funds between accounts, and convert addresses')
    .examples('potoroo account send alice bob 1.5pokt --wait')
    .addCommand(sendCommand())
    .addCommand(sendManyCommand())
    .addCommand(addressCommand());
}

function sendCommand(): Command {
  return withDenom(withSubmit(new Command('send')))
    .description(
      'Transfer POKT or an IBC voucher. Prints the transaction hash once the node has stored the transaction',
    )
    .argument('<from>', 'key name, address, or path of a key file')
    .argument('<to>', `recipient address: ${ADDRESS_FORMS}`)
    .argument('<amount>', `${AMOUNT_FORMS}, or a voucher's smallest unit; \`all\` leaves nothing`)
    .examples(
      'potoroo account send alice bob 1.5pokt --wait',
      'potoroo account send alice poto1… 1000upokt --memo 4711 --dry-run',
      'potoroo account send alice bob all --dir ./localnet',
    )
    .action(send);
}

async function send(from: string, to: string, text: string, flags: SubmitFlags & { denom?: string }): Promise<void> {
  const asked = parseAmountOrAll(text, flags.denom);
  const recipient = await resolveRecipient(to, flags);
  const isVoucher = flags.denom !== undefined && flags.denom !== NATIVE_DENOM;
  const token = isVoucher ? { denom: flags.denom } : {};
  await submitMessage(from, flags, async ({ address }, client) => {
    const shownRecipient = (await readAddressFormat(client))(recipient);
    const parties = { from: address, to: recipient };
    const build = (amount: bigint) => messages.send({ ...parties, amount, ...token });
    const amount = await resolveAmount(client, asked, { address, ...token, build }, flags);
    const sent = isVoucher ? `${amount} ${flags.denom}` : formatTokens(amount);
    return {
      message: build(amount),
      shown: { ...parties, amount, ...token },
      describeEffect: async () => `${sent} to ${shownRecipient}`,
    };
  });
}
