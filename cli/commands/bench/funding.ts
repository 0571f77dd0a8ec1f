import { formatTokens, setTokenName } from '#api/text/amounts.ts';
import { formatParam } from '#api/text/params.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { keyWithoutBech32, openKey } from '#cli/client/find-key.ts';
import type { TargetFlags } from '#cli/client/resolve-node.ts';
import type { ReviewFlags } from '#cli/client/review/options.ts';
import { readHazards } from '#cli/client/review/read-hazards.ts';
import { refuseHazards } from '#cli/client/review/refuse-hazards.ts';
import { signerOf } from '#cli/client/sender.ts';
import { confirmSigning, note } from '#cli/terminal/terminal.ts';
import { type Demand, planBudget } from '#load/funds/budget.ts';
import { accountsOf, CONNECTIONS, checkReferendum, type Funding, fund, newFundsState } from '#load/funds/fund.ts';
import { type FundsFile, type FundsState, refuseUnreturned, withFundsFile } from '#load/funds/funds-file.ts';
import type { Network } from '#load/funds/network.ts';
import type { WorkloadPlan } from '#load/generator/plan.ts';
import type { Funds } from '#load/record/run.ts';
import { CodedError, toErrorRecord } from '#runtime/errors.ts';
import { toDryRun } from '#sdk/client/queries/results.ts';
import { tryDryRun } from '#sdk/client/transactions/forecast.ts';
import { send } from '#sdk/client/transactions/messages.ts';
import { prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import { type NodeClient, withClient } from '#sdk/node/node-client.ts';
import { fundsOf, refundAndAdvise, refundLine, unreturnedError } from './refund-command.ts';

/**
 * States the cost of a run and asks, funds its accounts, and returns their funds however `run` ends.
 * @param watchInterrupt is called before anything is spent. From then on, Ctrl-C must not end the process
 * @throws INSUFFICIENT_FUNDS, MIX_IMPOSSIBLE, FUNDS_UNRETURNED, INTERRUPTED, and the errors of keys and nodes
 */
export function withFunds<T>(
  network: Network,
  demand: Demand,
  flags: TargetFlags & ReviewFlags & { from: string; out: string; yes: boolean },
  watchInterrupt: () => AbortSignal,
  run: (plan: WorkloadPlan) => Promise<T>,
): Promise<{ result: T; funds: Funds; unreturned: CodedError | null }> {
  const fundAndRun = async (client: NodeClient) => {
    setTokenName(network.token);
    refuseUnreturned(flags.out);
    const budget = planBudget(network, demand);
    await checkReferendum(client, network, demand);
    const key = await openKey(await keyWithoutBech32(flags.from, flags, () => client.addressPrefix()), flags);
    const funding = { network, demand, budget, payer: { ...signerOf(key), address: key.address } };
    const state = newFundsState(funding);
    await reviewCost(client, funding);
    await reviewAsOnePayment(client, funding, state, flags);
    await confirmSigning('Fund the run?', flags);
    return withFundsFile(flags.out, state, async (file) => {
      const signal = watchInterrupt();
      await file.update({});
      note(`funding ${budget.accounts} accounts. If the run is killed, return their funds: ${refundLine(flags.out)}`);
      const result = await fund(client, file, funding, signal)
        .then(run)
        .catch(async (error: unknown) => {
          const unreturned = await returnFunds(client, file, flags.out);
          if (unreturned !== null) note(`error ${unreturned.code}: ${unreturned.message}`);
          throw error;
        });
      const unreturned = await returnFunds(client, file, flags.out);
      return { result, funds: fundsOf(file.state), unreturned };
    });
  };
  return withClient(network.urls.join(), fundAndRun, { connections: CONNECTIONS, networkId: network.id });
}

/** @returns why funds are left, or null if all are back */
async function returnFunds(client: NodeClient, file: FundsFile, directory: string): Promise<CodedError | null> {
  try {
    return (await refundAndAdvise(client, file, directory)).unreturned;
  } catch (error) {
    const { code, message } = toErrorRecord(error);
    return unreturnedError(`the funds are not all back (${code}: ${message})`, directory, 'later');
  }
}

/** The review that every command makes, of all that leaves the payer. @throws as refuseHazards */
async function reviewAsOnePayment(
  client: NodeClient,
  { budget, payer }: Funding,
  state: FundsState,
  flags: TargetFlags & ReviewFlags,
): Promise<void> {
  const amount = budget.maxCost + budget.maxLocked - budget.fundingFee;
  const message = send({ from: payer.address, to: accountsOf(state)[0]!.address, amount });
  const result = await tryDryRun(client, await prepareTransaction(client, message, {}));
  const hazards = await readHazards(client, [message], { forecast: result && toDryRun(result) }, flags);
  await refuseHazards(hazards, flags, await client.addressPrefix());
}

async function reviewCost(client: NodeClient, { network, demand, budget, payer }: Funding): Promise<void> {
  const { maxCost, maxLocked, delegation } = budget;
  const prefix = await client.addressPrefix();
  const shown = toBech32(payer.address, prefix);
  note(`The run costs ${shown} at most ${formatTokens(maxCost)} on ${network.id}. What it does not spend returns.`);
  if (delegation !== null) {
    const { params, blockIntervalMs } = network;
    const blocks = Number(params.get('validator_unstaking_blocks')) + Number(params.get('validator_epoch_blocks'));
    const period = formatParam('validator_unstaking_blocks', String(blocks), blockIntervalMs);
    note([
      `It also delegates up to ${formatTokens(maxLocked)} to the validator ${toBech32(delegation.validator, prefix)}.`,
      `That can be slashed, and stays locked for up to ${period} after the run. An idle chain takes longer.`,
    ]);
  }
  if (demand.mix.vote) note(`Its accounts abstain in referendum ${demand.referendum}.`);
  const balance = await client.balance(payer.address);
  if (balance >= maxCost + maxLocked) return;
  const problem = `${shown} has ${formatTokens(balance)}, and the run needs ${formatTokens(maxCost + maxLocked)}`;
  throw new CodedError('INSUFFICIENT_FUNDS', `${problem}. Fund it, or lower --rate or --seconds`);
}
