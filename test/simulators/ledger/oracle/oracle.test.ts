import assert from 'node:assert/strict';
import { test } from 'node:test';
import { changeOf } from '#actors/pocket/utility/testing/fixtures.ts';
import { scenarioOf } from '../scenario.ts';
import { simulate } from '../simulate.ts';
import { HOLDER, SERVICER, USER } from '../world/cast.ts';
import type { World } from '../world/world.ts';
import type { NodeFacts, Observation, StateFacts } from './observation.ts';

/** These guarantees hold in version 4 too, and have no broken rule. A falsified observation shows that each is checked. */

type Falsify = (block: Observation, world: World) => Partial<Observation>;

function added(
  part: 'accounts' | 'pools' | 'servicers' | 'set',
  address: (world: World) => string,
  amount: bigint,
): Falsify {
  return ({ after }, world) => {
    const amounts = new Map(after[part]).set(address(world), after[part].get(address(world))! + amount);
    return { after: { ...after, [part]: amounts } satisfies StateFacts };
  };
}

const STAKE_POOL = Buffer.from('ValidatorStakePool\0\0').toString('hex');
const COUP = { hash: '00', message: changeOf('acl_owner', HOLDER.hex, HOLDER), signer: HOLDER.hex, error: null };
const FAILED = { ...COUP, error: 'NOT_OWNER' };

const CASES: readonly (readonly [RegExp, Falsify])[] = [
  [/^funds: 1 uPOKT were minted/, added('accounts', () => HOLDER.hex, 1n)],
  [/^funds: .* without signing/, added('accounts', () => USER.hex, -1n)],
  [/^funds: the pool holds/, added('pools', () => STAKE_POOL, -1n)],
  [/^funds: .* committed twice/, () => ({ transactions: [FAILED, FAILED] })],
  [/^framing: servicer/, added('servicers', () => SERVICER.hex, -1n)],
  [/^set: /, added('set', ({ keys }) => keys.hostile[0]!.hex, 1n)],
  [/^halt: the running honest/, added('set', ({ keys }) => keys.hostile[0]!.hex, 10n ** 15n)],
  [/^owners: the adversary/, () => ({ transactions: [COUP] })],
];

async function assertCaught(expected: RegExp, falsify: Falsify): Promise<void> {
  const scenario = scenarioOf(1, { strategy: 'outlast-cover', tactics: [], blocks: 1 });
  const failed = await simulate(scenario, ({ observation }, world) =>
    Object.assign(observation, falsify(observation, world)),
  );
  assert.match(failed?.violation.message ?? 'no violation', expected);
}

test('the oracle objects to falsified blocks', async () => {
  for (const [expected, falsify] of CASES) await assertCaught(expected, falsify);
});

function accepted(validUntilHeight: bigint): Partial<NodeFacts> {
  return { submissions: [{ ...COUP, sender: HOLDER.hex, validUntilHeight }], refusals: [null] };
}

const QUIET_NODE: NodeFacts = {
  bytePrice: 0n,
  requests: [],
  submissions: [],
  refusals: [],
  proposal: [],
  longestTurn: 0,
  pending: new Set(),
  twin: null,
};

const NODE_CASES: readonly (readonly [RegExp, Partial<NodeFacts>])[] = [
  [/^delivery: .* expired/, accepted(1n)],
  [/^delivery: .* was dropped/, accepted(2n)],
  [/^stall: /, { longestTurn: 8_000 }],
  [/^recovery: the node answered/, { refusals: ['MEMPOOL_FULL'], twin: { refusals: [null], proposal: [] } }],
  [/^recovery: the node's proposal/, { twin: { refusals: [], proposal: ['00'] } }],
];

test('the oracle objects to falsified answers of a node', async () => {
  for (const [expected, facts] of NODE_CASES)
    await assertCaught(expected, () => ({ node: { ...QUIET_NODE, ...facts } }));
});
