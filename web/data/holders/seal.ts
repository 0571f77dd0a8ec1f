/** One account's uPOKT at the end of one block. */
export interface BalanceAt {
  readonly height: number;
  readonly balance: string;
}

export type Verdict =
  /** `outdated`: the page shows another amount, of another height. */
  { readonly kind: 'sealed' | 'outdated' } | { readonly kind: 'falsified'; readonly claimed: string };

/**
 * Invariant: a seal stands only under the amount that was proved.
 * @param claimed what the node reported when the proof was requested
 */
export function judgeProof(proven: BalanceAt, claimed: BalanceAt, shown: BalanceAt): Verdict {
  const lie = [claimed, shown].find(({ height, balance }) => height === proven.height && balance !== proven.balance);
  if (lie !== undefined) return { kind: 'falsified', claimed: lie.balance };
  return { kind: shown.balance === proven.balance ? 'sealed' : 'outdated' };
}
