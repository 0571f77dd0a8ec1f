import { hash } from 'node:crypto';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { encodeDelegator, MAX_ENTRIES, MAX_POSITIONS } from '#chain/state/delegation/delegator.ts';

/** An address that is quicker to derive than one with a key. */
export function holder(index: number): Uint8Array {
  return new Uint8Array(hash('sha1', String(index), 'buffer'));
}

/** An encoded delegator. Its numbers of positions, entries and votes vary with `version`, and 0 is the smallest. */
export function delegatorValue(
  index: number,
  version: number,
): { tree: 'delegator'; key: Uint8Array; value: Uint8Array } {
  const address = holder(index);
  const entry = { amount: MAX_AMOUNT, atRisk: MAX_AMOUNT, slashes: 1, release: 2n ** 40n };
  const positions = Array.from({ length: 1 + (version % MAX_POSITIONS) }, (_, validator) => ({
    validator: new Uint8Array(20).fill(validator),
    shares: BigInt(1 + version),
    entries: Array.from({ length: version % (MAX_ENTRIES + 1) }, () => entry),
  }));
  const votes = version % 3 === 1 ? [{ id: 1n, option: 'yes' as const }] : [];
  return { tree: 'delegator', key: address, value: encodeDelegator({ address, positions, votes }) };
}
