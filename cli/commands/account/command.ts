import { NATIVE_DENOM } from '../../../actors/pocket/chain/ibc/packet.ts';
import * as messages from '../../../sdk/client/transactions/messages.ts';
import { ADDRESS_FORMS, resolveAddress } from '../../client/address.ts';
import { parseAmountOf } from '../../client/amount.ts';
import { withDenom } from '../../client/denom.ts';
import { type SubmitFlags, submitMessage, withSubmit } from '../../client/submit.ts';
import { Command } from '../../command.ts';
import { addressCommand } from './address-command.ts';
import { sendManyCommand } from './send-many/command.ts';

export function accountCommand(): Command {
  return new Command('account')
    .description('Transfer funds between accounts, and convert addresses')
    .examples('potoroo account send alice 00c7… 1000 --wait')
    .addCommand(sendCommand())
    .addCommand(sendManyCommand())
    .addCommand(addressCommand());
}

function sendCommand(): Command {
  return withDenom(withSubmit(new Command('send')))
    .description(
      'Transfer uPOKT or an IBC voucher. Prints the transaction hash once the node has stored the transaction',
    )
    .argument('<from>', 'key name, address, or path of a key file')
    .argument('<to>', `recipient address: ${ADDRESS_FORMS}`)
    .argument('<amount>', "amount in uPOKT, or in the voucher's smallest unit; a whole number")
    .examples(
      'potoroo account send alice 5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa 1000 --wait',
      'potoroo account send alice 5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa 1000 --dry-run',
      'potoroo account send 0554f492a74730076d738a63bf7a4a8e581dbc15 5e9c4ab5ae2e2d4f3dbb0f1e0a83d0e4c1a3f7aa 1 --dir ./localnet',
    )
    .action(send);
}

async function send(from: string, to: string, amount: string, flags: SubmitFlags & { denom?: string }): Promise<void> {
  const recipient = await resolveAddress(to, flags);
  const isVoucher = flags.denom !== undefined && flags.denom !== NATIVE_DENOM;
  const tokens = { amount: parseAmountOf(amount, flags.denom), ...(isVoucher && { denom: flags.denom }) };
  await submitMessage(from, flags, (key) => ({
    message: messages.send({ from: key.address, to: recipient, ...tokens }),
    shown: { from: key.address, to: recipient, ...tokens },
  }));
}
