/**
 * `npm run test:e2e -- relays -- [--sessions 10] [--blows 15] [--seed S] [--rate 40] [--validators 1]`
 *
 * The usual Ethereum clients call an Ethereum node through a gateway and two servicers. First sessions change under
 * load, and no client may see an error. Then each part is killed in turn. The accounts must agree. See README.md.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { until } from '../support/command.ts';
import { Accounting } from './accounting.ts';
import {
  CLIENTS,
  createDeployment,
  type Deployment,
  installClients,
  MNEMONIC,
  SESSION,
  SESSION_MS,
  waitForFirstSession,
} from './deployment.ts';
import { injectFault, isExplained } from './faults.ts';
import { Requests } from './requests.ts';

const CLIENT_COUNT = 16;
/** A hundred blocks on a busy machine. */
const SETTLEMENT_MS = 900_000;

const { values: flags } = parseArgs({
  options: {
    sessions: { type: 'string', default: '10' },
    blows: { type: 'string', default: '15' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 1e6)) },
    /** Requests per second, in addition to those of the clients. */
    rate: { type: 'string', default: '40' },
    validators: { type: 'string', default: '1' },
  },
});
const say = (text: string): void => void process.stderr.write(`${text}\n`);

/** The commands of the clients. Each sends to its own address. */
const PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  viem: [process.execPath, 'viem.js'],
  ethers: [process.execPath, 'ethers.js'],
  'web3.py': ['node_modules/.python/bin/python', 'web3_client.py'],
};

/** Runs the clients while sessions change, and returns those that failed. */
async function changeSessions({ network, url }: Deployment, sessions: number): Promise<string[]> {
  const running = Object.entries(PROGRAMS).map(([name, [program, ...parameters]], index) => {
    const to = `0x${String(index + 1).repeat(40)}`;
    const child = spawn(program!, [...parameters, url, MNEMONIC, to], {
      cwd: CLIENTS,
      stdio: ['pipe', 'pipe', 'inherit'],
    });
    return { name, child, result: resultOf(child) };
  });
  const first = await network.height(1);
  for (let session = 1; session <= sessions; session++) {
    const end = first + session * SESSION;
    const isThere = async () => (await network.height(1)) >= end;
    await until(`height ${end}`, isThere, SESSION_MS);
    say(`${session} sessions`);
  }
  const failed: string[] = [];
  for (const { name, child, result } of running) {
    child.stdin!.end();
    const { code, rounds } = await result;
    say(`${name}: ${rounds || 'no'} rounds without an error`);
    if (code !== 0) failed.push(`${name} failed`);
  }
  return failed;
}

async function resultOf(child: ChildProcess): Promise<{ code: number | null; rounds: string }> {
  let rounds = '';
  child.stdout!.on('data', (chunk) => {
    rounds += chunk;
  });
  child.stdin!.on('error', () => undefined);
  const [code] = await once(child, 'close');
  return { code, rounds: rounds.trim() };
}

async function settle(books: readonly Accounting[], answered: ReadonlySet<string>): Promise<string[]> {
  await until('all is settled', () => books.every(({ areClosed }) => areClosed), SETTLEMENT_MS);
  const claimed = new Set<string>();
  const all: string[] = [];
  for (const book of books) {
    const { faults, earnings } = await book.faults(claimed);
    const { relays, paid } = earnings.settled;
    const proved = earnings.sessions.filter(({ proof_needed }) => proof_needed).length;
    say(`${relays} relays in ${earnings.sessions.length} claims, ${proved} of them proved: ${paid} uPOKT`);
    all.push(...faults);
  }
  const missing = [...answered].filter((hash) => !claimed.has(hash)).length;
  return missing === 0 ? all : [...all, `${missing} relays were answered and are in no claim`];
}

function counted(texts: readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const text of texts) counts.set(text, (counts.get(text) ?? 0) + 1);
  return counts;
}

async function runScenario(directory: string): Promise<string[]> {
  const deployment = await createDeployment(directory, Number(flags.validators));
  let books: Accounting[] = [];
  let requests: Requests | undefined;
  try {
    books = deployment.homes.map((home) => new Accounting(home, deployment.network.node(1).rpc_url));
    await waitForFirstSession(deployment);
    requests = new Requests(deployment.url, Number(flags.rate), CLIENT_COUNT);
    const faults = await changeSessions(deployment, Number(flags.sessions));
    const { failures, answered } = requests;
    say(`${answered.size} requests answered, ${failures.length} not`);
    faults.push(...failures.splice(0).map(({ what }) => `while sessions changed: ${what}`));
    const outages = await injectFault(deployment, { seed: Number(flags.seed), blows: Number(flags.blows), say });
    await requests.stop();
    say(`${answered.size} requests answered, ${failures.length} not`);
    for (const [what, times] of counted(failures.map((one) => one.what))) say(`  ${times} times ${what}`);
    const unexplained = failures.filter((one) => !isExplained(one, outages));
    faults.push(...unexplained.map(({ what, writes }) => `${writes ? 'writing' : 'reading'}: ${what}`));
    return [...faults, ...(await settle(books, answered))];
  } finally {
    await requests?.stop();
    for (const book of books) book.close();
    await deployment.end();
  }
}

say(`seed ${flags.seed}`);
installClients();
const directory = mkdtempSync(join(tmpdir(), 'potoroo-relays-'));
const broken = await runScenario(directory);
for (const [what, times] of counted(broken)) say(times === 1 ? what : `${times} times ${what}`);
say(broken.length === 0 ? 'every answer was claimed and paid once' : `see ${directory}`);
if (broken.length === 0) rmSync(directory, { recursive: true, force: true });
process.exit(broken.length === 0 ? 0 : 1);
