/** A signing thread. */
import { Piscina } from 'piscina';
import { requireSameBuild } from '#runtime/build-identity.ts';
import type { SignedTransaction, WorkloadPlan } from './plan.ts';
import { type Range, TransactionSource } from './transactions.ts';

requireSameBuild(import.meta.url);

let source: TransactionSource | undefined;

/** Not a default export, for the reason in wasm/ed25519/verify-worker.ts. */
export function signRange(range: Range): SignedTransaction[] {
  source ??= new TransactionSource(Piscina.workerData as WorkloadPlan);
  return source.signRange(range);
}
