/** What the messages of the general ledger cost a node with its database, in this build and in another. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { claimOf } from '#actors/pocket/utility/testing/relays.ts';
import { medianOf } from '../cluster/median.ts';
import { ROOT } from '../support/measure.ts';
import { table, whole } from '../support/table.ts';
import { type LedgerCpu, LedgerPair } from './ledger-pair.ts';
import { BATCH_SENDS, BLOCK_MESSAGES, LedgerWorkload, SERVICE } from './ledger-workload.ts';

const WARM_UP_RUNS = 2;
/** More would outlast the workload's transactions. */
const MAX_RUNS = 12;
const BATCHES = 20;
/** One in this many messages of the mix is a delegation. It divides a block. */
const MIX_PERIOD = 96;

/** By message, the costs of this build and of the other. */
type Round = Record<string, LedgerCpu[]>;

export interface LedgerCost {
  readonly message: string;
  readonly own: LedgerCpu;
  readonly other: LedgerCpu;
  readonly ratio: number;
}

/** Uses the session of the next block. See SHORT_SESSIONS for its heights. */
async function runRound(pair: LedgerPair, workload: LedgerWorkload, round: number): Promise<Round> {
  const commit = (transactions: Uint8Array[], messages = transactions.length, due?: number) =>
    pair.measure(messages, async () => {
      for (let first = 0; first < transactions.length; first += BLOCK_MESSAGES)
        await pair.commit(transactions.slice(first, first + BLOCK_MESSAGES), due);
    });
  const holders = workload.holdersOf(round);
  const mixed = holders.map((key, n) => (n % MIX_PERIOD === 0 ? workload.delegation(key) : workload.transfer(key)));
  const costs: Round = {
    delegation: await commit(holders.map((key) => workload.delegation(key))),
    vote: await commit(holders.map((key) => workload.vote(key))),
    [`send in a batch of ${BATCH_SENDS}`]: await commit(
      holders.slice(0, BATCHES).map((key) => workload.batch(key)),
      BATCHES * BATCH_SENDS,
    ),
    'transfers with 1% delegations': await commit(mixed, mixed.length, BLOCK_MESSAGES / MIX_PERIOD),
  };
  const served = [];
  for (const key of workload.applications) {
    const session = await pair.leader.call('session', { application: key.address, service: SERVICE, height: 0n });
    served.push(...workload.serve(key, session));
  }
  const start = served[0]![0].claimId.sessionHeight;
  await pair.advanceTo(start + 10n);
  const claim = await commit(served.map(([relays, key]) => workload.sign(claimOf(relays, key), key, start + 15n)));
  const settled = pair.height + 10n;
  await pair.advanceTo(start + 16n);
  const { beacon } = await pair.leader.call('tip', {});
  const proof = await commit(
    served.map(([relays, key]) => workload.sign(relays.prove(beacon!, key), key, start + 21n)),
  );
  await pair.advanceTo(start + 20n);
  return {
    ...costs,
    claim,
    proof,
    'settlement of a claim': await pair.measure(BLOCK_MESSAGES, () => pair.advanceTo(settled)),
  };
}

/** A run is two rounds, so that each build leads one. */
function costsOf(first: Round, second: Round): LedgerCost[] {
  return Object.keys(first).map((message) => {
    const mean = (build: number): LedgerCpu => {
      const [a, b] = [first[message]![build]!, second[message]![build]!];
      return {
        node_us: (a.node_us + b.node_us) / 2,
        helpers_us: (a.helpers_us + b.helpers_us) / 2,
        database_us: (a.database_us + b.database_us) / 2,
      };
    };
    return { message, own: mean(0), other: mean(1), ratio: totalUs(mean(0)) / totalUs(mean(1)) };
  });
}

function totalUs({ node_us, helpers_us, database_us }: LedgerCpu): number {
  return node_us + helpers_us + database_us;
}

/** The medians of the runs. @param checkout the directory of the other build */
export async function measureLedger(checkout: string, runs: number): Promise<LedgerCost[]> {
  if (runs > MAX_RUNS) throw new Error(`--runs takes at most ${MAX_RUNS}; not ${runs}`);
  if (!existsSync(join(checkout, 'dist/actors')))
    throw new Error(`--against takes a built checkout. Run npm run build in ${checkout}`);
  const workload = new LedgerWorkload(2 * (WARM_UP_RUNS + runs));
  const pair = new LedgerPair(ROOT, checkout);
  try {
    await pair.start(workload.genesis());
    await pair.commit(workload.setup());
    const results: LedgerCost[][] = [];
    for (let run = 0; run < WARM_UP_RUNS + runs; run++) {
      const first = await runRound(pair, workload, 2 * run);
      pair.swapRoles();
      results.push(costsOf(first, await runRound(pair, workload, 2 * run + 1)));
    }
    await pair.assertSameRows();
    return medianOf(results.slice(WARM_UP_RUNS));
  } finally {
    await pair.stop();
  }
}

export function ledgerTable(costs: readonly LedgerCost[]): string {
  const cells = (cpu: LedgerCpu): string[] => [totalUs(cpu), cpu.database_us, cpu.helpers_us].map(whole);
  const titles = (build: string): string[] => [`${build}, µs`, 'of that, PostgreSQL', 'helper threads'];
  return table(
    ['message', ...titles('this build'), ...titles('the other'), 'ratio'],
    costs.map(({ message, own, other, ratio }) => [message, ...cells(own), ...cells(other), ratio.toFixed(2)]),
  );
}
