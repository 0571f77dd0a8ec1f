import type { Call, Moment, Point, Power, Target } from './point.ts';
import { numbersFrom } from './random.ts';

/** A call at which the victim can be killed. Each moment and kind of power loss gives one kill point. */
export interface Site {
  readonly phase: Point['phase'];
  readonly target: Target;
  readonly call: Call;
  readonly variants: readonly (readonly [Moment, Power])[];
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

/** The signatures of three heights as a replica (four each) and one as the leader (eight). Leaders are drawn at random. */
const TURN = 20;

/** The creation of the record. The order matters, because only the last sites leave a record behind. */
const CREATION: readonly Site[] = [
  site('start', 'record.new', 'openSync', [BEFORE, AFTER]),
  site('start', 'record.new', 'writeSync', [BEFORE, TORN, AFTER]),
  site('start', 'record.new', 'fsyncSync', [BEFORE, AFTER]),
  site('start', 'record.new', 'renameSync', [BEFORE, LOST_AFTER]),
  site('start', 'record.directory', 'openSync', [LOST_BEFORE]),
  site('start', 'record.directory', 'fsyncSync', [LOST_BEFORE, AFTER]),
];

/** A restart: the record is locked and read, and the journal is read, truncated and replayed. */
const RETURN: readonly Site[] = [
  site('start', 'record.lock', 'writeFileSync', [BEFORE, AFTER]),
  // The first call finds the previous process's lock, which is then moved aside.
  site('start', 'record.lock', 'linkSync', [BEFORE, AFTER], 2),
  site('start', 'record.lock', 'renameSync', [BEFORE, AFTER]),
  site('start', 'record', 'openSync', [BEFORE, AFTER]),
  site('start', 'record', 'readSync', [BEFORE, AFTER], 2),
  site('start', 'journal', 'openSync', [BEFORE, AFTER]),
  site('start', 'journal', 'readSync', [BEFORE, AFTER]),
  site('start', 'journal', 'writeSync', [BEFORE, TORN, AFTER, LOST_AFTER], 3),
  site('start', 'signer', 'postMessage', [BEFORE, AFTER], 6),
  site('start', 'consensus', 'postMessage', [BEFORE, AFTER], 6),
  site('start', 'p2p', 'socketWrite', [BEFORE, TORN, AFTER], 12),
];

/** Signing and sending. */
const VOTING: readonly Site[] = [
  site('voting', 'record', 'readSync', [BEFORE, AFTER], TURN),
  site('voting', 'record', 'writeSync', [BEFORE, TORN, AFTER, LOST_AFTER, LOST_TORN, SCATTERED], TURN),
  site('voting', 'record', 'fdatasyncSync', [BEFORE, LOST_BEFORE, AFTER, LOST_AFTER], TURN),
  site('voting', 'journal', 'writeSync', [BEFORE, TORN, AFTER, LOST_AFTER], 4 * TURN),
  site('voting', 'journal', 'ftruncateSync', [BEFORE, AFTER, LOST_AFTER], 4),
  site('voting', 'signer', 'postMessage', [BEFORE, AFTER], TURN),
  site('voting', 'consensus', 'postMessage', [BEFORE, AFTER], 4 * TURN),
  site('voting', 'p2p', 'socketWrite', [BEFORE, TORN, AFTER], 4 * TURN),
];

/** About every fourth point is in a restart, which recovers from the points before it. */
const VOTING_PER_RETURN = 3;

export function site(
  phase: Site['phase'],
  target: Target,
  call: Call,
  variants: readonly (readonly [Moment, Power])[],
  calls = 1,
): Site {
  return { phase, target, call, variants, calls, weight: calls >= TURN ? 2 : 1 };
}

/**
 * Spreads the points over all sites by a seed. The creation of the record comes first, if there are enough points. A
 * torn journal is always followed by a kill during its repair.
 */
export function planKillPoints(points: number, seed: number): Point[] {
  const random = numbersFrom(seed);
  const next = { voting: cycle(VOTING, random), start: cycle(RETURN, random) };
  const planned: Omit<Point, 'id'>[] =
    points >= 2 * CREATION.length ? CREATION.flatMap((one) => onceEach(one, random)) : [];
  for (let voted = 0; planned.length < points;) {
    const point = next.voting();
    planned.push(point);
    voted++;
    if (point.target === 'journal' && point.moment === 'torn') planned.push(repairOf(random));
    // After a power failure, or a kill as the journal is created, there may be no journal to recover from.
    else if (voted >= VOTING_PER_RETURN && point.power === 'none' && point.target !== 'journal') {
      planned.push(next.start());
      voted = 0;
    }
  }
  return planned.slice(0, points).map((point, index) => ({ id: index + 1, ...point }));
}

function onceEach({ phase, target, call, variants }: Site, random: () => number): Omit<Point, 'id'>[] {
  return variants.map(([moment, power]) => ({ phase, target, call, moment, power, nth: 1, part: random() }));
}

function repairOf(random: () => number): Omit<Point, 'id'> {
  const moment = random() < 0.5 ? 'before' : 'after';
  return { phase: 'start', target: 'journal', call: 'ftruncateSync', moment, power: 'none', nth: 1, part: random() };
}

/** Cycles through every variant of every site, each time in a new order and at another call. */
export function cycle(sites: readonly Site[], random: () => number): () => Omit<Point, 'id'> {
  const all = sites.flatMap((one) =>
    one.variants.flatMap((variant) => Array.from({ length: one.weight }, () => ({ site: one, variant }))),
  );
  let left: typeof all = [];
  return () => {
    if (left.length === 0) left = [...all];
    const [{ site, variant }] = left.splice(Math.floor(random() * left.length), 1) as [(typeof all)[number]];
    const { phase, target, call, calls } = site;
    const [moment, power] = variant;
    return { phase, target, call, moment, power, nth: 1 + Math.floor(random() * calls), part: random() };
  };
}
