import { toHex } from '#chain/encoding/hex.ts';
import { ACTOR_VALIDATOR, type Actor, NO_HEIGHT } from '#chain/state/actor.ts';
import { until } from '#test/support/command.ts';
import { publicKeyOf } from '#wasm/ed25519/ed25519.ts';
import type { Tip } from '../protocol.ts';
import { address, type Payment, qcOf, seedOf, type TestActor } from './harness.ts';

export function pay(account: number, balance: bigint, validUntil = 1_000n): Payment {
  return { to: address(account), balance, validUntil };
}

/** A validator with the key of a number. */
export function staked(number: number, fields: Partial<Actor> = {}): Actor {
  return {
    type: ACTOR_VALIDATOR,
    address: address(number),
    publicKey: publicKeyOf(seedOf(number)),
    chains: ['0001'],
    serviceUrl: `validator${number}:1`,
    stakedAmount: 9n,
    pausedHeight: NO_HEIGHT,
    unstakingHeight: NO_HEIGHT,
    output: address(number),
    missedBlocks: 0n,
    punishedHeight: 0n,
    terms: [],
    gateways: [],
    ...fields,
  };
}

/** Commits a staged block. */
export function commit({ ask }: TestActor, { blockHash }: Pick<Tip, 'blockHash'>, height?: bigint) {
  return ask.commit({ blockHash, commitQc: qcOf(blockHash, height) });
}

/** Waits for the snapshot of a height, and returns its manifest. */
export function untilSnapshot({ ask }: TestActor, height: bigint): Promise<Uint8Array> {
  return until(`a snapshot of height ${height}`, async () => (await ask.manifest({ height })).manifest ?? false);
}

/** Begins a restore, and sends the chunks that are missing. */
export async function download(from: TestActor, to: TestActor, height: bigint): Promise<void> {
  const { missing } = await to.ask.restoreBegin({ manifest: await untilSnapshot(from, height) });
  for (const index of missing) {
    await to.ask.restoreChunk({ index, chunk: (await from.ask.chunk({ height, index })).chunk! });
  }
}

export async function restore(from: TestActor, to: TestActor, height: bigint): Promise<Tip> {
  await download(from, to, height);
  return to.ask.restoreEnd({});
}

/** JSON for comparisons. A Buffer from the database and a Uint8Array with the same bytes are not deeply equal. */
export function comparable(value: unknown): string {
  return JSON.stringify(value, function (this: Record<string, unknown>, key, inner: unknown) {
    const original = this[key];
    if (original instanceof Uint8Array) return toHex(original);
    return typeof inner === 'bigint' ? `${inner}n` : inner;
  });
}
