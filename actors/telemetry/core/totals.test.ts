import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Packr } from 'msgpackr/pack';
import { Counter, Gauge, Histogram, Registry, Summary } from 'prom-client';
import type { Observation } from '#runtime/actor/actor.ts';
import * as fc from '#runtime/testing/fast-check.ts';
import { encodeWithinLimit } from './checkpoint.ts';
import { checkpointSchema } from './checkpoint-schema.ts';
import { formatExposition } from './exposition.ts';
import { Totals } from './totals.ts';

const packr = new Packr({ useRecords: false });
const LIMIT_BYTES = 1 << 20;

/** The metrics of one incarnation of an actor. */
class Incarnation {
  readonly registry = new Registry();
  readonly counter = new Counter({ name: 'c', help: 'C', labelNames: ['a', 'b'], registers: [this.registry] });
  readonly histogram = new Histogram({
    name: 'h',
    help: 'H',
    labelNames: ['x'],
    buckets: [1, 5],
    registers: [this.registry],
  });
  readonly summary = new Summary({ name: 's', help: 'S', percentiles: [0.5], registers: [this.registry] });
  readonly gauge = new Gauge({ name: 'g', help: 'G', registers: [this.registry] });
}

const ACTORS = ['consensus', 'rpc', 'telemetry'] as const;
const actor = fc.constantFrom(...ACTORS);
const label = fc.constantFrom('1', '2', '3');
const step = fc.oneof(
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('count'), actor, label, amount: fc.nat(9) }) },
  fc.record({ kind: fc.constant('die'), actor }),
  fc.record({ kind: fc.constant('forget') }),
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('scrape'), missing: fc.subarray([...ACTORS]) }) },
);
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

/** A node of three actors, one of them telemetry, and what its scraper has seen. */
class Model {
  readonly #current = new Map<string, Incarnation>(ACTORS.map((name) => [name, new Incarnation()]));
  readonly #incarnations = new Map<string, number>(ACTORS.map((name) => [name, 1]));
  /** By actor and label: the last scraped counts of its earlier incarnations, and of the current one. */
  readonly #former = new Map<string, number>();
  readonly #seen = new Map<string, number>();
  readonly #exposed = new Map<string, number>();
  #totals = new Totals();
  #note: Uint8Array | null = null;

  async do(one: Step): Promise<void> {
    if ('amount' in one) this.#count(one.actor, one.label, one.amount);
    else if ('actor' in one) this.#die(one.actor);
    else if ('missing' in one) await this.#scrape(one.missing);
    else this.#forget();
  }

  #count(name: string, x: string, amount: number): void {
    const { counter, histogram, summary, gauge } = this.#current.get(name)!;
    // The first to use a label decides on the order of names.
    counter.inc(amount % 2 === 0 ? { a: x, b: 'b' } : { b: 'b', a: x }, amount);
    histogram.observe({ x }, amount);
    summary.observe(amount);
    gauge.set(amount);
  }

  #die(name: string): void {
    this.#current.set(name, new Incarnation());
    this.#incarnations.set(name, this.#incarnations.get(name)! + 1);
    for (const x of ['1', '2', '3']) {
      const key = `${name}${x}`;
      this.#former.set(key, (this.#former.get(key) ?? 0) + (this.#seen.get(key) ?? 0));
      this.#seen.delete(key);
    }
    if (name === 'telemetry') this.#forget();
  }

  /** Telemetry restarts with only its checkpoint. */
  #forget(): void {
    this.#totals = this.#note ? new Totals(checkpointSchema.parse(packr.unpack(this.#note))) : new Totals();
  }

  async #scrape(missing: readonly string[]): Promise<void> {
    const observations: Observation[] = [];
    for (const [name, current] of this.#current) {
      if (missing.includes(name)) continue;
      const metrics = await current.registry.getMetricsAsJSON();
      observations.push({ actor: name, incarnation: this.#incarnations.get(name)!, metrics });
    }
    const shown = samples(formatExposition(this.#totals.add(observations)).text);
    this.#note = encodeWithinLimit(this.#totals.note(), LIMIT_BYTES, (part) => packr.pack(part)).bytes;
    for (const [series, before] of this.#exposed) {
      if (missing.some((name) => series.includes(`"${name}"`))) continue;
      assert.ok((shown.get(series) ?? -1) >= before, `${series}: ${before}, then ${shown.get(series)}`);
    }
    for (const [series, value] of shown) if (grows(series)) this.#exposed.set(series, value);
    for (const { actor: name } of observations) await this.#compare(name, shown);
  }

  /** Nothing seen is lost or counted twice. */
  async #compare(name: string, shown: ReadonlyMap<string, number>): Promise<void> {
    const { values } = await this.#current.get(name)!.counter.get();
    for (const x of ['1', '2', '3']) {
      const key = `${name}${x}`;
      const present = values.find((value) => value.labels.a === x);
      if (present) this.#seen.set(key, present.value);
      const expected = (this.#former.get(key) ?? 0) + (present?.value ?? 0);
      assert.equal(shown.get(`c{a="${x}",actor="${name}",b="b"}`) ?? 0, expected);
    }
  }
}

/** Samples of a text, with their labels in one order. */
function samples(text: string): Map<string, number> {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  const pairs = lines.map((line) => {
    const [, name, labels, value] = /^(\w+)\{(.*)\} (\S+)$/.exec(line)!;
    return [`${name}{${labels!.split(',').sort().join(',')}}`, Number(value)] as const;
  });
  assert.equal(new Set(pairs.map(([series]) => series)).size, pairs.length, 'every series once');
  return new Map(pairs);
}

function grows(series: string): boolean {
  return /^(c|h_bucket|h_sum|h_count|s_sum|s_count)\{/.test(series);
}

test('exported counters never decrease or double-count, whatever crashes between scrapes', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), async (steps) => {
      const model = new Model();
      for (const one of steps) await model.do(one);
    }),
    { numRuns: 300 },
  );
});

function counts(actorName: string, incarnation: number, values: Record<string, number>): Observation {
  const list = Object.entries(values).map(([x, value]) => ({ labels: { x }, value }));
  const metric = { name: 'c', help: 'C', type: 'counter', aggregator: 'sum', values: list, collect: () => undefined };
  return { actor: actorName, incarnation, metrics: [metric as unknown as Observation['metrics'][number]] };
}

test('series over the limit are exported with the raw values of their actor, and are counted', () => {
  const many = Object.fromEntries(Array.from({ length: 10_001 }, (_, index) => [`x${index}`, 2]));
  const totals = new Totals();
  totals.add([counts('rpc', 1, many)]);
  assert.equal(totals.refused, 1);
  const [{ metrics }] = totals.add([counts('rpc', 2, { ...many, x10000: 1 })]) as [Observation];
  const values = new Map(metrics[0]!.values.map(({ labels, value }) => [labels.x, value]));
  assert.equal(values.get('x9999'), 4);
  assert.equal(values.get('x10000'), 1);
});

test('an oversized checkpoint keeps totals from previous runs in preference to current ones', () => {
  const totals = new Totals();
  const many = (name: string) => Object.fromEntries(Array.from({ length: 500 }, (_, index) => [`${name}${index}`, 2]));
  totals.add([counts('present', 1, many('p')), counts('former', 1, many('f'))]);
  totals.add([counts('present', 1, many('p')), counts('former', 2, many('f'))]);
  const { bytes, missing } = encodeWithinLimit(totals.note(), 16_000, (note) => packr.pack(note));
  assert.ok(bytes.length <= 16_000 && missing > 0 && missing < 500, `${bytes.length} bytes without ${missing}`);
  const kept = new Totals(checkpointSchema.parse(packr.unpack(bytes)));
  const [, former] = kept.add([counts('present', 1, many('p')), counts('former', 3, many('f'))]);
  assert.ok(former!.metrics[0]!.values.every(({ value }) => value === 6));
});
