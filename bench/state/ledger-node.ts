/** The utility and persistence actors of the checkout in the working directory, in one thread, on their own database. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { Packr } from 'msgpackr/pack';
import type * as Harness from '#actors/pocket/persistence/testing/harness.ts';
import type * as Config from '#actors/pocket/utility/config.ts';
import type * as Utility from '#actors/pocket/utility/index.ts';
import { encodeQc, STEP_COMMIT } from '#chain/consensus/consensus.ts';
import type { ByteList } from '#chain/encoding/byte-list.ts';
import type * as Genesis from '#chain/genesis/parse-genesis.ts';
import type { Envelope, Peer } from '#runtime/actor/actor.ts';
import { systemClock } from '#runtime/clock.ts';
import { testContext } from '#runtime/testing/context.ts';
import { until } from '#test/support/command.ts';
import { beaconAfter } from '#test/support/real-ledger.ts';

const TIMEOUT_MS = 60_000;
/** What the ledger writes for SQL users. The state hash covers none of it. */
const COMPARED = [
  'v_transactions',
  'balance_change',
  'state_value',
  'actor',
  'position_key',
  'referendum_vote',
  'address',
];

/** The baseline may be 1.0.0, which has it among the actors. */
const CHAIN = existsSync('dist/chain') ? 'chain' : 'actors/pocket/chain';

const load = <T>(path: string): Promise<T> => import(pathToFileURL(resolve(`dist/${path}.js`)).href);
const envelope = (): Envelope => ({ from: 'bench', trace: '', deadlineMs: systemClock.monotonicMs() + TIMEOUT_MS });
const packr = new Packr({ useBigIntExtension: true });
/** In a node, the two actors exchange msgpack. */
const transmit = (body: unknown): never => packr.unpack(new Uint8Array(packr.pack(body))) as never;

const [genesis] = (await once(process, 'message')) as [string];
const { connect, startActor, testServer } = await load<typeof Harness>('actors/pocket/persistence/testing/harness');
const { utilityConfigSchema } = await load<typeof Config>('actors/pocket/utility/config');
const { parseGenesis } = await load<typeof Genesis>(`${CHAIN}/genesis/parse-genesis`);
const { default: definition } = await load<typeof Utility>('actors/pocket/utility/index');

const server = await testServer();
const stop = (code: number): Promise<void> => server.stop().finally(() => process.exit(code));
for (const event of ['disconnect', 'SIGINT', 'SIGTERM']) process.once(event, () => stop(0));
process.once('uncaughtException', (error) => process.stderr.write(`${error.stack}\n`, () => stop(1)));

const persistence = await startActor(server.url, { genesis, timeoutMs: TIMEOUT_MS });
const peer = {
  ready: true,
  tell: () => true,
  ask: async (name: keyof typeof persistence.packed, body: unknown) =>
    transmit(await persistence.packed[name](transmit(body))),
};
const config: Config.UtilityStart = {
  journalFile: join(server.home, 'journal'),
  utility: utilityConfigSchema.parse({ verify_threads: 0 }),
  genesis: parseGenesis(genesis),
  relaysFrom: null,
};
const utility = await definition.start({
  ...testContext('utility', config),
  peer: () => peer as unknown as Peer<never>,
});
await utility.ready?.();

async function commit(blockHash: Uint8Array): Promise<void> {
  const { height, validators } = await persistence.ask.tip({});
  const signatures = validators.map(({ address }) => ({ address, signature: new Uint8Array(64) }));
  const commitQc = encodeQc({ height: height + 1n, round: 0, step: STEP_COMMIT, blockHash, signatures });
  await persistence.ask.commit({ blockHash, commitQc });
  await utility.on!.persistence!.committed!(transmit(persistence.lastEvent()), envelope());
}

const commands = {
  tip: persistence.ask.tip,
  session: persistence.ask.session,

  async submit(lists: ByteList[]): Promise<void> {
    for (const transactions of lists) {
      assert.deepEqual((await utility.ask.submit({ transactions }, envelope())).refusals, []);
    }
  },

  /** Receives a validator's gossip, and waits until at least `due` transactions of it are admitted. */
  async gossip({ lists, due }: { lists: ByteList[]; due: number }): Promise<void> {
    const call = envelope();
    for (const transactions of lists) {
      await utility.on!.p2p!.transactions!(transmit({ transactions, peerId: 'leader', isForwarded: true }), call);
    }
    while ((await utility.ask.load({}, call)).transactions < due) {
      assert.ok(systemClock.monotonicMs() < call.deadlineMs, 'the gossip was not admitted');
      await sleep(10);
    }
  },

  /** Proposes, saves and commits a block. */
  async lead(): Promise<Uint8Array> {
    const tip = await persistence.ask.tip({});
    const terms = {
      parent: tip.blockHash,
      height: tip.height + 1n,
      timestamp_ms: tip.timestamp_ms + 500n,
      proposer: tip.validators[0]!.address,
      quorumCertificate: tip.commitQc ?? new Uint8Array(),
      ...beaconAfter(tip, config),
    };
    const { block, blockHash } = await utility.ask.propose(terms, envelope());
    await persistence.ask.save({ blockHash });
    await commit(blockHash);
    return block;
  },

  /** Executes and commits a block. It fails unless this build reaches the block's state hash. */
  async follow(block: Uint8Array): Promise<void> {
    await commit((await utility.ask.execute({ block }, envelope())).blockHash);
  },

  /** A digest of each compared table or view. It fails if a message has failed. */
  async digests(): Promise<string[]> {
    const sql = connect(server.url);
    assert.deepEqual([...(await sql`select error from v_transactions where code <> 0 limit 1`)], []);
    await until('the index of addresses', async () => (await sql`select from address_queue`).length === 0);
    const digests = COMPARED.map((name) => `select '${name} ' || sum(hashtext(t::text)) as digest from ${name} t`);
    const rows = await sql.unsafe<{ digest: string }[]>(`${digests.join(' union all ')} order by 1`);
    await sql.end();
    return rows.map(({ digest }) => digest);
  },
};

export type LedgerCommands = typeof commands;

process.on('message', async ([name, body]: [keyof LedgerCommands, never]) => {
  process.send!([await commands[name](body)]);
});
process.send!([]);
