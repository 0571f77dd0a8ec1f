import type { Journal, PlannedTransaction } from './resource.ts';

/**
 * One change to the cluster or the chain. A process may perform it arbitrarily late, after another has moved on, so
 * each is idempotent or has a precondition that has become false by then.
 */
export type Action =
  | { readonly kind: 'createTreasury' | 'createGenesis' | 'createRpcService' | 'createDisruptionBudget' }
  | { readonly kind: 'writeConfig' }
  | { readonly kind: 'updateDisruptionBudget'; readonly allowsEviction: boolean; readonly resourceVersion: string }
  | { readonly kind: 'createKey' | 'createVolume' | 'createService' | 'createWorkload'; readonly id: number }
  | { readonly kind: 'updateWorkload'; readonly id: number; readonly resourceVersion: string }
  | { readonly kind: 'resetReplicas' | 'deleteWorkload' | 'deleteService'; readonly id: number }
  | { readonly kind: 'deletePod' | 'deleteVolume'; readonly id: number; readonly uid: string }
  | { readonly kind: 'submit'; readonly transaction: PlannedTransaction };

/** What to do next, and how the conditions describe it. A step without a change or an action waits. */
export interface Step {
  readonly reason: string;
  readonly message: string;
  /** Changes to the journal. A step that has them has no action, so an action follows only from a stored journal. */
  readonly record?: Partial<Journal>;
  readonly action?: Action;
  /** True if an administrator must intervene. */
  readonly isStalled?: boolean;
}

export function act(reason: string, message: string, action: Action): Step {
  return { reason, message, action };
}

export function record(reason: string, message: string, changes: Partial<Journal>): Step {
  return { reason, message, record: changes };
}

export function wait(reason: string, message: string): Step {
  return { reason, message };
}

export function stall(reason: string, message: string): Step {
  return { reason, message, isStalled: true };
}

export function isWaiting(step: Step): boolean {
  return step.record === undefined && step.action === undefined;
}
