/** Runs on a network that someone else has started. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Run } from '#load/record/run.ts';
import { potorooJson } from '#test/support/command.ts';
import type { LocalNetwork } from '#test/support/networks/local-network.ts';
import { RunningCommand } from '#test/support/running-command.ts';
import { Reader } from '../manual/reader.ts';
import { commandsOf, countCommitted, GUIDE, recordIn } from './guide.ts';

/** The owner of the key alice, who reads the guide. */
export class Payer {
  readonly network: LocalNetwork;
  readonly reader: Reader;
  readonly urls: string;
  address = '';

  private constructor(network: LocalNetwork) {
    this.network = network;
    this.urls = network.nodes.map(({ rpc_url }) => rpc_url).join();
    const METRICS = network.nodes.map(({ metrics_url }) => metrics_url).join();
    this.reader = new Reader(network, 'payer', GUIDE, { NODE: this.urls, METRICS });
  }

  static async of(network: LocalNetwork): Promise<Payer> {
    const payer = new Payer(network);
    payer.address = await payer.reader.takeKey(0, 'alice');
    return payer;
  }

  path(out: string): string {
    return join(this.reader.directory, out);
  }

  start(out: string, ...options: string[]): RunningCommand {
    const key = ['--from', join(this.reader.home, 'keys', 'alice.json')];
    return new RunningCommand(
      'bench',
      '--node',
      this.urls,
      ...key,
      '--out',
      this.path(out),
      '--warm-up',
      '1',
      ...options,
    );
  }

  /** Checks that `work` takes exactly the fees that it returns from the balance. Returns the transfers of its load, by SQL. */
  async audit(
    work: () => Promise<Pick<NonNullable<Run['funds']>, 'fees' | 'max_cost' | 'outstanding'>>,
  ): Promise<number> {
    const client = this.network.client(1);
    const [from, before] = [await client.height(), await client.balance(this.address)];
    const { fees, max_cost, outstanding } = await work();
    await this.network.reaches(await this.network.height(2));
    assert.equal(outstanding, '0');
    assert.equal(before - (await client.balance(this.address)), BigInt(fees));
    assert.ok(BigInt(fees) <= BigInt(max_cost));
    const own = `signer <> '${this.address}' and recipient <> '${this.address}'`;
    const sql = `select count(*) from v_transactions where height > ${from} and message_type = 'utility.MessageSend' and code = 0 and ${own}`;
    return Number(await this.network.json('db', 'query', sql, '--field', '0.count'));
  }

  /** As `audit`, for work that leaves a record. Every transaction of it must be in SQL. */
  async auditRun(out: string, work: () => Promise<unknown>): Promise<Run> {
    const inSql = await this.audit(() => work().then(() => recordIn(this.path(out)).funds!));
    const run = recordIn(this.path(out));
    assert.equal(countCommitted(run), inSql);
    return run;
  }
}

export async function refuseMistakes(payer: Payer): Promise<void> {
  const { metrics_url, rpc_url, home } = payer.network.node(1);
  const mistakes: [code: string, ...options: string[]][] = [
    ['USAGE'],
    ['USAGE', '--yes', '--mix', 'transfers=1'],
    ['USAGE', '--yes', '--shard', '0/2'],
    ['USAGE', '--yes', '--search'],
    ['USAGE', '--yes', '--kill', 'consensus'],
    ['ACTOR_UNKNOWN', '--yes', '--kill', 'consensu', '--home', home],
    ['MIX_IMPOSSIBLE', '--yes', '--mix', 'vote=1'],
    ['NODE_ANSWER', '--yes', '--node', `${rpc_url},${metrics_url}`],
    ['METRICS_URL_INVALID', '--yes', '--metrics', rpc_url],
    ['INSUFFICIENT_FUNDS', '--yes', '--rate', '1000000', '--seconds', '600000'],
  ];
  await payer.audit(async () => {
    for (const [code, ...options] of mistakes) {
      const command = payer.start('mistake', ...options);
      assert.notEqual(await command.exit, 0);
      assert.match(command.output, new RegExp(`^error ${code}: `, 'm'));
    }
    return { fees: '0', max_cost: '0', outstanding: '0' };
  });
}

export async function loadRunning(payer: Payer): Promise<void> {
  const commands = commandsOf('Load a running network').replace('--from alice', '$& --yes');
  const run = await payer.auditRun('running', () => payer.reader.paste(commands));
  assert.equal(countCommitted(run), 800);
  assert.equal(run.steps.at(-1)!.usage!.nodes.length, payer.network.nodes.length);
  const read = (file: string): string => readFileSync(join(payer.path('running'), file), 'utf8');
  const { seed } = JSON.parse(read('funds.json'));
  assert.ok(!read('run.json').includes(seed) && !read('report.html').includes(seed));
  const again = await potorooJson('bench', 'refund', payer.path('running'), '--node', payer.urls);
  assert.deepEqual(again, { ...run.funds, refund_after_height: null });
}

/** The stall shows in the p99, which fails a threshold, and as a gap in the commits. */
export async function freeze(payer: Payer): Promise<void> {
  const { intervals, interval_s } = await payer.auditRun('frozen', async () => {
    const command = payer.start('frozen', '--yes', '--rate', '100', '--seconds', '20', '--max-p99', '2500');
    await command.waitForOutput(/^at 100 per second/m);
    for (const { pid } of payer.network.nodes) process.kill(pid!, 'SIGSTOP');
    await sleep(3_000);
    for (const { pid } of payer.network.nodes) process.kill(pid!, 'SIGCONT');
    assert.equal(await command.exit, 1);
    assert.match(command.output, /^error BENCH_P99_EXCEEDED/m);
  });
  const silent = intervals.slice(1 / interval_s).filter(({ offered, committed }) => offered > 0 && committed === 0);
  assert.ok(silent.length * interval_s >= 2);
  assert.ok(intervals.some(({ block_gap_ms }) => block_gap_ms >= 3_000));
}

export async function mergeTwoShards(payer: Payer): Promise<void> {
  const run = await payer.auditRun('merged', () => payer.reader.paste(commandsOf('Use several machines')));
  assert.deepEqual(
    run.steps.map(({ rate, transactions }) => [rate, transactions.committed]),
    [
      [100, 200],
      [100, 600],
    ],
  );
}

export async function interrupt(payer: Payer): Promise<void> {
  await payer.audit(async () => {
    const command = payer.start('unfunded', '--yes', '--rate', '100', '--seconds', '600');
    await command.waitForOutput(/^funding \d+ accounts/m);
    assert.equal(await command.end('SIGINT'), 1);
    assert.match(command.output, /^error INTERRUPTED/m);
    return JSON.parse(readFileSync(join(payer.path('unfunded'), 'funds.json'), 'utf8'));
  });
  await payer.auditRun('interrupted', async () => {
    const command = payer.start('interrupted', '--yes', '--rate', '100', '--seconds', '600');
    await command.waitForOutput(/^at 100 per second/m);
    assert.equal(await command.end('SIGINT'), 1);
    assert.match(command.output, /^error INTERRUPTED/m);
  });
}

export async function refundAfterKill(payer: Payer): Promise<void> {
  for (const [out, moment] of Object.entries({ funding: /^funding \d+ accounts/m, loading: /^at 100 per second/m })) {
    await payer.audit(async () => {
      const command = payer.start(out, '--yes', '--rate', '100', '--seconds', '600');
      await command.waitForOutput(moment);
      await command.end('SIGKILL');
      assert.ok(!existsSync(join(payer.path(out), 'run.json')));
      return potorooJson('bench', 'refund', payer.path(out));
    });
  }
}
