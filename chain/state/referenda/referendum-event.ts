import type { VoteOption } from '../delegation/vote-option.ts';
import type { Referendum, Tally } from './referendum.ts';
import type { TallyOutcome } from './tally.ts';

/** What happened to referendum `id` in a block. The state forgets it, and SQL keeps it. `index` is a transaction's. */
export type ReferendumEvent = { readonly id: bigint } & (
  | {
      readonly kind: 'vote';
      readonly index: number;
      /** The signer, in hex. */
      readonly voter: string;
      /** In hex. Empty for a delegator's vote. */
      readonly validator: string;
      readonly option: VoteOption;
    }
  | {
      readonly kind: 'tally';
      readonly referendum: Referendum & { readonly result: Tally };
      readonly outcome: TallyOutcome;
    }
  | { readonly kind: 'execution'; readonly index: number }
  | { readonly kind: 'expiry' }
);
