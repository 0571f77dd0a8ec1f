/**
 * First sessions change under load, and no client may see an error. Then each process is killed in turn. The accounts
 * must agree. See ../README.md.
 */

import assert from 'node:assert/strict';
import { until } from '#test/support/command.ts';
import type { Fixture } from '#test/support/relays/fixture.ts';
import { installPythonClient, startClient } from '../clients.ts';
import { CLAIM_OPEN, SESSION, sessionOf } from '../relay-chain.ts';
import { Accounting } from './accounting.ts';
import { type Deployment, MNEMONIC, WAIT_MS } from './deployment.ts';
import { injectFaults, isExplained } from './faults.ts';
import { Requests } from './requests.ts';

const CLIENT_COUNT = 16;

interface Size {
  readonly sessions: number;
  readonly blows: number;
  readonly seed: number;
  readonly rate: number;
}

/** Runs the clients while sessions change, and returns those that failed. Each sends to its own address. */
async function runClients(fixture: Fixture, url: string, changeSessions: () => Promise<void>): Promise<string[]> {
  const programs = {
    viem: [process.execPath, 'viem.js'],
    ethers: [process.execPath, 'ethers.js'],
    'web3.py': [installPythonClient(), 'web3_client.py'],
  };
  const running = Object.entries(programs).map(([name, command], index) => {
    const to = `0x${String(index + 1).repeat(40)}`;
    return { name, client: startClient(fixture, [...command, url, MNEMONIC, to]) };
  });
  await until(
    'the clients start',
    () => running.every(({ client }) => client.stdout !== '' || client.hasExited),
    WAIT_MS,
  );
  await changeSessions();
  for (const { client } of running) client.child.stdin!.end();
  const failed: string[] = [];
  for (const { name, client } of running) {
    if ((await client.exit) !== 0) failed.push(`${name} failed`);
    console.log(`${name}: ${/\d+/.exec(client.stdout) ?? 'no'} rounds without an error`);
  }
  return failed;
}

async function audit(books: readonly Accounting[], answered: ReadonlySet<string>): Promise<string[]> {
  const claimed = new Set<string>();
  const all: string[] = [];
  for (const book of books) {
    const { faults, earnings } = await book.faults(claimed);
    const { relays, paid } = earnings.settled;
    const proved = earnings.sessions.filter(({ proof_needed }) => proof_needed).length;
    console.log(`${relays} relays in ${earnings.sessions.length} claims, ${proved} of them proved: ${paid} uPOKT`);
    all.push(...faults);
  }
  const missing = answered.difference(claimed).size;
  return missing === 0 ? all : [...all, `${missing} relays were answered and are in no claim`];
}

function printCounts(texts: readonly string[]): void {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  for (const [text, times] of counts) console.log(`  ${times} times ${text}`);
}

export async function checkCrashes(fixture: Fixture, deployment: Deployment, size: Size): Promise<void> {
  // An installation would block the requests.
  installPythonClient();
  const { chain, homes, url } = deployment;
  const books = homes.map((home) => new Accounting(home, chain));
  const requests = new Requests(url, size.rate, CLIENT_COUNT);
  fixture.defer(() => requests.stop());
  const underLoad = async (): Promise<void> => {
    await requests.round();
    for (const book of books) book.keepLogs();
  };
  const faults = await runClients(fixture, url, async () => {
    const first = sessionOf(await chain.height());
    await chain.advanceTo(first + (size.sessions - 1) * SESSION + CLAIM_OPEN, underLoad);
  });
  const { failures, answered } = requests;
  console.log(`${answered.size} requests answered, ${failures.length} not`);
  faults.push(...failures.splice(0).map(({ what }) => `while sessions changed: ${what}`));

  const outages = await injectFaults(deployment, size, underLoad);
  await requests.stop();
  console.log(`${answered.size} requests answered, ${failures.length} not`);
  printCounts(failures.map(({ what }) => what));
  const unexplained = failures.filter((one) => !isExplained(one, outages));
  faults.push(...unexplained.map(({ what, writes }) => `${writes ? 'writing' : 'reading'}: ${what}`));
  for (const book of books) book.keepLogs();
  await chain.settle();
  faults.push(...(await audit(books, answered)));
  printCounts(faults);
  assert.equal(faults.length, 0, 'a client saw an error, or an answer was not claimed and paid once');
}
