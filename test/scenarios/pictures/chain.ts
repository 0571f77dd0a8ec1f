/** The chain in the pictures: a rehearsed launch with its own token, named validators, delegators and payments. */

import { randomInt } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { newDevnetKey } from '#config/devnet.ts';
import { addressToBech32, type Client, messages, signerFromKey } from '#sdk/client.ts';
import { LocalNetwork } from '#test/support/networks/local-network.ts';

export const GEM = 1_000_000n;
const PREFIX = 'gem';
const FOUNDERS = [
  { name: 'Acme', stake: 1_400_000, commission: 5 },
  { name: 'Birch', stake: 1_250_000, commission: 8 },
  { name: 'Cedar', stake: 1_100_000, commission: 5 },
  { name: 'Dune', stake: 950_000, commission: 10 },
];
const HOLDER_COUNT = 12;
/** With the stakes and the treasury, the supply is ten million. */
const HOLDER_BALANCE = 191_000;
const MEAN_PAYMENT_GAP_MS = 300;

const HOLDERS = Array.from({ length: HOLDER_COUNT }, () => signerFromKey(newDevnetKey().seed));

export const bech32 = (address: string): string => addressToBech32(address, PREFIX);

function randomHolder(except?: string) {
  const holders = HOLDERS.filter(({ address }) => address !== except);
  return holders[randomInt(holders.length)]!;
}

/** Writes the network file and its balances into the directory, and starts their rehearsal. */
export function launch(directory: string): LocalNetwork {
  const founders = FOUNDERS.map(({ name, stake, commission }) => [
    name.toLowerCase(),
    {
      name,
      stake: `${stake}gem`,
      commission: `${commission}%`,
      output: bech32(newDevnetKey().address),
      announce: `${name.toLowerCase()}.example`,
      public_key: newDevnetKey().publicKey,
    },
  ]);
  const network = {
    chain_id: 'gem-1',
    genesis_time: '2030-01-01',
    token: 'GEM',
    address_prefix: PREFIX,
    founders: Object.fromEntries(founders),
    owner: 'referendum',
    treasury: '3000000gem',
    fee_funds: '2000gem',
    balances: 'balances.csv',
    params: { treasury_reward_ppm: '15%', validator_unstaking_blocks: '14 days' },
  };
  const balances = HOLDERS.map(({ address }) => `${bech32(address)},${HOLDER_BALANCE}\n`);
  writeFileSync(join(directory, 'balances.csv'), `address,amount (GEM)\n${balances.join('')}`);
  // JSON is YAML.
  writeFileSync(join(directory, 'network.yaml'), JSON.stringify(network));
  return new LocalNetwork(join(directory, 'network'), '--rehearse', join(directory, 'network.yaml'));
}

export async function delegate(client: Client, validator: string, amount: bigint): Promise<void> {
  const holder = randomHolder();
  await client.send(holder, messages.delegateStake({ signer: holder.address, validator, amount }));
}

export async function pay(client: Client, amount: bigint, to = randomHolder().address): Promise<void> {
  const holder = randomHolder(to);
  await client.send(holder, messages.send({ from: holder.address, to, amount }));
}

/** The holders pay each other up to 500 GEM at random times, until the signal aborts. */
export async function payEachOther(client: Client, signal: AbortSignal): Promise<void> {
  const payments: Promise<void>[] = [];
  while (!signal.aborted) {
    const cents = BigInt(Math.ceil(50_000 * Math.random() ** 3));
    payments.push(pay(client, (cents * GEM) / 100n));
    await sleep(2 * MEAN_PAYMENT_GAP_MS * Math.random());
  }
  await Promise.all(payments);
}
