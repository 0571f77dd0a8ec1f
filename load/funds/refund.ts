import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions } from '#api/client/connection.ts';
import { durationMs } from '#api/client/lifetime.ts';
import { max } from '#chain/encoding/bigint.ts';
import { sumAmounts } from '#chain/state/account.ts';
import type { Message } from '#chain/transactions/messages.ts';
import { CodedError, hasCode, toErrorRecord } from '#runtime/errors.ts';
import type { QueryOptions } from '#sdk/client/queries/options.ts';
import type { QueryClient } from '#sdk/client/queries/query-client.ts';
import type { Delegation } from '#sdk/client/queries/types.ts';
import type { LocalSigner } from '#sdk/client/signer.ts';
import { readPositions } from '#sdk/client/transactions/leaving.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { waitUntilReady } from '#sdk/client/transactions/readiness.ts';
import { sendTransaction } from '#sdk/client/transactions/send.ts';
import { feesOf } from './budget.ts';
import { accountsOf, settlePayments } from './fund.ts';
import type { FundsFile, FundsState } from './funds-file.ts';

/** An account may undelegate, transfer, withdraw and transfer again, and each can lose a race with the load. */
const MAX_ROUNDS = 8;
/** Balances that stay the same for this many block intervals show that the mempools are done with the load. */
const QUIET_BLOCKS = 2;
const MAX_QUIET_POLLS = 60;
/** The fees that an unbonding account keeps: that of its withdrawal, and some for load that is committed late. */
const KEPT_FEES = 4n;

interface Holding {
  readonly account: LocalSigner;
  readonly balance: bigint;
  readonly position: Delegation | undefined;
}

/**
 * Returns all that the accounts can send now. It acts only on the chain's state, so it can be repeated after any crash.
 * @returns the height after which the rest can be withdrawn, or null if nothing is unbonding
 * @throws TX_*, NODE_*
 */
export async function refund(client: QueryClient, file: FundsFile): Promise<number | null> {
  const quietMs = durationMs(QUIET_BLOCKS, await waitUntilReady(client));
  await settlePayments(client, file);
  const accounts = accountsOf(file.state);
  let failures: unknown[] = [];
  for (let round = 0; ; round++) {
    const { height, holdings } = await readHoldings(client, file.state, accounts, quietMs);
    await countReturns(client, file, height, holdings);
    const fees = feesOf(await client.params());
    const steps = holdings.flatMap((holding) => {
      const message = nextMessage(holding, file.state.payer, fees);
      return message === null ? [] : [{ message, account: holding.account }];
    });
    if (steps.length === 0) {
      const entries = holdings.flatMap(({ position }) => position?.entries ?? []);
      return Number(entries.reduce((last, { releaseHeight }) => max(last, releaseHeight), 0n)) || null;
    }
    if (round === MAX_ROUNDS) {
      const reason = failures.length > 0 ? ` (${toErrorRecord(failures[0]).message})` : '';
      const problem = `the account ${steps[0]!.account.address} could not return its funds${reason}`;
      throw new CodedError('FUNDS_UNRETURNED', `${problem}. Run \`potoroo bench refund\` again later`);
    }
    const outcomes = await Promise.allSettled(steps.map(({ message, account }) => sendOnce(client, message, account)));
    failures = outcomes.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
    const outage = failures.find((error) => !hasCode(error, 'TX_REFUSED') && !hasCode(error, 'TX_EXPIRED'));
    if (outage !== undefined) throw outage;
  }
}

function nextMessage(holding: Holding, payer: string, fees: ReturnType<typeof feesOf>): Message | null {
  const { account, balance, position } = holding;
  const signer = account.address;
  if (position?.withdrawable) return messages.withdrawStake({ signer, validator: position.validator });
  if (position?.shares) return messages.undelegateStake({ signer, validator: position.validator, amount: 'all' });
  const amount = balance - fees.transfer - (position === undefined ? 0n : KEPT_FEES * fees.delegation);
  return amount > 0n ? messages.send({ from: signer, to: payer, amount }) : null;
}

/** It does not wait for the expiry of a transaction that the load has made unaffordable. */
async function sendOnce(client: QueryClient, message: Message, account: LocalSigner): Promise<void> {
  const refused = new AbortController();
  const options = { signal: refused.signal, onRefused: () => refused.abort() };
  await sendTransaction(client, message, account, options).catch((error: unknown) => {
    if (!refused.signal.aborted) throw error;
  });
}

/** All are of one height, which is not below that of any payment. */
async function readHoldings(
  client: QueryClient,
  state: FundsState,
  accounts: readonly LocalSigner[],
  quietMs: number,
): Promise<{ height: number; holdings: Holding[] }> {
  const addresses = accounts.map(({ address }) => address);
  const upToDate: CallOptions = { requiredHeight: Math.max(state.height, client.observed.height) };
  for (let poll = 0, earlier = ''; ; poll++) {
    const height = Number(await client.height(upToDate));
    const at: QueryOptions = height === 0 ? {} : { height };
    const balances = await client.balancesOf(addresses, at);
    if (balances.join() === earlier || poll === MAX_QUIET_POLLS) {
      const reading = accounts.map(async (account, index) => {
        const [position] = state.has_delegations ? await readPositions(client, account.address, at) : [];
        return { account, balance: balances[index]!, position };
      });
      return { height, holdings: await Promise.all(reading) };
    }
    earlier = balances.join();
    await sleep(quietMs);
  }
}

/** What has neither returned nor remains was a fee. The payer's balance cannot tell: other shards change it too. */
async function countReturns(
  client: QueryClient,
  { state, update }: FundsFile,
  height: number,
  holdings: readonly Holding[],
): Promise<void> {
  const own = new Set(holdings.map(({ account }) => account.address));
  const range = { address: state.payer, fromHeight: state.height + 1, toHeight: height, allowPruned: true };
  let returned = 0n;
  if (height > state.height && state.outstanding > 0n) {
    for await (const { counterparty, amount } of client.balanceChanges({ ...range, reason: 'transfer' }))
      if (own.has(counterparty) && amount > 0n) returned += amount;
  }
  const left = holdings.filter(({ balance, position }) => balance > state.dust || position !== undefined);
  let outstanding = 0n;
  for (const { balance, position } of left)
    outstanding += balance + (position === undefined ? 0n : position.value + sumAmounts(position.entries));
  // Staking rewards lower the fees.
  const fees = max(0n, state.fees + state.outstanding - returned - outstanding);
  // No payment is pending, and no account can afford a transfer, whatever the mempools still hold.
  await update({ height, fees, outstanding, ...(left.length === 0 && { urls: null }) });
}
