import type { VoteOption } from '#sdk/client/queries/types.ts';

/** What a button asks the wallet to do. Addresses are hex, and the form asks for the rest. */
export type Intent =
  | { readonly kind: 'pay'; readonly to?: string }
  | { readonly kind: 'delegate'; readonly validator?: string }
  | { readonly kind: 'undelegate' | 'redelegate'; readonly validator: string }
  | { readonly kind: 'withdraw'; readonly validator: string; readonly delegator: string }
  | { readonly kind: 'vote'; readonly id: number; readonly option: VoteOption };

/** The form's fields, as the holder has filled them in. `chosen` is a validator from a list. */
export type Answers = Readonly<Partial<Record<'to' | 'amount' | 'memo' | 'chosen', string>>>;
