import { followCursor } from '#api/client/paging.ts';
import { listTokenBalances } from '#api/routes/ibc.ts';
import { formatTokens } from '#api/text/amounts.ts';
import { NATIVE_DENOM } from '#chain/ibc/packet.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError } from '#runtime/errors.ts';
import { tryDryRun } from '#sdk/client/transactions/forecast.ts';
import { feeOf, prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import { note } from '../../terminal/terminal.ts';
import { formatDenom } from '../denom.ts';
import { prepareOptionsOf, type SubmitFlags } from '../submit.ts';

interface Spending {
  readonly address: string;
  readonly denom?: string | undefined;
  /** So many further fees stay in the account. */
  readonly keptFees?: bigint;
  build(amount: bigint): Message;
}

/** The amount to sign for. `all` is the committed balance less the transaction's cost. @throws INSUFFICIENT_FUNDS */
export async function resolveAmount(
  client: NodeClient,
  asked: bigint | 'all',
  spending: Spending,
  flags: SubmitFlags,
): Promise<bigint> {
  if (asked !== 'all') return asked;
  const { address, denom = NATIVE_DENOM } = spending;
  const isNative = denom === NATIVE_DENOM;
  const amount = await (isNative ? readSpendable(client, spending, flags) : readVoucher(client, address, denom));
  if (amount <= 0n)
    throw new CodedError('INSUFFICIENT_FUNDS', `${address} has no ${formatDenom(denom)} to spare. Fund it first`);
  note(`all is ${isNative ? formatTokens(amount) : `${amount} ${denom}`}`);
  return amount;
}

async function readSpendable(
  client: NodeClient,
  { address, keptFees = 0n, build }: Spending,
  flags: SubmitFlags,
): Promise<bigint> {
  const balance = await client.balance(address);
  // A member pays the fees of a group.
  if (balance === 0n || flags.group !== undefined) return balance;
  const draft = await prepareTransaction(client, build(balance), prepareOptionsOf(flags));
  const rest = balance - (1n + keptFees) * feeOf(draft, await client.params());
  // Growth costs the same for any amount, but only an amount that leaves enough for it has a forecast.
  for (const amount of [rest / 2n, 1n].filter((one) => one > 0n)) {
    const forecast = await tryDryRun(client, { ...draft, message: build(amount) });
    if (forecast?.result_code === 0) return rest - BigInt(forecast.cost.state_growth);
  }
  return rest;
}

async function readVoucher(client: NodeClient, address: string, denom: string): Promise<bigint> {
  for await (const one of followCursor(client, listTokenBalances, { address }, (page) => page.balances))
    if (one.denom === denom) return BigInt(one.amount);
  return 0n;
}
