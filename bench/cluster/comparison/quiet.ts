/** The workload of single payments on a chain that is otherwise idle. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Random, seededRandom } from '#runtime/random.ts';
import { sum } from '../../support/sums.ts';
import { urlsOf } from '../network.ts';
import { measureDuring } from '../window.ts';
import { Payer, type PaymentFigures, summarizePayments } from './payments.ts';
import { splitIntoTurns, spreadEvenly } from './schedule.ts';
import { type Contender, runRound, type Settings, type Turn } from './turns.ts';

/** With a series of three, they fill a turn of 12 s. */
const SINGLES_PER_TURN = 5;
/** The least pause before a payment. An idle chain saves one block interval a second, and a series needs three. */
const PAUSE_MS = { single: 1_000, series: 3_000 };
/** A random part of this is added. It is the interval of empty blocks, so payments meet every moment between two. */
const JITTER_MS = 1_000;
/** Overdue timers fire after a thaw, and a round may time out. The first pause follows this time. */
const RECOVERY_MS = 1_000;
const WARM_UP_PAUSE_MS = 250;
const SEED = 1n;

/** The same for all systems. */
interface Round {
  /** Fractions of `JITTER_MS`, as is `series`. */
  readonly singles: readonly number[];
  readonly series: number;
  /** Selects the nodes. */
  readonly seed: bigint;
}

export async function measureQuiet(contenders: readonly Contender[], { warmUp, seconds }: Settings): Promise<Turn[]> {
  using stack = new DisposableStack();
  const payers = contenders.map(({ network }) => stack.use(new Payer(urlsOf(network), network.supply())));
  // The machine has room for all systems to warm up at once.
  await Promise.all(payers.map((payer) => warm(payer, warmUp)));
  const turns: Turn[] = [];
  for (const round of planRounds(splitIntoTurns(seconds).length, seededRandom(SEED))) {
    turns.push(...(await runRound(contenders, (contender, at) => takeTurn(contender, payers[at]!, round))));
  }
  return turns;
}

function planRounds(count: number, random: Random): Round[] {
  const singles = spreadEvenly(count * SINGLES_PER_TURN, random);
  return spreadEvenly(count, random).map((series, at) => ({
    singles: singles.slice(at * SINGLES_PER_TURN, (at + 1) * SINGLES_PER_TURN),
    series,
    seed: BigInt(at),
  }));
}

async function warm(payer: Payer, seconds: number): Promise<void> {
  const random = seededRandom(SEED);
  for (const endMs = performance.now() + 1_000 * seconds; performance.now() < endMs; await sleep(WARM_UP_PAUSE_MS)) {
    await payer.pay(random.fraction());
  }
  payer.takeRefusals();
}

async function takeTurn({ system, network }: Contender, payer: Payer, round: Round): Promise<Turn> {
  await sleep(RECOVERY_MS);
  const [metrics, samples] = await measureDuring(network, null, () => payAll(payer, round), { isUndisturbed: true });
  return { measurement: 'quiet', system, ...metrics, ...summarizePayments([samples]), refused: payer.takeRefusals() };
}

/** The first payment of the series follows a pause, so it is a single one too. */
async function payAll(payer: Payer, { singles, series, seed }: Round): Promise<PaymentFigures['samples_ms']> {
  const nodes = seededRandom(seed);
  const single: number[] = [];
  for (const jitter of singles) {
    await sleep(PAUSE_MS.single + jitter * JITTER_MS);
    single.push(await payer.pay(nodes.fraction()));
  }
  await sleep(PAUSE_MS.series + series * JITTER_MS);
  const node = nodes.fraction();
  const three = [await payer.pay(node), await payer.pay(node), await payer.pay(node)] as const;
  return { single: [...single, three[0]], three: [sum(three)] };
}
