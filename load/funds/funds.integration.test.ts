import assert from 'node:assert/strict';
import { cpSync, existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { seededRandom } from '#runtime/random.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { signerFromKey } from '#sdk/client/signer.ts';
import { send } from '#sdk/client/transactions/messages.ts';
import { sendTransaction } from '#sdk/client/transactions/send.ts';
import { NodeClient } from '#sdk/node/node-client.ts';
import { seedsIn } from '#test/support/networks/account-seeds.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { planBudget } from './budget.ts';
import { accountsOf, checkReferendum, fund, newFundsState } from './fund.ts';
import { refuseUnreturned, withFundsFile } from './funds-file.ts';
import { readNetwork } from './network.ts';
import { refund } from './refund.ts';

const CRASHES = 24;
const chain = await TestNetwork.start(temporaryDirectory());
after(() => chain.stop());
const client = chain.client(1);
const network = await readNetwork([client.url]);
const payer = signerFromKey(seedsIn(chain.layout.accounts)[0]!);
const demand = { mix: { transfer: 9, vote: 1 }, mixSeed: 0, accounts: 3, requests: 1_000, seconds: 1 };
const funding = { network, demand, budget: planBudget(network, demand), payer };

/**
 * A transaction that has lost a race is given up only after some blocks. This thread makes them, so that they cannot
 * outrun it when it lacks CPU time, and let its transactions expire.
 */
const withBlocks = <T>(work: Promise<T>): Promise<T> => chain.advanceDuring(work, { pauseMs: 100 });

const refundOne = (directory: string) =>
  withFundsFile(directory, null, async (file) => ({ releaseHeight: await refund(client, file), ...file.state }));

/** A run that stops for ever after sending this many requests. Returns a copy of its directory at that moment. */
function runUntil(lastRequest: number): Promise<{ directory: string; requests: number }> {
  const [live, directory] = [temporaryDirectory(), temporaryDirectory()];
  const own = new NodeClient(client.url, { connections: 64 });
  let requests = 0;
  return new Promise((resolve, reject) => {
    const end = (): void => {
      if (existsSync(join(live, 'funds.json'))) cpSync(join(live, 'funds.json'), join(directory, 'funds.json'));
      resolve({ directory, requests });
    };
    own.requestJson = (...request) => {
      if (++requests > lastRequest) return new Promise(() => undefined);
      const response = NodeClient.prototype.requestJson.apply(own, request) as Promise<never>;
      if (requests === lastRequest) end();
      return response;
    };
    withFundsFile(live, newFundsState(funding), async (file) => {
      await fund(own, file, funding);
      assert.equal(statSync(join(live, 'funds.json')).mode & 0o777, 0o600);
      assert.throws(() => refuseUnreturned(live), { code: 'FUNDS_UNRETURNED' });
      // This load races with the refund.
      for (const [index, from] of accountsOf(file.state).entries()) {
        const to = accountsOf(file.state).at(index - 1)!.address;
        sendTransaction(own, send({ from: from.address, to, amount: 1n }), from, {}).catch(() => undefined);
      }
      await refund(own, file);
    }).then(end, reject);
  });
}

test('a refund reports what is unbonding, and returns it at the release height', async () => {
  // From here on only this run makes blocks, and too few for an unbonding period.
  await chain.advanceUntil('an empty mempool', async () => (await chain.pending(1)) === 0);
  const [directory, before] = [temporaryDirectory(), await client.balance(payer.address)];
  await withFundsFile(directory, newFundsState(funding), (file) => fund(client, file, funding));
  const { fees, outstanding, urls, releaseHeight } = await refundOne(directory);
  assert.ok(outstanding >= BigInt(demand.accounts) * funding.budget.delegation!.amount, `${outstanding} are left`);
  assert.deepEqual([urls, await client.balance(payer.address)], [network.urls, before - fees - outstanding]);

  await chain.advanceTo(releaseHeight!);
  const final = await refundOne(directory);
  assert.deepEqual([final.outstanding, final.urls, final.releaseHeight], [0n, null, null]);
  assert.equal(await client.balance(payer.address), before - final.fees);
});

test('after a crash at any request, the payer has paid exactly what the runs report', async () => {
  const before = await client.balance(payer.address);
  const whole = await withBlocks(runUntil(Number.POSITIVE_INFINITY));
  const { fraction } = seededRandom(BigInt(process.env.SEED ?? 1));
  const points = Array.from({ length: CRASHES }, (_, at) => Math.ceil((whole.requests * (at + fraction())) / CRASHES));
  const runs = [whole, ...(await withBlocks(Promise.all(points.map(runUntil))))];
  const directories = runs.map(({ directory }) => directory).filter((one) => existsSync(join(one, 'funds.json')));
  const refundAll = async () => {
    const states = await withBlocks(Promise.all(directories.map(refundOne)));
    const taken = states.reduce((sum, { fees, outstanding }) => sum + fees + outstanding, 0n);
    assert.equal(before - (await client.balance(payer.address)), taken);
    for (const { fees, max_cost } of states) assert.ok(fees > 0n && fees <= max_cost, `${fees} of ${max_cost}`);
    return states;
  };

  const unbonding = (await refundAll()).filter(({ outstanding }) => outstanding > 0n);
  assert.ok(unbonding.every(({ urls, releaseHeight }) => urls && releaseHeight));
  await chain.advanceTo(Math.max(...unbonding.map(({ releaseHeight }) => releaseHeight!)));
  const final = await refundAll();
  assert.ok(final.every(({ outstanding, urls }) => outstanding === 0n && urls === null));

  // A node that wrongly reports empty accounts costs nothing.
  const last = await withFundsFile(directories[0]!, null, async ({ state }) => accountsOf(state).at(-1)!);
  const { fee } = await sendTransaction(
    client,
    send({ from: payer.address, to: last.address, amount: 10n ** 6n }),
    payer,
    {},
  );
  const balance = await client.balance(payer.address);
  await withBlocks(Promise.all(directories.map(refundOne)));
  assert.ok((await client.balance(payer.address)) - balance >= 10n ** 6n - fee);
});

test('a mix that the network cannot take is refused', async () => {
  const refusal = (message: RegExp) => ({ code: 'MIX_IMPOSSIBLE', message });
  assert.throws(() => planBudget({ ...network, protocolVersion: 4 }, demand), refusal(/protocol version 5/));
  assert.throws(() => planBudget({ ...network, validators: [] }, demand), refusal(/takes delegations/));
  assert.throws(() => planBudget({ ...network, stateBytes: 2 ** 30 }, demand), { code: 'STATE_FULL' });
  await assert.rejects(checkReferendum(client, network, demand), refusal(/--referendum/));
  await assert.rejects(checkReferendum(client, network, { ...demand, referendum: 1n }), refusal(/not open/));
});
