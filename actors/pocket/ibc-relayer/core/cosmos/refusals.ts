/** Why a Cosmos node refused or failed a transaction. Chains use their own codes, but they keep the SDK's wording. */
export type Refusal = 'message' | 'redundant' | 'sequence' | 'expired' | 'fee' | 'funds' | 'busy' | 'size' | 'unknown';

const WORDINGS: readonly (readonly [Refusal, RegExp])[] = [
  // First, because the error of a message can quote a packet, whose sender could otherwise stall its whole batch.
  ['message', /failed to execute message/],
  ['sequence', /account sequence mismatch/],
  ['expired', /tx timeout height/],
  ['fee', /insufficient fee|gas price.* too low/i],
  ['funds', /insufficient funds/],
  ['busy', /mempool is full/],
  ['size', /too (large|big)|out of gas|gas limit|gas wanted|max(imum)?[ _]gas/i],
];

export function classifyRefusal({ log, code, codespace }: { log: string; code?: number; codespace?: string }): Refusal {
  // ibc-go's mempool check refuses a transaction whose packets have all been delivered by another relayer.
  if (codespace === 'channel' && code === 22) return 'redundant';
  return WORDINGS.find(([, wording]) => wording.test(log))?.[0] ?? 'unknown';
}
