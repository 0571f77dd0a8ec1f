import * as fc from '#runtime/testing/fast-check.ts';
import type { Mode } from '../library.ts';
import { STYLES } from '../styles.ts';
import {
  ACTORS,
  canHang,
  FAULTS,
  type Fault,
  LANES,
  PARTIES,
  type Party,
  type Schedule,
  type Send,
  type Step,
  THREAD_FAULTS,
  VIAS,
} from './schedule.ts';

/** More than fits into the shared memory of a link, or is sent before a sender should wait for room. */
const FLOOD = 1_200;
const MAX_HOPS = 3;

interface Traffic {
  /** The only actor that waits for others, because two could wait for each other. */
  readonly waiter: Party;
  readonly count: fc.Arbitrary<number>;
  readonly fault: fc.Arbitrary<Fault | null>;
}

function sendsOf(from: Party, hops: number, traffic: Traffic): fc.Arbitrary<Send> {
  const { waiter, count, fault } = traffic;
  return fc.constantFrom(...PARTIES.filter((party) => party !== from)).chain((to) =>
    fc.record({
      to: fc.constant(to),
      via: fc.constantFrom(...VIAS.slice(to === 'main' ? 2 : 0, from === 'main' ? 2 : 4)),
      lane: fc.constantFrom('normal', 'normal', ...LANES),
      count,
      waits: from === 'main' || from === waiter ? fc.boolean() : fc.constant(false),
      style: fc.constantFrom(...STYLES),
      sends: to === 'main' || hops === 1 ? fc.constant([]) : fc.array(sendsOf(to, hops - 1, traffic), { maxLength: 2 }),
      fault: to === 'main' ? fc.constant(null) : fault,
    }),
  );
}

/** An actor that hangs is excused while a request of its own is pending. The waiter, or another that hangs, may never answer. */
function mayDeadlock(waiter: Party, steps: readonly Step[]): boolean {
  const isRisky = (from: Party, { to, via, sends }: Send): boolean =>
    (via === 'ask' && canHang(from, steps) && (to === waiter || canHang(to, steps))) ||
    sends.some((next) => isRisky(to, next));
  return steps.some((step) => 'to' in step && isRisky('main', step));
}

/** Some schedules have no faults or no commands, because the contract then promises more. */
export function schedules(mode: Mode, hasFloods: boolean): fc.Arbitrary<Schedule> {
  const count = fc.oneof(
    { weight: 40, arbitrary: fc.constantFrom(1, 1, 2, 3, 8) },
    { weight: hasFloods ? 8 : 0, arbitrary: fc.constantFrom(20, 70, 100, FLOOD) },
  );
  const actor = fc.constantFrom(...ACTORS);
  const command = fc.record({
    command: fc.constantFrom('restartActor', 'stopActor', 'startActor'),
    actor,
    waits: fc.boolean(),
  });
  const faults = fc.constantFrom<Fault>(...FAULTS, ...(mode === 'real threads' ? THREAD_FAULTS : []));
  return fc.noBias(
    fc.tuple(actor, fc.nat(2), fc.nat(2)).chain(([waiter, faultWeight, commandWeight]) => {
      const fault = fc.oneof({ weight: 6, arbitrary: fc.constant(null) }, { weight: faultWeight, arbitrary: faults });
      const send = sendsOf('main', MAX_HOPS, { waiter, count, fault });
      const step: fc.Arbitrary<Step> = fc.oneof(
        { weight: 3, arbitrary: send },
        { weight: commandWeight, arbitrary: command },
      );
      return fc.record({
        steps: fc.array(step, { minLength: 1, maxLength: 8 }).filter((steps) => !mayDeadlock(waiter, steps)),
        parallel: fc.constantFrom(1, 4),
        dependents: fc.subarray(ACTORS.filter((name) => name !== 'a')),
      });
    }),
  );
}

function to(receiver: Party, send: Partial<Send> = {}): Send {
  return {
    to: receiver,
    via: 'tell',
    lane: 'normal',
    count: 1,
    waits: false,
    style: 'later',
    sends: [],
    fault: null,
    ...send,
  };
}

const AWAITED = { via: 'ask', waits: true } as const;

/** What every seed must try. */
export const EXAMPLE_SCHEDULES: readonly Schedule[] = [
  // A stop while messages travel along and against the start order.
  [
    to('a', {
      count: 100,
      sends: [to('c', { count: 20, sends: [to('b', { sends: [to('main', { via: 'broadcast' })] })] })],
    }),
  ],
  // Many events, without and with waiting for room.
  [false, true].map((waits) => to('a', { ...AWAITED, sends: [to('b', { via: 'emit', count: FLOOD, waits })] })),
  // A crash with messages on both sides, and then a restart with a backlog.
  [
    to('b', { count: 100, sends: [to('a', { count: 100 })], fault: 'throw' }),
    to('b', AWAITED),
    to('b', { count: 100, waits: true }),
    { command: 'restartActor', actor: 'b', waits: true } as const,
  ],
].map((steps) => ({ steps, parallel: 1, dependents: [] }));
