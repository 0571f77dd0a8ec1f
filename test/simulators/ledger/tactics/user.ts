import { toHex } from '#chain/encoding/hex.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Intent } from '../oracle/observation.ts';
import type { World } from '../world/world.ts';
import type { Request, Tactic } from './tactic.ts';

/** An honest user of a node, as a script. It waits for each transaction before it sends the next. */

/** A user's transaction is valid for this many blocks: a fifth of the CLI's default. */
export const LIFE_BLOCKS = 20n;

/** Yields the requests of each block. */
export type Script<T = void> = Generator<Request[], T>;

/** Runs scripts side by side, in every block whose parent has version 5. */
export function scripted(world: World, ...scripts: Script[]): Tactic {
  return { request: () => (world.state.epoch === null ? [] : scripts.flatMap((one) => one.next().value ?? [])) };
}

export function* waitUntil({ chain }: World, height: bigint): Script {
  while (chain.height < height) yield [];
}

/** @param messages of different senders @returns those that were not committed */
export function* attempt(world: World, intent: Intent, ...messages: Message[]): Script<Message[]> {
  const { chain, pending } = world;
  const signed = messages.map((message) => world.sign(message, chain.height + LIFE_BLOCKS));
  yield signed.map((transaction) => ({ transaction, intent }));
  while (signed.some(({ hashHex }) => pending.has(hashHex))) yield [];
  return messages.filter((_, index) => !chain.hasCommitted(toHex(signed[index]!.replayKey)));
}

/** Repeats goals until all are committed. The oracle decides which refusals are acceptable. */
export function* achieve(world: World, ...messages: Message[]): Script {
  for (let left = messages; left.length > 0;) left = yield* attempt(world, 'goal', ...left);
}
