import { sleep } from '#runtime/clock.ts';
import type { RandomSource } from '../../kit/random-source.ts';
import type { Block } from '../oracle/block-tree.ts';
import type { Expectation, Observation } from '../oracle/comparison.ts';
import { type Call, describe } from '../oracle/history.ts';
import { FIRST_HEIGHT } from '../world/chain.ts';
import type { World } from '../world/world.ts';
import type { Endpoint } from './endpoint.ts';

const MAX_POLLS = 120;
/** Backends differ most just after a block. */
const MAX_REACTION_MS = 300;

/** Ends a step. Its message is compared, and its cause only reported. */
export class StepFailure extends Error {}

/** One run of a client at one endpoint. All its runs must draw the same numbers, so no step may draw any. */
export class User {
  readonly observations: Observation[] = [];
  readonly world: World;
  readonly endpoint: Endpoint;
  readonly random: RandomSource;
  /** Its own in each run, because all runs share the chain. */
  readonly account: string;

  constructor(world: World, name: string, endpoint: Endpoint) {
    this.world = world;
    this.endpoint = endpoint;
    this.random = world.random(`client ${name}`);
    this.account = `0x${Buffer.from(endpoint.name + name).toString('hex')}`.padEnd(42, '0');
  }

  async step(name: string, act: () => Promise<unknown>, expectation: Expectation = 'works'): Promise<void> {
    const end = await act().then(
      (result) => ({ isFailure: false, text: JSON.stringify(result), detail: '' }),
      (error: unknown) => {
        if (!(error instanceof StepFailure)) throw error;
        return { isFailure: true, text: error.message, detail: String(error.cause ?? '') };
      },
    );
    this.observations.push({ name, expectation, ...end, atMs: this.world.clock.monotonicMs() });
  }

  /** A step of one call. */
  observe(call: Call, expectation?: Expectation, isGet = false): Promise<void> {
    return this.step(describe(call), () => this.send(call, isGet), expectation);
  }

  call<T = string>(method: string, ...params: unknown[]): Promise<T> {
    return this.send({ method, params });
  }

  /** @throws StepFailure for an error, also one that CometBFT puts inside a result */
  async send<T>(call: Call, isGet = false): Promise<T> {
    const { result, error } = await this.endpoint.call(call, isGet);
    const failure = error ?? (result as { response?: { code: number } } | null)?.response;
    if (failure?.code) throw new StepFailure(`error ${failure.code}`, { cause: JSON.stringify(failure) });
    return result as T;
  }

  /** Polls until there is a value. */
  async waitFor<T>(poll: () => Promise<T | null | undefined | false>): Promise<T> {
    for (let i = 0; i < MAX_POLLS; i++) {
      const value = await poll();
      if (value) return value;
      await sleep(this.world.clock, Math.max(200, Math.ceil(this.world.scenario.blockMs / 3)));
    }
    throw new StepFailure('waited in vain');
  }

  /** Yields just after the next few blocks are due. */
  async *rounds(count: number): AsyncGenerator<number> {
    const { clock, chain, scenario } = this.world;
    for (let round = 0; round < count; round++) {
      const ageMs = (clock.monotonicMs() - chain.head.sealedMs) % scenario.blockMs;
      await sleep(clock, scenario.blockMs - ageMs + this.random.between(1, MAX_REACTION_MS));
      yield round;
    }
  }

  /** A block with a transaction from before the run. */
  drawOldBlock(): Block {
    const old = this.world.chain.blocks.slice(1, FIRST_HEIGHT - 30);
    return this.random.pick(old.filter(({ transactions }) => transactions.length > 0));
  }
}

export function callOf(method: string, ...params: unknown[]): Call {
  return { method, params };
}
