/** Each payment has a recipient and an amount of its own, so a balance shows how often it was made. */

export function recipientOf(index: number): string {
  return '5e'.repeat(16) + index.toString(16).padStart(8, '0');
}

export function amountOf(index: number): bigint {
  return 1_000n + BigInt(index);
}
