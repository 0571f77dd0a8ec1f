import { randomBytes } from 'node:crypto';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { hasRule } from '#chain/governance/versions.ts';
import { sumAmounts } from '#chain/state/account.ts';
import { MAX_BATCH_MESSAGES } from '#chain/transactions/rows/batch.ts';
import { hasCode } from '#runtime/errors.ts';
import type { QueryClient } from '#sdk/client/queries/query-client.ts';
import { type LocalSigner, signerFromKey } from '#sdk/client/signer.ts';
import { checkSucceeded } from '#sdk/client/transactions/await-commit.ts';
import * as messages from '#sdk/client/transactions/messages.ts';
import { sendTransaction, signForStorage, submitStored } from '#sdk/client/transactions/send.ts';
import { decodeTransaction } from '#sdk/client/transactions/sign.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { publicKeyOf, sign } from '#wasm/ed25519/ed25519.ts';
import { loadAccounts } from '../generator/accounts.ts';
import type { WorkloadPlan } from '../generator/plan.ts';
import { type Budget, type Demand, impossibleMix, planBudget } from './budget.ts';
import { type FundsFile, type FundsState, withFundsFile } from './funds-file.ts';
import type { Network } from './network.ts';

/** A fifth of what a mempool takes from one sender, who may be paying for other shards too. */
const ROUND_ACCOUNTS = 2_048;
/** Enough for the transactions of a round to wait for their block together. */
export const CONNECTIONS = 256;

/** A run that has passed its checks, and has spent nothing yet. */
export interface Funding {
  readonly network: Network;
  readonly demand: Demand;
  readonly budget: Budget;
  readonly payer: LocalSigner;
}

export function newFundsState({ network, budget, payer }: Funding): FundsState {
  return {
    format: 1,
    network_id: network.id,
    token: network.token,
    payer: payer.address,
    seed: toHex(randomBytes(32)),
    urls: [...network.urls],
    accounts: budget.accounts,
    has_delegations: budget.delegation !== null,
    dust: budget.maxFees.transfer,
    pending: [],
    height: 0,
    max_cost: budget.maxCost,
    fees: 0n,
    outstanding: 0n,
  };
}

export function accountsOf({ seed, accounts }: FundsState): LocalSigner[] {
  return loadAccounts(fromHex(seed), accounts).map(({ seed, address }) => ({
    address: toHex(address),
    publicKey: publicKeyOf(seed),
    sign: (bytes) => sign(seed, bytes),
  }));
}

/**
 * Pays the accounts, and gives voters a delegation. The plan has the secret seed.
 * @param signal ends it between two steps, when no payment is pending
 * @throws TX_*, NODE_*, the signal's reason
 */
export async function fund(
  client: QueryClient,
  file: FundsFile,
  funding: Funding,
  signal?: AbortSignal,
): Promise<WorkloadPlan> {
  const { network, demand, budget, payer } = funding;
  const { balance, fundingFee, maxFees, delegation } = budget;
  const hasMaxFee = hasRule(network.protocolVersion, 'memoAndMaxFee');
  const accounts = accountsOf(file.state);
  for (const round of split(accounts, ROUND_ACCOUNTS)) {
    const signing = split(round, hasRule(network.protocolVersion, 'batches') ? MAX_BATCH_MESSAGES : 1).map((some) => {
      const transfers = some.map(({ address }) => messages.send({ from: payer.address, to: address, amount: balance }));
      const message = some.length > 1 ? messages.batch({ signer: payer.address, messages: transfers }) : transfers[0]!;
      const maxFee = hasMaxFee ? fundingFee * BigInt(some.length) || 1n : null;
      return signForStorage(client, message, payer, { maxFee });
    });
    await file.update({ pending: await Promise.all(signing) });
    const [failure] = await settlePayments(client, file);
    if (failure !== undefined) throw failure;
    signal?.throwIfAborted();
  }
  if (demand.mix.vote) {
    const delegate = (account: LocalSigner) =>
      sendTransaction(client, messages.delegateStake({ signer: account.address, ...delegation! }), account, {});
    await Promise.all(accounts.map(delegate));
    signal?.throwIfAborted();
  }
  return {
    networkId: network.id,
    txWindowBlocks: network.txWindowBlocks,
    seed: fromHex(file.state.seed),
    accounts: budget.accounts,
    mix: demand.mix,
    mixSeed: demand.mixSeed,
    ...(hasMaxFee && { maxFees: Object.fromEntries(Object.entries(maxFees).map(([kind, fee]) => [kind, fee || 1n])) }),
    ...(delegation && { delegation: { validators: [fromHex(delegation.validator)], amount: delegation.amount } }),
    ...(demand.referendum !== undefined && { referendum: demand.referendum }),
  };
}

/**
 * Submits the pending payments until none can be committed any more, and counts them. After a crash, that is much
 * quicker than to let them expire.
 * @returns the errors of those that have not paid
 * @throws TX_NOT_COMMITTED, NODE_*
 */
export async function settlePayments(client: QueryClient, file: FundsFile): Promise<unknown[]> {
  let { pending, height, fees, outstanding } = file.state;
  const failures: unknown[] = [];
  const settling = pending.map(async (stored) => {
    try {
      const committed = await submitStored(client, stored);
      fees += committed.cost?.total ?? committed.fee;
      outstanding += sumAmounts(committed.payments);
      height = Math.max(height, Number(committed.height));
      checkSucceeded(committed);
    } catch (error) {
      failures.push(error);
      if (hasCode(error, 'TX_REFUSED') || hasCode(error, 'TX_EXPIRED')) return;
      // A pruned node cannot tell the outcome. That spoils the count, but must not hold up the refund.
      const { validUntilHeight } = decodeTransaction(stored.bytes);
      if (!hasCode(error, 'TX_NOT_COMMITTED') || client.observed.height <= validUntilHeight) throw error;
      height = Math.max(height, Number(validUntilHeight));
    }
  });
  await Promise.all(settling);
  await file.update({ pending: [], height, fees, outstanding });
  return failures;
}

/** @throws MIX_IMPOSSIBLE */
export async function checkReferendum(client: QueryClient, network: Network, demand: Demand): Promise<void> {
  const { mix, referendum: id, seconds } = demand;
  if (!mix.vote) return;
  if (id === undefined)
    throw impossibleMix('votes count in a real referendum', 'Name an open one with --referendum, or change --mix');
  const referendum = await client.referendum(id);
  const lastHeight = client.observed.height + (1_000 * seconds) / network.blockIntervalMs;
  if (referendum?.status !== 'voting' || referendum.endHeight < lastHeight)
    throw impossibleMix(`referendum ${id} is not open for the ${seconds} s of the run`, 'Name another one');
}

/** Funds a run on a throwaway network, and opens a poll for its votes. @param directory is removed with the network */
export function fundLocally(
  network: Network,
  demand: Demand,
  payerSeed: Uint8Array,
  directory: string,
): Promise<WorkloadPlan> {
  const [budget, payer] = [planBudget(network, demand), signerFromKey(payerSeed)];
  const fundThrough = async (client: QueryClient): Promise<WorkloadPlan> => {
    const referendum = demand.mix.vote ? await openPoll(client, network, payer) : undefined;
    const funding = { network, demand: { ...demand, referendum }, budget, payer };
    await checkReferendum(client, network, funding.demand);
    return withFundsFile(directory, newFundsState(funding), (file) => fund(client, file, funding));
  };
  return withClient(network.urls.join(), fundThrough, { connections: CONNECTIONS });
}

async function openPoll(client: QueryClient, { params }: Network, payer: LocalSigner): Promise<bigint> {
  const maxDeposit = BigInt(params.get('referendum_deposit')!);
  const poll = messages.submitReferendum({ signer: payer.address, title: 'Benchmark', maxDeposit });
  const { created } = await sendTransaction(client, poll, payer, {});
  return BigInt(created[0]!.replace('referendum-', ''));
}

function split<T>(items: readonly T[], size: number): T[][] {
  return Array.from({ length: Math.ceil(items.length / size) }, (_, at) => items.slice(at * size, (at + 1) * size));
}
