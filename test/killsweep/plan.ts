import type { Call, Moment, Point, Power, Target } from './point.ts';
import { numbersFrom } from './random.ts';

/** A call at which the victim can be killed. Each moment and kind of power loss gives one kill point. */
export interface Place {
  readonly phase: Point['phase'];
  readonly target: Target;
  readonly call: Call;
  readonly ways: readonly (readonly [Moment, Power])[];
  /** Points are spread over this many consecutive calls. */
  readonly calls: number;
  /** Its relative frequency in the plan. */
  readonly weight: number;
}

export const BEFORE = ['before', 'none'] as const;
export const TORN = ['torn', 'none'] as const;
export const AFTER = ['after', 'none'] as const;
export const LOST_BEFORE = ['before', 'lost'] as const;
export const LOST_AFTER = ['after', 'lost'] as const;
export const LOST_TORN = ['torn', 'lost'] as const;
export const SCATTERED = ['after', 'scattered'] as const;

/** One of four validators signs this often in four heights: four times as a replica, and eight times as the leader. */
const TURN = 20;

/** The creation of the record. The order matters, because only the last sites leave a record behind. */
const CREATION: readonly Place[] = [
  place('start', 'record.new', 'openSync', [BEFORE, AFTER]),
  place('start', 'record.new', 'writeSync', [BEFORE, TORN, AFTER]),
  place('start', 'record.new', 'fsyncSync', [BEFORE, AFTER]),
  place('start', 'record.new', 'renameSync', [BEFORE, LOST_AFTER]),
  place('start', 'record.folder', 'openSync', [LOST_BEFORE]),
  place('start', 'record.folder', 'fsyncSync', [LOST_BEFORE, AFTER]),
];

/** A restart: the record is locked and read, and the journal is read, truncated and replayed. */
const RETURN: readonly Place[] = [
  place('start', 'record.lock', 'writeFileSync', [BEFORE, AFTER]),
  // The first call finds the previous process's lock, which is then moved aside.
  place('start', 'record.lock', 'linkSync', [BEFORE, AFTER], 2),
  place('start', 'record.lock', 'renameSync', [BEFORE, AFTER]),
  place('start', 'record', 'openSync', [BEFORE, AFTER]),
  place('start', 'record', 'readSync', [BEFORE, AFTER], 2),
  place('start', 'journal', 'openSync', [BEFORE, AFTER]),
  place('start', 'journal', 'readSync', [BEFORE, AFTER]),
  place('start', 'journal', 'writeSync', [BEFORE, TORN, AFTER, LOST_AFTER], 3),
  place('start', 'signer', 'postMessage', [BEFORE, AFTER], 6),
  place('start', 'consensus', 'postMessage', [BEFORE, AFTER], 6),
  place('start', 'p2p', 'socketWrite', [BEFORE, TORN, AFTER], 12),
];

/** Signing and sending. */
const VOTING: readonly Place[] = [
  place('voting', 'record', 'readSync', [BEFORE, AFTER], TURN),
  place('voting', 'record', 'writeSync', [BEFORE, TORN, AFTER, LOST_AFTER, LOST_TORN, SCATTERED], TURN),
  place('voting', 'record', 'fdatasyncSync', [BEFORE, LOST_BEFORE, AFTER, LOST_AFTER], TURN),
  place('voting', 'journal', 'writeSync', [BEFORE, TORN, AFTER, LOST_AFTER], 4 * TURN),
  place('voting', 'journal', 'ftruncateSync', [BEFORE, AFTER, LOST_AFTER], 4),
  place('voting', 'signer', 'postMessage', [BEFORE, AFTER], TURN),
  place('voting', 'consensus', 'postMessage', [BEFORE, AFTER], 4 * TURN),
  place('voting', 'p2p', 'socketWrite', [BEFORE, TORN, AFTER], 4 * TURN),
];

/** About every fourth point is in a restart, which recovers from the points before it. */
const VOTING_PER_RETURN = 3;

export function place(
  phase: Place['phase'],
  target: Target,
  call: Call,
  ways: readonly (readonly [Moment, Power])[],
  calls = 1,
): Place {
  return { phase, target, call, ways, calls, weight: calls >= TURN ? 2 : 1 };
}

/**
 * Spreads the points over all sites by a seed. The creation of the record comes first, if there are enough points. A
 * torn journal is always followed by a kill during its repair.
 */
export function planKillPoints(points: number, seed: number): Point[] {
  const random = numbersFrom(seed);
  const next = { voting: cycle(VOTING, random), start: cycle(RETURN, random) };
  const laid: Omit<Point, 'id'>[] =
    points >= 2 * CREATION.length ? CREATION.flatMap((one) => onceEach(one, random)) : [];
  for (let voted = 0; laid.length < points; ) {
    const point = next.voting();
    laid.push(point);
    voted++;
    if (point.target === 'journal' && point.moment === 'torn') laid.push(repairOf(random));
    // After a power failure, or a kill as the journal is created, there may be no journal to recover from.
    else if (voted >= VOTING_PER_RETURN && point.power === 'none' && point.target !== 'journal') {
      laid.push(next.start());
      voted = 0;
    }
  }
  return laid.slice(0, points).map((point, index) => ({ id: index + 1, ...point }));
}

function onceEach({ phase, target, call, ways }: Place, random: () => number): Omit<Point, 'id'>[] {
  return ways.map(([moment, power]) => ({ phase, target, call, moment, power, nth: 1, part: random() }));
}

function repairOf(random: () => number): Omit<Point, 'id'> {
  const moment = random() < 0.5 ? 'before' : 'after';
  return { phase: 'start', target: 'journal', call: 'ftruncateSync', moment, power: 'none', nth: 1, part: random() };
}

/** Cycles through every variant of every site, each time in a new order and at another call. */
export function cycle(places: readonly Place[], random: () => number): () => Omit<Point, 'id'> {
  const all = places.flatMap((one) =>
    one.ways.flatMap((way) => Array.from({ length: one.weight }, () => ({ place: one, way }))),
  );
  let left: typeof all = [];
  return () => {
    if (left.length === 0) left = [...all];
    const [{ place, way }] = left.splice(Math.floor(random() * left.length), 1) as [(typeof all)[number]];
    const { phase, target, call, calls } = place;
    const [moment, power] = way;
    return { phase, target, call, moment, power, nth: 1 + Math.floor(random() * calls), part: random() };
  };
}
