import { Option } from 'commander';
import { parseAmount } from '../../../actors/pocket/chain/encoding/amounts.ts';
import { requiredDeposit } from '../../../actors/pocket/chain/state/referenda/referendum.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import { submitReferendum } from '../../../sdk/client/transactions/messages.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { activationHeightOf } from '../../client/propose.ts';
import { requireRule } from '../../client/require-rule.ts';
import type { Made } from '../../client/submit.ts';
import { note, usageError } from '../../terminal/terminal.ts';

export function maxDepositOption(): Option {
  const description = 'the most to deposit for the referendum (default: the current deposit)';
  return new Option('--max-deposit <upokt>', description).argParser(parseAmount);
}

/** Builds the submission of a referendum, and says what it costs. @throws USAGE, TX_* */
export async function toSubmission(
  client: NodeClient,
  fields: { signer: string; title: string; messages: readonly Message[]; maxDeposit: bigint | undefined },
): Promise<Made> {
  await requireRule(client, 'referenda');
  const params = await client.params();
  const param = (name: string): bigint => BigInt(params.get(name)!);
  const earliest = (await client.height()) + 2n + param('referendum_blocks') + param('referendum_delay_blocks');
  for (const activation of fields.messages.map(activationHeightOf).filter((height) => height !== 0n)) {
    if (activation <= earliest)
      throw usageError(`the referendum cannot be executed before height ${earliest}. Name a later height`);
    note(`it must be executed between about height ${earliest} and height ${activation}`);
  }
  const deposit = requiredDeposit(param('referendum_deposit'), (await client.referenda({ status: 'open' })).length);
  const { title, maxDeposit = deposit } = fields;
  note(`the deposit is ${deposit} uPOKT. It is burned unless ${param('referendum_quorum')}% of all stake votes yes`);
  return { message: submitReferendum({ ...fields, maxDeposit }), shown: { title, max_deposit: maxDeposit } };
}
