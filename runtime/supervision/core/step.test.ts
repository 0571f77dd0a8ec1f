/** Random walks that give every phase every event. supervisor.virtual.integration.test.ts checks the orders and times. */

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CodedError } from '../../errors.ts';
import { type Random, seededRandom } from '../../random.ts';
import { virtualChild, virtualGroup } from '../../testing/virtual-node.ts';
import { failureOf } from '../incarnation.ts';
import type { Effect, Event, ThreadEvent } from './events.ts';
import {
  type Child,
  type Command,
  childrenOf,
  createState,
  haltOf,
  isStopped,
  isUp,
  type State,
  topChildrenOf,
} from './state.ts';
import { nextWakeMs, step } from './step.ts';

const PHASES = [
  ...['down', 'loading', 'loaded', 'starting', 'started', 'connecting', 'queued', 'filling', 'calling', 'ready'],
  ...['running', 'draining', 'drained', 'stopping', 'stuck'],
];
const ANSWER_TO = { start: 'started', ready: 'ready', drain: 'drained', stop: 'exited', terminate: 'exited' } as const;
const CRASH = { death: failureOf(new CodedError('TEST', 'a crash')), ranMs: 10 };

const thread = (child: Child, event: ThreadEvent): Event => ({
  type: 'thread',
  child,
  incarnation: child.incarnation,
  event,
});
const command = (one: Command): Event => ({ type: 'command', command: one });
const pooled = (name: string, failsAlone: boolean) => {
  const instance = virtualChild(name, { drains: true, failsAlone });
  return { ...instance, pool: { size: 2, instance } };
};

/** A command for a child is given to the pool of an instance. */
const EVENTS: Record<string, (child: Child, owner: Child, walk: Walk) => Event> = {
  loaded: (child) => thread(child, { type: 'loaded', uses: ['a'] }),
  ...Object.fromEntries(
    (['started', 'connected', 'ready', 'drained'] as const).map((type) => [
      type,
      (one: Child) => thread(one, { type }),
    ]),
  ),
  ...Object.fromEntries(
    (['failed', 'exited', 'stuck'] as const).map((type) => [type, (one: Child) => thread(one, { type, ...CRASH })]),
  ),
  ...Object.fromEntries(
    (['restart', 'revive', 'retire', 'remove', 'settle'] as const).map((type) => [
      type,
      (_: Child, child: Child) => command({ type, child }),
    ]),
  ),
  resize: (_, { pool }, walk) => (pool ? command({ type: 'resize', pool, size: 1 + walk.below(3) }) : { type: 'wake' }),
  add: (_, __, { state }) => command({ type: 'add', group: virtualGroup([pooled(`added${state.batches}`, true)]) }),
  activate: (_, child) => ({ type: 'activate', child, isActive: !child.isActive }),
  configure: (_, child) => ({ type: 'configure', child, config: {} }),
  wake: () => ({ type: 'wake' }),
  start: () => command({ type: 'start' }),
  stop: () => command({ type: 'stop' }),
  fail: () => ({ type: 'fail', reason: CRASH.death.reason }),
};
/** These end what there is to explore, so a walk has at most one. */
const LAST_EVENTS = ['stop', 'fail'];

/** The core among threads that answer in any order. */
class Walk {
  readonly state: State;
  readonly unanswered = new Set<Command>();
  readonly alive = new Set<Child>();
  readonly #random: Random;
  readonly #due: Event[] = [];
  #nowMs = 1;

  constructor(seed: bigint) {
    this.#random = seededRandom(seed);
    const drains = { drains: this.below(2) === 0 };
    const side = { name: 'side', exceeded: { action: 'cool-down', cooldownMs: 500 } } as const;
    const first = [virtualChild('a', { ...drains, dependents: ['pool', 'b'] }), pooled('pool', this.below(2) === 0)];
    const groups = [
      virtualGroup([...first, virtualChild('b', { ...drains, restart: 'transient' })]),
      virtualGroup([virtualChild('c'), virtualChild('guest', { isGuest: true, ...drains })], side),
    ];
    this.state = createState(groups, this.#random);
    this.give(command({ type: 'start' }));
  }

  below(limit: number): number {
    return Math.floor(this.#random.fraction() * limit);
  }

  give(event: Event): void {
    if (event.type === 'command') this.unanswered.add(event.command);
    if (event.type === 'thread' && event.event.type === 'exited' && event.incarnation === event.child.incarnation)
      this.alive.delete(event.child);
    const wasHalted = haltOf(this.state) !== undefined;
    for (const effect of step(this.state, event, this.#nowMs)) {
      assert.ok(!(wasHalted && effect.type === 'spawn'), 'nothing starts after a halt');
      this.#carryOut(effect);
    }
    for (const child of childrenOf(this.state)) assert.equal(this.alive.has(child), child.phase.is !== 'down');
  }

  /** Lets one thread answer, or one backoff end. Returns false if nothing is due. */
  proceed(): boolean {
    const [answer] = this.#due.splice(this.below(this.#due.length), 1);
    const wakeMs = nextWakeMs(this.state);
    if (answer === undefined && wakeMs === Infinity) return false;
    if (answer === undefined) this.#nowMs = wakeMs;
    this.give(answer ?? { type: 'wake' });
    return true;
  }

  finish(): void {
    for (let steps = 0; this.proceed(); steps++) assert.ok(steps < 10_000, 'it comes to rest');
    const stuck = [...this.alive].filter(({ phase }) => phase.is === 'stuck');
    for (const child of stuck) this.give(thread(child, { type: 'exited', ...CRASH }));
    if (stuck.length > 0) this.finish();
  }

  #carryOut(effect: Effect): void {
    if (effect.type === 'reply') assert.ok(this.unanswered.delete(effect.command), 'a command is answered once');
    if (effect.type === 'connect') this.#due.push(...effect.children.map((one) => thread(one, { type: 'connected' })));
    if (effect.type === 'spawn') {
      assert.ok(!this.alive.has(effect.child), 'two incarnations never run at once');
      this.alive.add(effect.child);
      this.#due.push(thread(effect.child, { type: 'loaded', uses: [] }));
    }
    if (effect.type in ANSWER_TO && 'child' in effect) {
      const type = ANSWER_TO[effect.type as keyof typeof ANSWER_TO];
      assert.ok(this.alive.has(effect.child), `only a live thread is told to ${effect.type}`);
      this.#due.push(thread(effect.child, type === 'exited' ? { type, ...CRASH } : { type }));
    }
  }
}

const stepOf = ({ phase }: Child): string => ('step' in phase ? phase.step : phase.is);

test('after any event in any phase, each child reaches its goal, and each command is answered', () => {
  const unvisited = new Set(PHASES.flatMap((phase) => Object.keys(EVENTS).map((event) => `${phase} ${event}`)));
  const firstSeed = BigInt(process.env.SEED ?? 1) * 100_000n;
  for (let run = 0; run < 300 || (unvisited.size > 0 && run < 10_000); run++) {
    const walk = new Walk(firstSeed + BigInt(run));
    const [names, taken]: [string[], string[]] = [Object.keys(EVENTS), []];
    for (let left = 12; left > 0; left--) {
      for (let steps = walk.below(16); steps > 0; steps--) walk.proceed();
      const options = childrenOf(walk.state).flatMap((child) => names.map((name) => [child, name] as const));
      const usual = options.filter(([, name]) => left === 1 || !LAST_EVENTS.includes(name));
      const novel = options.filter(([child, name]) => unvisited.has(`${stepOf(child)} ${name}`));
      const choices = novel.length > 0 ? novel : usual;
      if (choices.length === 0) break;
      const [child, name] = choices[walk.below(choices.length)]!;
      taken.push(`${name} for ${child.spec.name} in ${stepOf(child)}`);
      unvisited.delete(`${stepOf(child)} ${name}`);
      walk.give(EVENTS[name]!(child, child.group.owner ?? child, walk));
    }
    walk.finish();
    const story = `run ${run}: ${taken.join(', ')}`;
    assert.deepEqual([...walk.unanswered], [], story);
    for (const child of haltOf(walk.state) ? [] : topChildrenOf(walk.state)) {
      assert.equal(stepOf(child), isStopped(child) ? 'down' : 'running', `${child.spec.name} in ${story}`);
      if (child.pool) assert.equal(child.pool.children.filter(isUp).length, isUp(child) ? child.pool.size : 0);
    }
    walk.give(command({ type: 'stop' }));
    walk.finish();
    assert.deepEqual([walk.unanswered.size, walk.alive.size], [0, 0], story);
  }
  assert.deepEqual([...unvisited], []);
});
