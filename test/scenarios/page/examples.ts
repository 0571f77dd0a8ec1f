/** The transactions that the explorer shows. */

import assert from 'node:assert/strict';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { listClaims } from '#api/routes/relays/relays.ts';
import { listReportCards, listReports } from '#api/routes/relays/services.ts';
import { homeLayout } from '#config/home-layout.ts';
import { loadKey } from '#keys/keystore.ts';
import { prepareTransaction } from '#sdk/client/transactions/prepare.ts';
import { signReviewed } from '#sdk/client/transactions/sign.ts';
import { Client, type LocalSigner, type Message, messages, signerFromKey } from '#sdk/client.ts';
import { setConfig } from '#test/support/edit-config.ts';
import type { TestNetwork } from '#test/support/networks/test-network.ts';

export const MARKUP = '<img src="x" onerror="document.title=1"><b>bold</b>';
export const WEBSITE = `https://a.example/"><b>${'w'.repeat(100)}`;
export const PAYEE = '5e'.repeat(20);
export const GROUP_PAYEE = '6f'.repeat(20);

/** Time for samples, claims and proofs. If it is too short for one session, a later one is used. */
const RELAY_PAUSE_MS = 500;

export interface Examples {
  /** Two transactions of the fourth account. */
  readonly results: Record<'succeeded' | 'failed', { readonly hash: string; readonly height: bigint }>;
  /** A batch of the same account, and the submission of referendum 1. */
  readonly holderHashes: Record<'batch' | 'referendum', string>;
  /** A group of the second account. It has paid GROUP_PAYEE. */
  readonly wallet: string;
}

export async function commitExamples(network: TestNetwork): Promise<Examples> {
  const results = {
    succeeded: await commit(
      network,
      3,
      ({ address }) => messages.send({ from: address, to: network.accounts[1]!, amount: 2_500_000n }),
      'Rent',
    ),
    // The account has no stake.
    failed: await commit(network, 3, ({ address }) => messages.unstake({ actorType: 'application', signer: address })),
  };
  const [holderHashes, wallet] = await Promise.all([delegateAndVote(network), createGroups(network)]);
  return { results, holderHashes, wallet };
}

export function keyFileOf(network: TestNetwork, account: number): string {
  return join(network.directory, 'accounts', `${network.accounts[account]}.json`);
}

/** Sends a message without a review, and waits for its block. @param key the index of a funded account, or a key file */
export async function commit(
  network: TestNetwork,
  key: number | string,
  build: (signer: LocalSigner) => Message,
  memo = '',
) {
  const { seed } = await loadKey(typeof key === 'string' ? key : keyFileOf(network, key));
  const [client, signer] = [new Client(network.node(1).rpc_url), signerFromKey(seed)];
  const signed = await signReviewed(await prepareTransaction(client, build(signer), { memo }), signer);
  return client.waitForCommit(await client.broadcast(signed));
}

/** Gives the first validator a hostile profile, a delegator and a referendum to vote on. */
async function delegateAndVote(network: TestNetwork): Promise<Examples['holderHashes']> {
  const { home, address: validator } = network.node(1);
  const signer = network.accounts[3]!;
  const succeed = async (key: number | string, message: Message): Promise<string> => {
    const { hash, error } = await commit(network, key, () => message);
    assert.equal(error, '');
    return hash;
  };
  // The vote must outlast the scenario.
  for (const [name, value] of Object.entries({
    referendum_blocks: '100000',
    message_send_fee_owner: messages.REFERENDUM_ADDRESS,
  }))
    await commit(network, network.status.governance!.owner, ({ address }) =>
      messages.changeParameter({ signer: address, name, value }),
    );
  const change = messages.changeParameter({
    signer: messages.REFERENDUM_ADDRESS,
    name: 'message_send_fee',
    value: '5000',
  });
  const referendum = await succeed(
    3,
    messages.submitReferendum({ signer, title: MARKUP, messages: [change], maxDeposit: 1_000_000_000n }),
  );
  const pay = (to: string, amount: bigint) => messages.send({ from: signer, to, amount });
  const ofDelegator = [
    pay(validator, 1_000_000n),
    pay(PAYEE, 3_000_000n),
    pay(PAYEE, 250_000n),
    messages.delegateStake({ signer, validator, amount: 700_000_000n }),
    messages.undelegateStake({ signer, validator, amount: 123_000_000n }),
    messages.voteOnReferendum({ signer, id: 1n, option: 'no' }),
  ];
  const batch = await succeed(3, messages.batch({ signer, messages: ofDelegator }));
  const ofValidator = [
    messages.validatorProfile({ signer: validator, name: `${MARKUP}\u200b`, website: WEBSITE, commission: 125 }),
    messages.voteOnReferendum({ signer: validator, validator, id: 1n, option: 'yes' }),
  ];
  await succeed(homeLayout(home).validatorKey, messages.batch({ signer: validator, messages: ofValidator }));
  return { batch, referendum };
}

/** Creates a group that pays at once, which it returns, and one whose proposal stays open. */
async function createGroups(network: TestNetwork): Promise<string> {
  const signer = network.accounts[1]!;
  const groups = [1, 2].map(async (threshold) => {
    const policy = { signer, members: network.accounts.slice(0, 2), threshold, delayBlocks: 0n };
    const group = messages.groupAddress(policy);
    const funding = Array.from({ length: 15 }, () => messages.send({ from: signer, to: group, amount: 1_000_000n }));
    const message = messages.send({ from: group, to: GROUP_PAYEE, amount: 3_000_000n });
    for (const one of [
      messages.createGroup(policy),
      messages.batch({ signer, messages: funding }),
      messages.propose({ signer, message }),
    ])
      assert.equal((await commit(network, 1, () => one, '=Invoice 7')).error, '');
    return group;
  });
  return (await Promise.all(groups))[0]!;
}

/** Turns the fisherman on, and advances until its samples have led to claims, open reports and report cards. */
export async function commitReports(network: TestNetwork): Promise<void> {
  await network.control('stop', 1);
  setConfig(network.home(1), { fisherman: { enabled: true } });
  await network.control('start', 1);
  await network.advance();
  const client = network.client(1);
  await network.advanceUntil('claims, reports and report cards', async () => {
    await sleep(RELAY_PAUSE_MS);
    const { claims } = await client.call(listClaims, {});
    const { reports } = await client.call(listReports, {});
    const { report_cards } = await client.call(listReportCards, {});
    return [claims, reports, report_cards].every(({ length }) => length > 0);
  });
}
