/**
 * First sessions change under load, and no client may see an error. Then each process is killed in turn. The accounts
 * must agree. See README.md.
 */
import assert from 'node:assert/strict';
import { until } from '../support/command.ts';
import type { Fixture } from '../support/relays/fixture.ts';
import { Accounting } from './accounting.ts';
import { startClient } from './clients.ts';
import { type Deployment, MNEMONIC, SESSION, SESSION_MS } from './deployment.ts';
import { injectFaults, isExplained } from './faults.ts';
import { Requests } from './requests.ts';

const CLIENT_COUNT = 16;
/** A hundred blocks on a busy machine. */
const SETTLEMENT_MS = 900_000;

interface Size {
  readonly sessions: number;
  readonly blows: number;
  readonly seed: number;
  readonly rate: number;
}

/** The commands of the clients. Each sends to its own address. */
const PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  viem: [process.execPath, 'viem.js'],
  ethers: [process.execPath, 'ethers.js'],
  'web3.py': ['node_modules/.python/bin/python', 'web3_client.py'],
};

/** Runs the clients while sessions change, and returns those that failed. */
async function changeSessions(fixture: Fixture, { network, url }: Deployment, sessions: number): Promise<string[]> {
  const running = Object.entries(PROGRAMS).map(([name, command], index) => {
    const to = `0x${String(index + 1).repeat(40)}`;
    return { name, client: startClient(fixture, [...command, url, MNEMONIC, to]) };
  });
  const first = await network.height(1);
  for (let session = 1; session <= sessions; session++) {
    const end = first + session * SESSION;
    const isThere = async () => (await network.height(1)) >= end;
    await until(`height ${end}`, isThere, SESSION_MS);
    console.log(`${session} sessions`);
  }
  const failed: string[] = [];
  for (const { name, client } of running) {
    client.child.stdin!.end();
    if ((await client.exit) !== 0) failed.push(`${name} failed`);
    console.log(`${name}: ${client.stdout.trim() || 'no'} rounds without an error`);
  }
  return failed;
}

async function settle(books: readonly Accounting[], answered: ReadonlySet<string>): Promise<string[]> {
  await until('all is settled', () => books.every(({ areClosed }) => areClosed), SETTLEMENT_MS);
  const claimed = new Set<string>();
  const all: string[] = [];
  for (const book of books) {
    const { faults, earnings } = await book.faults(claimed);
    const { relays, paid } = earnings.settled;
    const proved = earnings.sessions.filter(({ proof_needed }) => proof_needed).length;
    console.log(`${relays} relays in ${earnings.sessions.length} claims, ${proved} of them proved: ${paid} uPOKT`);
    all.push(...faults);
  }
  const missing = [...answered].filter((hash) => !claimed.has(hash)).length;
  return missing === 0 ? all : [...all, `${missing} relays were answered and are in no claim`];
}

function printCounts(texts: readonly string[]): void {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  for (const [text, times] of counts) console.log(`  ${times} times ${text}`);
}

export async function checkCrashes(fixture: Fixture, deployment: Deployment, size: Size): Promise<void> {
  const books = deployment.homes.map((home) => new Accounting(home, deployment.network.node(1).rpc_url));
  for (const book of books) fixture.defer(() => book.close());
  const requests = new Requests(deployment.url, size.rate, CLIENT_COUNT);
  fixture.defer(() => requests.stop());
  const faults = await changeSessions(fixture, deployment, size.sessions);
  const { failures, answered } = requests;
  console.log(`${answered.size} requests answered, ${failures.length} not`);
  faults.push(...failures.splice(0).map(({ what }) => `while sessions changed: ${what}`));

  const outages = await injectFaults(deployment, size.seed, size.blows);
  await requests.stop();
  console.log(`${answered.size} requests answered, ${failures.length} not`);
  printCounts(failures.map(({ what }) => what));
  const unexplained = failures.filter((one) => !isExplained(one, outages));
  faults.push(...unexplained.map(({ what, writes }) => `${writes ? 'writing' : 'reading'}: ${what}`));
  faults.push(...(await settle(books, answered)));
  for (const book of books) book.close();
  printCounts(faults);
  assert.equal(faults.length, 0, 'a client saw an error, or an answer was not claimed and paid once');
}
