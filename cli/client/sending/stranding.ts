import type { DryRunResult } from '../../../actors/pocket/api/routes/transactions/dry-run.ts';
import { formatTokens } from '../../../actors/pocket/api/text/amounts.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { signerOf } from '../../../actors/pocket/chain/transactions/message-codecs.ts';
import type { Message } from '../../../actors/pocket/chain/transactions/messages.ts';
import { describeStranding, readFeesToLeave } from '../../../sdk/client/transactions/leaving.ts';
import { RecentChain } from '../../../sdk/client/transactions/recent-chain.ts';
import type { NodeClient } from '../../../sdk/node/node-client.ts';
import { note } from '../../terminal/terminal.ts';
import { unlessUnavailable } from '../text/optional.ts';

/** Warns if a transaction leaves its signer too little to undelegate and withdraw. */
export async function warnOfStranding(
  client: NodeClient,
  message: Message,
  forecast: DryRunResult | null,
): Promise<void> {
  const signer = signerOf(message);
  if (forecast?.result_code === 0 && signer !== null)
    await warnOfRest(client, toHex(signer), BigInt(forecast.balance_after), [message]);
}

/** @param rest the balance once `planned` and any other payments have run */
export async function warnOfRest(
  client: NodeClient,
  address: string,
  rest: bigint,
  planned: readonly Message[] = [],
): Promise<void> {
  const read = async () => readFeesToLeave(client, address, await RecentChain.of(client).params(), planned);
  const warning = describeStranding(rest, (await unlessUnavailable(read())) ?? 0n, formatTokens);
  if (warning !== null) note(`warning: ${warning}`);
}
