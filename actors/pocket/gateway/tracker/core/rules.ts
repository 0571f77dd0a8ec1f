/**
 * From best to worst:
 * - `store`: deliver it, and it cannot change;
 * - `confirm`: ask another owner. It stands once that one agrees, or if there is none;
 * - `retry`: ask other owners. It stands only if none does better;
 * - `reject`: no client gets it.
 */
export const VERDICTS = ['store', 'deliver', 'confirm', 'retry', 'reject'] as const;
export type Verdict = (typeof VERDICTS)[number];

/** The rules by which `verify` decides. docs/internals/gateway.md explains them under the same numbers. */
export const RULES = {
  R1: { verdict: 'deliver', summary: 'the response to a write' },
  R2: { verdict: 'deliver', summary: 'a head that reaches the announced height, or can be raised to it' },
  R3: { verdict: 'deliver', summary: 'a result that may still change' },
  R4: { verdict: 'store', summary: 'a constant, or a result for a block hash' },
  R5: { verdict: 'store', summary: 'a result for a final block' },
  R6: { verdict: 'retry', summary: 'a head or a chain ID that other backends dispute' },
  B1: { verdict: 'reject', summary: 'an answer from another chain, a replaced branch or a false head' },
  B2: { verdict: 'reject', summary: 'a head block below the announced height' },
  B3: { verdict: 'reject', summary: 'the backend has not reported the block as safe or finalized' },
  B4: { verdict: 'reject', summary: 'a result that does not show its block, from a backend that may lag' },
  B5: { verdict: 'reject', summary: 'a null or an error from a backend that may lag' },
  Z1: { verdict: 'reject', summary: 'an empty result from a backend that may lag' },
  Z2: { verdict: 'reject', summary: 'an empty result for a block hash that the backend may not know' },
  Z3: { verdict: 'reject', summary: 'an empty result or a range from a backend that prunes without an error' },
  Z4: { verdict: 'retry', summary: 'a null, an empty result or a range from a backend that may have pruned' },
  N1: { verdict: 'retry', summary: 'the backend has reached the block, but lacks its data' },
  N2: { verdict: 'confirm', summary: 'a null or an unknown error from a backend that has the block' },
  N3: { verdict: 'retry', summary: 'a null or an error for a block that another backend may have already' },
  N4: { verdict: 'confirm', summary: 'a null or an error for a block that no backend has reported' },
  N5: { verdict: 'deliver', summary: 'a poll that finds nothing again' },
  E1: { verdict: 'retry', summary: 'an error about the backend, such as a spent quota' },
  E2: { verdict: 'deliver', summary: 'an error that the call has caused, such as a revert' },
  T1: { verdict: 'reject', summary: 'a failure that the number in place of the tag may have caused' },
} as const satisfies Record<string, { readonly verdict: Verdict; readonly summary: string }>;
export type Rule = keyof typeof RULES;

/** What was decided about one backend's answer to one call. */
export interface Decision {
  readonly rule: Rule;
  readonly verdict: Verdict;
  readonly service: string;
  readonly servicer: string;
  readonly method: string | null;
}
