import assert from 'node:assert/strict';
import { it } from 'node:test';
import * as fc from '../../../testing/fast-check.ts';
import { type Resource, type Wait, WaitGraph } from './wait-graph.ts';

interface Method {
  readonly id: string;
  readonly resource: Resource;
  readonly calls: Set<Call>;
}

interface Call extends Wait {
  /** The method that it has begun. */
  server?: Method;
}

/** Runs the methods and calls of some resources, and finds a deadlock by letting all finish that can. */
class World {
  readonly running = new Set<Method>();
  #lastId = 0;

  get calls(): Call[] {
    return [...this.running].flatMap(({ calls }) => [...calls]);
  }

  begin(resource: Resource, call?: Call): void {
    if (call?.server || !hasRoom(resource, this.running)) return;
    const method = { id: `method ${++this.#lastId}`, resource, calls: new Set<Call>() };
    this.running.add(method);
    if (call) call.server = method;
  }

  call(method: Method, to: Resource): Call {
    const isLive = (): boolean => this.running.has(method);
    const call: Call = { from: method.resource, method: method.id, to, servedBy: () => call.server?.id, isLive };
    method.calls.add(call);
    return call;
  }

  hasDeadlock(): boolean {
    const left = new Set(this.running);
    const canEnd = ({ server, to }: Call): boolean => (server ? !left.has(server) : hasRoom(to, left));
    for (const _ of this.running)
      for (const method of left) if (method.calls.values().every(canEnd)) left.delete(method);
    return left.size > 0;
  }
}

function hasRoom(resource: Resource, running: Set<Method>): boolean {
  return [...running].filter((method) => method.resource === resource).length < resource.capacity;
}

const capacities = fc.array(fc.constantFrom(1, 1, 2, 3), { minLength: 1, maxLength: 5 });
const actions = fc.constantFrom('begin', 'serve', 'serve', 'call', 'call', 'call', 'end', 'cancel');
const steps = fc.array(fc.tuple(actions, fc.nat(), fc.nat()), { minLength: 10, maxLength: 60, size: 'max' });

it('the wait graph refuses exactly the calls that would deadlock', async () => {
  const property = fc.property(capacities, steps, (sizes, schedule) => {
    const resources = sizes.map((capacity, at) => ({ id: `resource ${at}`, capacity }));
    const [world, graph] = [new World(), new WaitGraph()];
    const answer = (call: Call): void => {
      graph.remove(call);
      for (const { calls } of world.running) calls.delete(call);
    };
    for (const [action, first, second] of schedule) {
      const resource = resources[second % resources.length]!;
      const method = [...world.running][first % world.running.size];
      const call = world.calls[first % world.calls.length];
      if (action === 'begin') world.begin(resource);
      if (action === 'serve' && call) world.begin(call.to, call);
      if (action === 'cancel' && call && !call.server) answer(call);
      if (action === 'end' && method) {
        world.calls.filter(({ server }) => server === method).forEach(answer);
        // Its own calls stay in the graph, as those of a method that has not awaited them.
        world.running.delete(method);
      }
      if (action !== 'call' || method === undefined) continue;
      const added = world.call(method, resource);
      const isAccepted = graph.add(added);
      assert.equal(isAccepted, !world.hasDeadlock());
      if (!isAccepted) method.calls.delete(added);
    }
  });
  await fc.assert(property, { numRuns: 500 * Number(process.env.RUNS ?? 1) });
});
