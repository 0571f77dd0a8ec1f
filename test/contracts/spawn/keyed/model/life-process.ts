/** One process of the model. Its arguments are the file and a `Life`. It judges nothing, and only keeps the journal. */
import { readFileSync, statSync } from 'node:fs';
import { setTimeout as sleep, setImmediate as yieldToLoop } from 'node:timers/promises';
import { control, PATIENT, spawn, spawnKeyed, times } from '../library.ts';
import { type Command, perform } from './commands.ts';
import { type Fault, nameOf } from './faults.ts';
import { mark } from './journal.ts';
import type Ledger from './ledger.ts';
import { Dice, type Disturbance, type Ending, type Life } from './plan.ts';
import type * as Relay from './relay.ts';
import { Traffic } from './traffic.ts';

const IDLE_MS = 5;
/** A starved thread may exceed it too. That is only one more crash. */
const HANG_MS = 1_000;

const life: Life = JSON.parse(process.argv[3]!);
const dice = new Dice(life.seed);
const traffic = new Traffic(dice, life.name);
const hangs = life.disturbances.some((one) => describe(one).startsWith('hang'));

const [relay, ledgers] = await Promise.all([
  spawn<typeof Relay>(import.meta.resolve('./relay.ts'), { ...PATIENT, concurrency: 1_024 }),
  spawnKeyed<Ledger>(import.meta.resolve('./ledger.ts'), {
    ...PATIENT,
    ...(hangs && { timeoutMs: HANG_MS }),
    file: process.argv[2]!,
    flush: dice.oneIn(2),
    pool: life.pool,
    // A resize must evict objects that are not idle.
    ...((life.disturbances.includes('eviction') || !life.disturbances.includes('resize')) && { idleMs: IDLE_MS }),
    // The short period avoids the backoff.
    ...(life.ending === 'crash limit' ? { maxRestarts: 0 } : { maxRestarts: 1_000, restartPeriodMs: 1 }),
  }),
]);

function describe(event: Disturbance | Ending): string {
  return typeof event === 'string' ? event : nameOf(event);
}

function call(command: Command): Promise<void> {
  return perform(command, 'main', ledgers, relay);
}

/** Begins the work in the middle of a burst of calls, and waits for both. */
async function amidCalls(work: () => unknown): Promise<void> {
  const steps = [
    ...traffic.burst().map((one) => () => call(one)),
    work,
    ...traffic.burst().map((one) => () => call(one)),
  ];
  const running: unknown[] = [];
  for (const step of steps) {
    running.push(step());
    if (dice.oneIn(8)) await (dice.oneIn(2) ? sleep(1) : yieldToLoop());
  }
  await Promise.all(running);
}

function sizeOfPool(): number {
  return control(ledgers).status().pool.instances.length;
}

/** Some keys leave a thread, change, and return to it. */
async function growAndShrink(): Promise<void> {
  const touchManyKeys = () => times(40, (at) => call(traffic.plain({ key: `moving${at}` })));
  await touchManyKeys();
  for (const size of [sizeOfPool() + 1, 1 + dice.below(sizeOfPool())]) {
    await amidCalls(() => control(ledgers).resize(size));
    await touchManyKeys();
  }
}

/** Some methods are still running when it occurs. */
function inject(fault: Fault): Promise<unknown> {
  const slow = Array.from({ length: 6 }, (_, at) => traffic.plain({ key: `slow${at}`, waitMs: 50 }));
  return Promise.all([...slow, traffic.plain({ fault })].map(call));
}

/** Each thread then has a slow commit, and methods that end before, during and after it. */
function exceedCrashLimit(): Promise<unknown> {
  const fault = { effect: 'delay', when: dice.oneIn(2) ? 'before' : 'after', statement: 'commit', skips: 0 } as const;
  const slow = Array.from({ length: 30 }, (_, at) => traffic.plain({ key: `slow${at}`, waitMs: 5 * at, fault }));
  return Promise.all([...slow, traffic.plain({ action: 'exit' })].map(call));
}

async function attempt(event: Disturbance | Ending): Promise<unknown> {
  if (typeof event !== 'string') return amidCalls(() => inject(event));
  switch (event) {
    case 'exit in a method':
      return amidCalls(() => call(traffic.plain({ action: 'exit' })));
    case 'hang in a method':
      return amidCalls(() => call(traffic.plain({ action: 'hang' })));
    case 'eviction':
      await amidCalls(() => call(traffic.plain({ key: 'watched', action: 'watch' })));
      return sleep(3 * IDLE_MS);
    case 'crash limit':
      await amidCalls(() => undefined);
      await amidCalls(exceedCrashLimit);
      break;
    case 'resize':
      await growAndShrink();
      break;
    case 'disposal':
      await amidCalls(control(ledgers).stop);
      break;
    case 'disposal during a resize':
      await amidCalls(() => Promise.all([control(ledgers).resize(sizeOfPool() + 1), control(ledgers).stop()]));
      break;
    case 'kill during calls':
      await amidCalls(async () => {
        await call(traffic.plain());
        mark(event);
        process.kill(process.pid, 'SIGKILL');
      });
  }
  return mark(event);
}

// Another crash can take an armed fault with it, so each is repeated until it has occurred.
for (const event of [...life.disturbances, life.ending]) {
  const journal = process.env.JOURNAL!;
  const { size } = statSync(journal);
  do await attempt(event);
  while (!readFileSync(journal).includes(`"name":"${describe(event)}"`, size));
}
await control(ledgers).stop();
await control(relay).stop();
