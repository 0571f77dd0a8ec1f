/** No parameter gets a servicer or a fisherman fined. `RUNS=50` tries that many networks of each protocol version. */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { SessionRequest } from '#actors/pocket/persistence/protocol.ts';
import { healthyPeers, startNode } from '#actors/pocket/rpc/testing/node.ts';
import { testDatabase } from '#actors/pocket/utility/testing/database.ts';
import {
  changeOf,
  genesisText,
  NETWORK,
  signMessage,
  stakedEntry,
  type TestKey,
  testKey,
  upgradeOf,
} from '#actors/pocket/utility/testing/fixtures.ts';
import { APP, FISHERMAN, GOVERNOR, STAKE } from '#actors/pocket/utility/testing/service-network.ts';
import { submitReply, submitted } from '#actors/pocket/utility/testing/submit.ts';
import { hashParams } from '#chain/governance/params-hash.ts';
import { hasRule, LATEST_VERSION } from '#chain/governance/versions.ts';
import type { SessionWindows } from '#chain/relays/windows.ts';
import type { Message } from '#chain/transactions/messages.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { RelayOperator } from '#test/support/relays/relay-operator.ts';
import { ChainRules } from './chain-rules.ts';
import { NodeApi } from './node-api.ts';
import { type ChainTip, termsFinder } from './session-terms.ts';

interface Scenario {
  readonly settings: { protocol_version: number; tx_window_blocks: number; max_block_bytes: number };
  readonly params: Readonly<Record<string, number>>;
  /** What the governor submits after a height. The node refuses what is not allowed. */
  readonly changes: readonly (readonly [height: number, name: string, value: number])[];
  /** The protocol version from the second session on, if it is higher. */
  readonly upgrade: number;
  readonly sessions: number;
  /** One with a `percent` runs for a single block of each window, that far into it. The others run for all. */
  readonly operators: readonly { servicers: number; percent?: number }[];
}

const database = await testDatabase();
let networks = 0;

function genesisOf({ settings, params }: Scenario, servicers: readonly TestKey[]): string {
  const funds = [GOVERNOR, FISHERMAN, ...servicers].map((key): [TestKey, bigint] => [key, STAKE]);
  const { reports_per_block = 200, ...ofAllVersions } = params;
  const all = {
    session_grace: 0,
    proof_request_probability_ppm: 1_000_000,
    ...ofAllVersions,
    ...(hasRule(settings.protocol_version, 'reports') && {
      reports_per_block,
      acl_owner: GOVERNOR.hex,
      fisherman_allow_list: FISHERMAN.hex,
    }),
  };
  return genesisText([testKey(1)], funds, {
    ...settings,
    relays_from_height: 0,
    applications: [stakedEntry(APP, STAKE)],
    servicers: servicers.map((key) => stakedEntry(key, STAKE)),
    fishermen: [stakedEntry(FISHERMAN, STAKE)],
    params: Object.fromEntries(Object.entries(all).map(([name, value]) => [name, String(value)])),
  });
}

/** The real mempool, ledger, database and API of one node. */
async function startNetwork(genesis: string) {
  const schema = `network_${networks++}`;
  const ledger = await database.startLedger(schema, genesis);
  const peers = healthyPeers();
  peers.utility.submit = async (body) => submitReply(await ledger.trySubmit(...submitted(body)));
  Object.assign(peers.persistence, {
    session: (request: SessionRequest) => ledger.peer.ask('session', request),
    sessions: () => ledger.peer.ask('sessions', {}),
  });
  const node = await startNode(peers, {}, { url: database.urlOf(schema), schema }, '', NETWORK);
  const api = new NodeApi({ url: node.url, address_file: '' });
  const rules = new ChainRules(api);
  return {
    api,
    directory: join(database.home, `${schema}_operators`),
    nextSession: () => ledger.peer.ask('session', { application: APP.address, service: '0001', height: 0n }),
    stakeOf: async (type: string, { hex }: TestKey) => BigInt((await node.query(type, { address: hex })).staked_amount),
    govern: (message: Message, height: bigint) =>
      ledger.trySubmit(signMessage(message, GOVERNOR, { validUntilHeight: height + 1n })),
    async decide(): Promise<ChainTip> {
      await ledger.decide();
      const { height, params } = await ledger.peer.ask('params', { at: null });
      await rules.update(height, hashParams(new Map(params)));
      return { height, params: rules.params!, sessionRules: (start) => rules.ofSession(start) };
    },
    async stop(): Promise<void> {
      await api.close();
      await node.behaviour.stop();
      await database.stop(ledger);
    },
  };
}

interface Shift {
  readonly operator: RelayOperator;
  readonly windows: SessionWindows;
  readonly percent: number | undefined;
}

async function work({ operator, windows, percent }: Shift, tip: ChainTip): Promise<void> {
  const { claimOpen, claimClose, proofOpen, proofClose, lastSettlement } = windows;
  const next = tip.height + 1n;
  const runsIn = (first: bigint, last: bigint): boolean =>
    percent === undefined ? first <= next && next <= last : next === first + ((last - first) * BigInt(percent)) / 100n;
  const runsLater = runsIn(proofOpen, proofClose) || tip.height === lastSettlement;
  // The claimer leaves the window's first block to late relays.
  if (runsLater || runsIn(claimOpen + 1n, claimClose)) await operator.claim(tip);
  if (runsLater || runsIn(claimOpen, claimClose)) await operator.report(tip);
}

/** Fails on a refusal or a fine. Returns the final states of the claims and reports. */
async function run(scenario: Scenario): Promise<string[]> {
  let count = 10;
  const keys = scenario.operators.map(({ servicers }) => Array.from({ length: servicers }, () => testKey(count++)));
  const network = await startNetwork(genesisOf(scenario, keys.flat()));
  try {
    const shifts = new Map<bigint, Shift[]>();
    const all = (): Shift[] => [...shifts.values()].flat();
    await network.govern(upgradeOf(scenario.upgrade, BigInt(scenario.params.blocks_per_session!), GOVERNOR), 0n);
    let tip: ChainTip;
    do {
      tip = await network.decide();
      const session = await network.nextSession();
      if (shifts.size < scenario.sessions && !shifts.has(session.height)) {
        const { rules, windows } = termsFinder(tip)(session.height);
        const added = scenario.operators.map(({ percent }, index) => {
          const directory = join(network.directory, `${session.height}-${index}`);
          return { operator: new RelayOperator(network.api, directory, keys[index]!), windows, percent };
        });
        for (const { operator } of added) await operator.serve(session, hasRule(rules.version, 'reports'));
        shifts.set(session.height, added);
      }
      for (const [height, name, value] of scenario.changes) {
        if (BigInt(height) === tip.height) await network.govern(changeOf(name, value, GOVERNOR), tip.height);
      }
      await Promise.all(all().map((shift) => work(shift, tip)));
    } while (all().some(({ windows }) => tip.height < windows.lastSettlement));
    assert.deepEqual(
      all().flatMap(({ operator }) => operator.refusals),
      [],
    );
    for (const key of keys.flat()) assert.equal(await network.stakeOf('servicer', key), STAKE, 'a servicer was fined');
    assert.equal(await network.stakeOf('fisherman', FISHERMAN), STAKE, 'the fisherman was fined');
    return all().flatMap(({ operator }) => operator.outcomes);
  } finally {
    await network.stop();
  }
}

const between = (min: number, max: number) => fc.integer({ min, max });
const FEE = fc.constantFrom(0, 1_000, 1_000_000);
/** The values that governance tries. Blocks keep room for all three operators, which have only one try. */
const VALUES = {
  blocks_per_session: between(3, 9),
  claim_window_open_offset: between(0, 2),
  claim_window_close_offset: between(1, 5),
  proof_window_open_offset: between(2, 6),
  proof_window_close_offset: between(1, 9),
  claims_per_block: between(3, 4),
  proofs_per_block: between(5, 6),
  reports_per_block: between(5, 6),
  message_claim_fee: FEE,
  message_proof_fee: FEE,
  message_report_fee: FEE,
  message_report_proof_fee: FEE,
  proof_request_probability_ppm: between(100_000, 1_000_000),
  proof_requirement_threshold: fc.constantFrom(20_000, 20_000_000),
  compute_units_to_tokens_multiplier: between(1_000_000, 100_000_000),
  servicer_minimum_stake: fc.constantFrom(1, 1e15),
  fisherman_unstaking_blocks: between(1, 9),
  max_state_bytes: fc.constant(4_096),
  message_byte_fee: between(0, 1_000),
};

function scenarios(version: number): fc.Arbitrary<Scenario> {
  const params = fc
    .record(
      Object.fromEntries(Object.entries(VALUES).filter(([name]) => /_per_|_window_|^message_(claim|proof)/.test(name))),
    )
    .filter((one) => one.claim_window_open_offset! + one.claim_window_close_offset! < one.blocks_per_session!)
    .filter((one) => one.claim_window_close_offset! <= one.proof_window_close_offset!);
  const changes = Object.entries(VALUES).map(([name, value]) => fc.tuple(between(1, 20), fc.constant(name), value));
  return fc.record({
    settings: fc.record({
      protocol_version: fc.constant(version),
      tx_window_blocks: fc.constantFrom(1, 1, 2, 3, 1_000),
      max_block_bytes: fc.constantFrom(40_000, 4_000_000),
    }),
    params,
    changes: fc.array(fc.oneof(...changes), { maxLength: 30, size: 'max' }),
    upgrade: fc.oneof(fc.constant(version), between(version, LATEST_VERSION)),
    sessions: fc.constant(2),
    operators: between(0, 100).map((drawn) => [0, drawn, 100].map((percent) => ({ servicers: 1, percent }))),
  });
}

for (let version = 1; version <= LATEST_VERSION; version++) {
  test(`any one block of each window is enough to be paid, from protocol version ${version}`, async () => {
    const property = fc.property(scenarios(version), async (scenario) => {
      assert.deepEqual(await run(scenario), new Array(hasRule(version, 'reports') ? 12 : 6).fill('paid'));
    });
    const seed = Number(process.env.SEED ?? 1) + version;
    await fc.assert(property, {
      seed,
      numRuns: Number(process.env.RUNS ?? 1),
      plugins: [fc.unbiased()],
      endOnFailure: true,
    });
  });
}

const TIGHT: Scenario = {
  settings: { protocol_version: LATEST_VERSION, tx_window_blocks: 1, max_block_bytes: 4_000_000 },
  params: {
    blocks_per_session: 5,
    claim_window_open_offset: 0,
    claim_window_close_offset: 1,
    proof_window_close_offset: 1,
  },
  changes: [],
  upgrade: 0,
  sessions: 1,
  operators: [{ servicers: 4 }],
};
const ONE_PER_BLOCK = {
  ...TIGHT.params,
  claim_window_close_offset: 4,
  proof_window_close_offset: 4,
  claims_per_block: 1,
  proofs_per_block: 1,
  reports_per_block: 1,
};

test('what expires while it waits for room in a block is signed again', async () => {
  const outcomes = await run({ ...TIGHT, settings: { ...TIGHT.settings, protocol_version: 3 }, params: ONE_PER_BLOCK });
  assert.deepEqual(outcomes, new Array(8).fill('paid'));
});

test('two sessions whose proof windows coincide after a change each have their own room in a block', async () => {
  const params = { ...ONE_PER_BLOCK, proof_window_open_offset: 7 };
  const outcomes = await run({ ...TIGHT, params, changes: [[1, 'proof_window_open_offset', 2]], sessions: 2 });
  assert.deepEqual(outcomes, new Array(16).fill('paid'));
});

test('small blocks take no more claims and reports than they can take proofs', async () => {
  const settings = { ...TIGHT.settings, max_block_bytes: 19_000 };
  assert.ok((await run({ ...TIGHT, settings, operators: [{ servicers: 24 }] })).includes('paid'));
});
