import assert from 'node:assert/strict';
import { copyFileSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeConfig } from '#config/home.ts';
import { type HomeLayout, homeLayout } from '#config/home-layout.ts';
import { loadKey } from '#keys/keystore.ts';
import type { LocalnetStatus } from '#local-network/files.ts';
import { collect } from '#sdk/client/testing/collect.ts';
import { Client, type LocalSigner, messages, signerFromKey } from '#sdk/client.ts';
import { ONE_THREAD_BIN, potorooOrThrow, retryUntil, until } from '#test/support/command.ts';
import { databaseProcesses } from '#test/support/networks/database-processes.ts';
import { ROOT } from '#test/support/pages.ts';
import { RunningProcess } from '#test/support/running-command.ts';
import { CHANNEL, type UsersBySide, VOUCHER } from './users.ts';

const EXCHANGE = signerFromKey('e5'.repeat(32));
/** What each customer deposits in a round: by a transfer, a batch, a group and IBC. */
const DEPOSITS = { 1: 50_000_000n, 2: 2n * 300n, 3: 40n, 4: 5n };
const REASONS = ['block_reward', 'fee', 'ibc_receive', 'state_growth', 'transfer'];

interface Parties {
  readonly a: Client;
  readonly b: Client;
  readonly owner: LocalSigner;
  readonly customer: LocalSigner;
  /** An account on a that holds vouchers of b. */
  readonly foreigner: LocalSigner;
  readonly group: string;
}

/** Runs `examples/exchange-books.mjs` on network b, while its first node is pruned and then killed. */
export async function keepBooks(directory: string, users: UsersBySide): Promise<void> {
  const { network } = users.b;
  const home = await createFullNode(directory, network.status);
  const node = new RunningProcess([process.execPath, ONE_THREAD_BIN, 'start', '--home', directory]);
  const examples: RunningProcess[] = [];
  try {
    const parties = await prepare(users);
    const maxStateBytes = (await parties.b.params()).get('max_state_bytes')!;
    // Growth has a price once the state is more than half full.
    await limitState(parties, String(Math.floor(1.9 * (await parties.b.health()).stateSize!.bytes)));
    const url = await retryUntil('the full node', async () => {
      node.assertRunning();
      const found = readFileSync(home.rpcAddress, 'utf8').trim();
      return (await new Client(found).height()) >= (await parties.b.height()) && found;
    });
    const wallets = [EXCHANGE.address, (await parties.b.actors('validator'))[0]!.outputAddr];
    const start = async (file: string): Promise<RunningProcess> => {
      const parameters = [`${url},${network.node(1).rpc_url}`, join(directory, file), ...wallets];
      const example = new RunningProcess([process.execPath, join(ROOT, 'examples/exchange-books.mjs'), ...parameters]);
      examples.push(example);
      await example.waitForOutput(/The books equal the chain/);
      return example;
    };

    const steady = await start('steady.json');
    await Promise.all([deposit(parties, 1), potorooOrThrow('db', 'prune', '--home', directory, '--keep', '16')]);
    assert.ok((await new Client(url).retention()).pruned);
    // This one needs the blocks that its first node has just lost, and is itself killed in the next round.
    const late = await start('late.json');
    const kill = async (): Promise<void> => {
      await late.waitForOutput(/The books equal.*deposited/s);
      const [database] = databaseProcesses(directory);
      const exits = [late.end('SIGKILL'), node.end('SIGKILL')];
      // The node's database server would outlive it.
      process.kill(database!, 'SIGQUIT');
      await Promise.all(exits);
    };
    await Promise.all([deposit(parties, 2), kill()]);
    const resumed = await start('late.json');

    const height = await parties.b.height();
    await network.advance();
    for (const [example, file] of [
      [steady, 'steady.json'],
      [resumed, 'late.json'],
    ] as const) {
      const books = await until(`block ${height} in ${file}`, () => {
        example.assertRunning();
        const saved = JSON.parse(readFileSync(join(directory, file), 'utf8'));
        return BigInt(saved.height) > height && saved;
      });
      await example.end();
      const expected = Object.entries(DEPOSITS).map(([customer, amount]) => [customer, String(2n * amount)]);
      assert.deepEqual(Object.entries(books.customers), expected, file);
    }
    for (const reason of REASONS) assert.match(steady.stdout, new RegExp(`after ${reason} of`));
    for (const wallet of wallets) await compareBalances(parties.b, steady.stdout, wallet, height);
    console.log(`the books equal the chain at ${height} heights`);
    await limitState(parties, maxStateBytes);
  } finally {
    await Promise.all([node, ...examples].map((one) => one.end()));
  }
}

/** Its death does not halt the chain, as that of the only validator would. */
async function createFullNode(directory: string, { nodes }: LocalnetStatus): Promise<HomeLayout> {
  const home = homeLayout(directory);
  mkdirSync(directory);
  copyFileSync(homeLayout(nodes[0]!.home).genesis, home.genesis);
  writeConfig(home, {
    p2p: { listen: ['/ip4/127.0.0.1/tcp/0'], peers: nodes.map(({ ports }) => `/ip4/127.0.0.1/tcp/${ports.p2p}`) },
    rpc: { port: 0 },
    telemetry: { port: 0 },
    database: { start_from: 'genesis', proof_heights: 0 },
  });
  await potorooOrThrow('keys', 'create', '--name', 'validator', '--keys-dir', join(directory, 'keys'), '--unencrypted');
  return home;
}

async function prepare(users: UsersBySide): Promise<Parties> {
  const [a, b] = [new Client(users.a.network.node(1).rpc_url), new Client(users.b.network.node(1).rpc_url)];
  const [customer, foreigner] = [signerFromKey(users.b.accounts[0]!.seed), signerFromKey(users.a.accounts[0]!.seed)];
  const policy = { signer: customer.address, members: [customer.address], threshold: 1, delayBlocks: 0n };
  const group = messages.groupAddress(policy);
  await b.send(customer, messages.createGroup(policy));
  await b.send(customer, messages.send({ from: customer.address, to: group, amount: 1_000n }));
  const owner = signerFromKey((await loadKey(users.b.network.layout.ownerKey)).seed);
  return { a, b, owner, customer, foreigner, group };
}

async function limitState({ b, owner }: Parties, value: string): Promise<void> {
  const change = messages.changeParameter({ signer: owner.address, name: 'max_state_bytes', value });
  await b.send(owner, change, { allow: [`PARAM_RISK:max_state_bytes=${value}`] });
}

/** Each customer deposits, and the exchange pays for the growth of the state by a withdrawal to a new account. */
async function deposit({ a, b, customer, foreigner, group }: Parties, round: number): Promise<void> {
  const [signer, to] = [customer.address, EXCHANGE.address];
  const pay = (amount: bigint, from = signer) => messages.send({ from, to, amount });
  const half = pay(DEPOSITS[2] / 2n);
  const packet = { from: foreigner.address, channel: CHANNEL, receiver: to, denom: VOUCHER, amount: DEPOSITS[4] };
  await Promise.all([
    b.send(customer, pay(DEPOSITS[1]), { memo: '1' }),
    a.send(foreigner, messages.ibcTransfer({ ...packet, memo: '4' })),
  ]);
  await Promise.all([
    b.send(customer, messages.batch({ signer, messages: [half, half] }), { memo: '2' }),
    b.send(customer, messages.propose({ signer, message: pay(DEPOSITS[3], group) }), { memo: '3' }),
    b.send(EXCHANGE, messages.send({ from: to, to: new Uint8Array(20).fill(0xe0 + round), amount: 9n })),
  ]);
  await until(
    'the IBC deposit',
    async () => (await collect(b.balanceChanges({ address: to, reason: 'ibc_receive' }))).length >= round,
  );
}

async function compareBalances(client: Client, output: string, wallet: string, last: bigint): Promise<void> {
  const lines = [...output.matchAll(new RegExp(`^Block (\\d+): ${wallet} has (\\d+)`, 'gm'))];
  for (let height = 1n; height <= last; height++) {
    const booked = BigInt(lines.findLast(([, at]) => BigInt(at!) <= height)?.[2] ?? 0);
    assert.equal(booked, await client.balance(wallet, { height }), `${wallet} at height ${height}`);
  }
}
