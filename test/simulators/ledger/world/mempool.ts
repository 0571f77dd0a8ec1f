import type { PreparedTransaction } from '#actors/pocket/utility/core/ledger/prepared-transaction.ts';
import type { NodeFacts } from '../oracle/observation.ts';
import type { Tactic } from '../tactics/tactic.ts';
import type { Draft, Executed } from './chain.ts';

/** The mempool that all validators share. `admit`, `propose` and `commit` are called in this order for each block. */
export interface SharedMempool {
  admit(tactics: readonly Tactic[]): Promise<void>;
  propose(terms: Omit<Draft, 'transactions'>): Promise<readonly PreparedTransaction[]>;
  /** @param draft what the proposer took, before the ledger refused some of it */
  commit(block: Executed, draft: Draft): Promise<NodeFacts | null>;
  stop(): Promise<void>;
}

/** Accepts everything, and proposes all of it. The ledger therefore also meets what a node would keep from it. */
export function unlimitedMempool(): SharedMempool {
  let pending: PreparedTransaction[] = [];
  return {
    async admit(tactics) {
      for (const tactic of tactics) pending.push(...(tactic.submit?.() ?? []));
    },
    propose: async () => pending,
    async commit(_, { transactions }) {
      const taken = new Set(transactions);
      pending = pending.filter((one) => !taken.has(one));
      return null;
    },
    stop: async () => undefined,
  };
}
