import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { connect, testServer } from '#actors/pocket/persistence/testing/harness.ts';
import { getRetention } from '#api/routes/node.ts';
import { LATEST_VERSION } from '#chain/governance/versions.ts';
import { loadConfig } from '#config/load.ts';
import { temporaryDirectory } from '#runtime/testing/temporary-directory.ts';
import { potoroo, until } from '#test/support/command.ts';
import { enlargeGenesis } from '#test/support/networks/large-genesis.ts';
import { TestNetwork } from '#test/support/networks/test-network.ts';
import { nameOf, type Point } from '../point.ts';
import { JOIN_PLANS } from '../short-plans.ts';
import type { SweepOptions } from '../sweep.ts';
import { Victim } from '../victim.ts';

/** Large enough for a trie cache, and for a new node to defer genesis. */
const STATE = { accounts: 32_000, delegators: 12_000 };
const BLOCK_INTERVAL_MS = 400;
const SNAPSHOT_BLOCKS = 20;
const NODES = { importing: 1, joining: 2, syncing: 3 } as const;
const LIMIT_MS = 120_000;

type Role = keyof typeof NODES;

export interface JoinResult {
  /** The points that were reached. */
  readonly killed_at: readonly string[];
  /** Empty if the sweep has passed. */
  readonly faults: readonly string[];
}

/**
 * Kills three new nodes while they get their first state: the only validator as it imports genesis, a node that joins
 * from a snapshot, and one that expects a snapshot but syncs from block 1.
 */
export async function sweepJoins({ progress, stop }: Omit<SweepOptions, 'plan'>): Promise<JoinResult> {
  const directory = temporaryDirectory();
  await using stack = new AsyncDisposableStack();
  const server = stack.adopt(await testServer(), (started) => started.stop());
  const network = stack.adopt(await createNetwork(directory, server.url), (created) => created.stop());
  const result = { killed_at: [] as string[], faults: [] as string[] };
  const createVictim = (role: Role): Victim => {
    const number = NODES[role];
    const victim = new Victim(network.home(number).home, network.node(number).log, join(directory, `control-${role}`));
    return stack.adopt(victim, () => victim.kill());
  };
  const validator = createVictim('importing');
  for (const [role, number] of Object.entries(NODES) as [Role, number][]) {
    const victim = role === 'importing' ? validator : createVictim(role);
    for (const point of JOIN_PLANS[role]) {
      const name = `${role}, ${nameOf(point)}, call ${point.nth}`;
      const isReached = !stop?.aborted && (await kill(victim, point));
      if (isReached) result.killed_at.push(name);
      else result.faults.push(`not reached: ${name}`);
      progress(`${name}: ${isReached ? 'killed' : 'not reached'}`);
    }
    victim.start();
    const goal = number === NODES.importing ? SNAPSHOT_BLOCKS + 3 : (await network.height(NODES.importing)) + 1;
    await until(`node ${number} to reach height ${goal}`, () => hasReached(network, number, victim, goal), LIMIT_MS);
    result.faults.push(...(await findFaults(network, role)));
    if (victim !== validator) await victim.stop();
  }
  result.faults.push(...(await startOnDamagedRow(network, validator)));
  return result;
}

async function createNetwork(directory: string, databaseUrl: string): Promise<TestNetwork> {
  const network = await TestNetwork.create(directory, {
    databaseUrl,
    fullNodes: 2,
    genesis: {
      genesis_time: '2020-01-01T00:00:00.000Z',
      protocol_version: LATEST_VERSION,
      block_interval_ms: BLOCK_INTERVAL_MS,
      empty_block_interval_ms: BLOCK_INTERVAL_MS,
    },
    config: (number) => ({
      consensus: { snapshot_threshold_blocks: number === NODES.syncing ? 100_000 : SNAPSHOT_BLOCKS / 2 },
      database: { snapshot_interval_blocks: number === NODES.importing ? SNAPSHOT_BLOCKS : 0 },
    }),
  });
  for (const number of network.numbers) enlargeGenesis(network.home(number).genesis, STATE);
  return network;
}

/** Starts the victim and leaves it dead. Returns false if it did not reach the point. */
async function kill(victim: Victim, point: Point): Promise<boolean> {
  victim.arm(point);
  victim.start();
  const isReached = await victim.diesAt(point, LIMIT_MS);
  victim.disarm();
  await victim.kill();
  return isReached;
}

async function hasReached(network: TestNetwork, number: number, victim: Victim, height: number): Promise<boolean> {
  if (!victim.runs) throw new Error(`node ${number} has exited\n${victim.lastLogLines()}`);
  return (await network.height(number).catch(() => 0)) >= height;
}

async function findFaults(network: TestNetwork, role: Role): Promise<string[]> {
  const number = NODES[role];
  const { blocks_from } = await network.client(number).call(getRetention);
  const { code, stdout, stderr } = await potoroo('db', 'check', '--home', network.home(number).home);
  const found = [
    blocks_from > 1 !== (role === 'joining') && `its blocks begin at ${blocks_from}`,
    readFileSync(network.node(number).log, 'utf8').includes('STATE_CORRUPT') && 'it has reported a corrupt state',
    code !== 0 && `db check: ${stdout}${stderr}`,
  ];
  return found.filter((fault) => fault !== false).map((fault) => `${role}: ${fault}`);
}

/** The validator starts from its trie cache, so only the background check can find the damage. */
async function startOnDamagedRow(network: TestNetwork, validator: Victim): Promise<string[]> {
  await validator.kill();
  const { url, schema } = loadConfig(network.home(NODES.importing).home).database;
  const sql = connect(url, schema);
  await sql`delete from state_value where ctid = (select ctid from state_value where tree = 'delegator' limit 1)`;
  await sql.end();
  validator.start();
  await until('the validator to exit', () => !validator.runs, LIMIT_MS);
  const log = readFileSync(network.node(NODES.importing).log, 'utf8');
  const isFound = log.includes('differs from the trie cache') && log.includes('STATE_CORRUPT');
  return isFound && !log.includes('INTENSITY_EXCEEDED') ? [] : [`a damaged row: ${validator.lastLogLines()}`];
}
