/** Each cause of a missed block is provoked on one of four validators, which must report it as that cause. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { listBlocks } from '#api/routes/blocks.ts';
import { getHealth } from '#api/routes/node.ts';
import { ChainAudit } from '#test/support/checks/chain-audit.ts';
import { potoroo } from '#test/support/command.ts';
import { setConfig } from '#test/support/edit-config.ts';
import { MovedSigner } from '#test/support/faults/moved-signer.ts';
import { fetchText } from '#test/support/http.ts';
import { WITH_OUTAGES } from '#test/support/networks/chain-driver.ts';
import type { TestNetwork, TestNetworkOptions } from '#test/support/networks/test-network.ts';
import { DelayedLink } from '../node-turnover/link.ts';

const [OBSERVER, OTHER, VICTIM, SENTRY] = [1, 3, 4, 5];
/** The blocks that a fault costs at least. */
const MISSED_BLOCKS = 6;
/**
 * The same for a held link. A hold must end within `SLOW_PEER_TIMEOUT_MS`, or the nodes drop the connection, which is
 * another fault. A block takes almost 4 s if the validator leads its first round.
 */
const HELD_BLOCKS = 4;
/** How often a fault is provoked again because the machine has added one of its own. */
const STALLED_ATTEMPTS = 2;

/**
 * A node blames what took most of the time between two blocks. If a block could follow at once, that would be the node's
 * ordinary signing or waiting as often as the fault.
 */
export const PACED_BLOCKS = {
  genesis: { ...WITH_OUTAGES, block_interval_ms: 600 },
  config: { consensus: { early_blocks: false } },
} satisfies TestNetworkOptions;

type Counts = Record<string, number>;

/**
 * The last validator of a network with `PACED_BLOCKS` and one full node. It has a remote signer, and one link through
 * that node.
 */
export class FaultyValidator {
  readonly #network: TestNetwork;
  readonly #link: DelayedLink;
  readonly #signer: MovedSigner;
  readonly #address: string;

  private constructor(network: TestNetwork, link: DelayedLink, signer: MovedSigner) {
    this.#network = network;
    this.#link = link;
    this.#signer = signer;
    this.#address = network.node(VICTIM).address;
  }

  static async setUp(network: TestNetwork): Promise<FaultyValidator> {
    await network.control('stop', VICTIM, SENTRY);
    const link = await DelayedLink.open(network.node(SENTRY).ports.p2p, 0);
    const signer = await MovedSigner.from(network.home(VICTIM), join(network.directory, 'signer'));
    setConfig(network.home(SENTRY), { p2p: { private_peers: [network.node(VICTIM).address] } });
    // The sentry keeps dialling the validator's former port, and such a connection would bypass the link.
    const p2p = { listen: ['/ip4/127.0.0.1/tcp/0'], peers: [], sentries: [link.multiaddr] };
    // A frozen node answers the scrape of `status` when it resumes, and would cache those old counts.
    setConfig(network.home(VICTIM), { p2p, telemetry: { cache_ms: 0 } });
    await network.control('start', SENTRY);
    await network.restartAs(VICTIM, 'process');
    const validator = new FaultyValidator(network, link, signer);
    await validator.#signsAgain();
    return validator;
  }

  async close(): Promise<void> {
    this.#link.close();
    await this.#signer.process.end('SIGKILL');
  }

  async test(t: TestContext): Promise<void> {
    const [network, link, signer] = [this.#network, this.#link, this.#signer];
    const provoke = (name: string, cause: string, fault: () => Promise<unknown>) =>
      t.test(`${name}: ${cause}`, async (t) => {
        let added = await this.#countMissesOf(fault);
        // A machine that stalls the node for a second is a second fault, which the node rightly reports as `down`.
        for (let left = STALLED_ATTEMPTS; left > 0 && cause !== 'down' && added[0]![0] === 'down'; left--) {
          t.diagnostic(`the node was stalled: ${added.join(' ')}`);
          added = await this.#countMissesOf(fault);
        }
        t.diagnostic(added.join(' '));
        assert.equal(added[0]![0], cause, added.join(' '));
      });
    for (const [name, direction, cause] of [
      ['nothing reaches the node', 'down', 'no_proposal'],
      ['its votes are held up', 'up', 'late_vote'],
    ] as const) {
      await provoke(name, cause, async () => {
        link.hold(direction);
        await this.#missBlocks(HELD_BLOCKS).finally(() => link.restore());
      });
    }
    await provoke('its database does not write', 'late_execution', async () => {
      const audit = new ChainAudit(network.node(VICTIM).psql_url!);
      await audit.interruptWrite('block', () => this.#missBlocks()).finally(() => audit.close());
    });
    await provoke('its signer is frozen', 'signer', async () => {
      signer.process.child.kill('SIGSTOP');
      await this.#missBlocks().finally(() => signer.process.child.kill('SIGCONT'));
    });
    await provoke('its signer is killed', 'signer', async () => {
      await signer.process.end('SIGKILL');
      await this.#missBlocks().finally(() => signer.serve());
    });
    await provoke('its process is frozen', 'down', () =>
      this.#whileFrozen(async () => {
        const [{ stdout }] = await Promise.all([this.#status(VICTIM), this.#missBlocks()]);
        assert.match(stdout, /^problem +the process is frozen/m);
        assert.doesNotMatch(stdout, /busy|restarts/);
      }),
    );
    await t.test('the commands show the losses', () => this.#checkCommands());
    await t.test('a halt names the silent validators before the chain counts as stalled', () => this.#checkHalt());
    await t.test('it is stopped: down, and each block that the chain counts', () => this.#checkRestart());
  }

  async #checkCommands(): Promise<void> {
    const network = this.#network;
    const { code, stdout } = await this.#status(VICTIM);
    assert.match(stdout, /^uptime +[\d.]+ % of the last \d+ blocks; missed \d+: \d+ \w+, /m);
    assert.match(stdout, /^problem +validator: LOW_UPTIME /m);
    assert.equal(code, 1);
    const { uptime } = await network.json('validator', 'status', this.#address);
    assert.ok(uptime > 0 && uptime < 1, `uptime ${uptime}`);
    const { height, round, signers } = (await this.#latestBlocks()).find(({ missed }) => this.#isIn(missed))!;
    const block = await potoroo('query', 'block', String(height), '--dir', network.directory);
    const rows = `^round +${round}\nsigners +${signers.join('\\s+')}\nmissed +${this.#address}$`;
    assert.match(block.stdout, new RegExp(rows, 'm'));
  }

  async #checkHalt(): Promise<void> {
    const network = this.#network;
    await this.#whileFrozen(async () => {
      const lost = new RegExp(`^potoroo_consensus_lost_rounds_total{.*leader="${this.#address}"`, 'm');
      await network.advanceUntil('a lost round', async () => lost.test(await this.#metrics(OBSERVER)));
      await network.control('stop', OTHER);
      const silent = [this.#address, network.node(OTHER).address];
      const namesBoth = (text: string) =>
        text.includes('VALIDATORS_SILENT') && silent.every((one) => text.includes(one));
      const reasons = await network.until('the silent validators', async () => {
        const { reasons } = await network.client(OBSERVER).call(getHealth);
        return reasons.some(namesBoth) && reasons;
      });
      assert.doesNotMatch(reasons.join(), /NO_BLOCK_FOR/);
      const { stdout } = await this.#status(OBSERVER);
      assert.ok(namesBoth(stdout) && /^state +stalled/.test(stdout), stdout);
    });
    await network.control('start', OTHER);
    await this.#signsAgain();
  }

  async #checkRestart(): Promise<void> {
    const network = this.#network;
    await network.control('stop', VICTIM);
    await this.#missBlocks();
    await network.control('start', VICTIM);
    await this.#signsAgain();
    const { blocks, missed, causes } = (await network.client(VICTIM).call(getHealth)).validator_uptime!;
    assert.equal(causes[0]?.cause, 'down', JSON.stringify(causes));
    // The first block that it judges is the one that it started on.
    const starts = readFileSync(network.node(VICTIM).log, 'utf8').match(/^.*"consensus started".*$/gm)!;
    const first = Number(JSON.parse(starts.at(-1)!).height) - 1;
    const counted = (await this.#latestBlocks()).filter(({ height }) => height >= first && height < first + blocks);
    assert.deepEqual([blocks, missed], [counted.length, counted.filter((one) => this.#isIn(one.missed)).length]);
  }

  async #whileFrozen(work: () => Promise<void>): Promise<void> {
    const node = this.#network.process(VICTIM);
    node.signal('SIGSTOP');
    await work().finally(() => node.signal('SIGCONT'));
  }

  #missBlocks(count = MISSED_BLOCKS): Promise<unknown> {
    return this.#advanceUntilLatest(count, 'missed');
  }

  async #signsAgain(): Promise<void> {
    await this.#advanceUntilLatest(3, 'signers');
    await this.#network.reaches(await this.#network.height(OBSERVER), [VICTIM]);
  }

  /** Until this many new blocks in a row list the validator. The latest is not judged yet. */
  async #advanceUntilLatest(count: number, list: 'missed' | 'signers'): Promise<void> {
    const from = await this.#network.height(OBSERVER);
    await this.#network.advanceUntil(`${count} blocks with the validator in ${list}`, async () => {
      const judged = (await this.#latestBlocks(count + 1)).slice(1);
      return judged.every((block) => block.height > from && this.#isIn(block[list]));
    });
  }

  #isIn(addresses: readonly string[] | null): boolean {
    return addresses?.includes(this.#address) ?? false;
  }

  async #latestBlocks(per_page = 100) {
    return (await this.#network.client(OBSERVER).call(listBlocks, { per_page, sort: 'desc' })).blocks;
  }

  /** The most frequent cause comes first. */
  async #countMissesOf(fault: () => Promise<unknown>): Promise<(readonly [string, number])[]> {
    const before = await this.#countMisses();
    await fault();
    await this.#signsAgain();
    const added = Object.entries(await this.#countMisses()).map(([one, n]) => [one, n - before[one]!] as const);
    return added.sort(([, a], [, b]) => b - a);
  }

  async #countMisses(): Promise<Counts> {
    const series = /^potoroo_consensus_missed_blocks_total{.*cause="(\w+)".*} (\d+)$/gm;
    return Object.fromEntries(
      [...(await this.#metrics(VICTIM)).matchAll(series)].map(([, cause, n]) => [cause, Number(n)]),
    );
  }

  #metrics(number: number): Promise<string> {
    return fetchText(`${this.#network.node(number).metrics_url}/metrics`);
  }

  #status(number: number) {
    return potoroo('status', '--home', this.#network.node(number).home);
  }
}
