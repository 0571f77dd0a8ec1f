import assert from 'node:assert/strict';
import { seededRandom } from '../../runtime/random.ts';
import type { Observation } from '../core/observation.ts';
import { plan } from '../core/plan.ts';
import { findNextToReplace } from '../core/rollout.ts';
import type { Action, Step } from '../core/step.ts';
import { ModelCluster } from './model-cluster.ts';

/** Enough to roll out to seven validators several times over. */
const MAX_TICKS = 3_000;

/** Runs operator processes against the model. A process can be killed or overtaken between any two of its requests. */
export class Simulation {
  readonly cluster: ModelCluster;
  /** A random whole number below a bound. */
  readonly draw: (below: number) => number;
  /** Every action that was planned, with what it was planned from. */
  readonly planned: { action: Action; observation: Observation }[] = [];
  /** The step in the latest status. */
  step: Step | undefined;
  /** The number of requests that the processes have made. */
  requests = 0;
  /** Called before each request. Returning true kills that process. */
  isKilled: () => boolean = () => false;
  /** Called after each tick. */
  afterTick: () => void = () => {};
  readonly #processes: Generator<void>[];
  #reportedVersion = -1;

  constructor(seed: number, processes = 1) {
    const random = seededRandom(BigInt(seed));
    this.draw = (below) => Math.floor(random.fraction() * below);
    this.cluster = new ModelCluster(this.draw);
    this.#processes = Array.from({ length: processes }, () => this.#process());
  }

  /** The loop of reconcile.ts. */
  *#process(): Generator<void> {
    const { cluster } = this;
    for (;;) {
      const { spec: desired, journal, resourceVersion } = cluster;
      yield;
      const objects = cluster.readObjects(journal);
      yield;
      const seen = { name: 'net', desired, journal, ...objects, ...cluster.readChain(journal, objects.objects) };
      const observation = { ...seen, dryRunRefusal: findNextToReplace(seen) && cluster.admit(desired.revision) };
      const { step, journal: next } = plan(observation);
      yield;
      if (step?.action !== undefined) {
        this.planned.push({ action: step.action, observation });
        cluster.perform(step.action, observation);
        yield;
      }
      if (cluster.resourceVersion === resourceVersion) {
        [cluster.journal, this.step, this.#reportedVersion] = [next, step, ++cluster.resourceVersion];
      }
      yield;
    }
  }

  tick(): void {
    for (let left = this.draw(16); left > 0; left--) {
      const index = this.draw(this.#processes.length);
      this.requests++;
      if (this.isKilled()) this.#processes[index] = this.#process();
      this.#processes[index]!.next();
    }
    this.cluster.tick();
    this.afterTick();
  }

  run(ticks: number): void {
    for (let tick = 0; tick < ticks; tick++) this.tick();
  }

  until(isDone: () => boolean): void {
    for (let tick = 0; !isDone(); tick++) {
      assert.ok(tick < MAX_TICKS, `no progress: ${this.step?.message}`);
      this.tick();
    }
  }

  /** Runs until a status that is observed from now on has this reason. Undefined means that all is up to date. */
  untilReason(reason: string | undefined): void {
    const since = ++this.cluster.resourceVersion;
    this.until(() => this.#reportedVersion > since && this.step?.reason === reason);
  }

  /** Runs until the operator reports that it is done, and checks that against the model. */
  settle(): void {
    const { cluster } = this;
    const isClean = (): boolean =>
      [...cluster.objects.values()].filter(({ volume }) => volume).length === cluster.spec.validators;
    do this.untilReason(undefined);
    while (!isClean());
    const running = cluster.podsWith((revision) => revision === cluster.spec.revision);
    assert.deepEqual(running.map((id) => cluster.addressOf(id)).sort(), cluster.chain!.active.sort());
    assert.equal(running.length, cluster.spec.validators);
    assert.deepEqual(cluster.chain!.paused, []);
    // A second process may just have forbidden evictions for a spec that was reverted since.
    this.until(() => cluster.budget?.allowsEviction === true);
  }

  /** The transactions that were committed, such as `pause 4`. */
  transactions(): string[] {
    return this.cluster.chain!.committed.map(({ key }) => key.replace(/ \d+$/, ''));
  }
}
