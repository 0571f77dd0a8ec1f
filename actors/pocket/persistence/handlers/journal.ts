import type { Envelope } from '../../../../runtime/actor/actor.ts';
import type { Request, Store } from '../store.ts';

export async function addToJournal(
  { journal, metrics }: Store,
  { transactions }: Request<'journal'>,
  { deadlineMs }: Envelope,
): Promise<object> {
  const done = metrics.journalSeconds.startTimer();
  if (transactions.length > 0) await journal.add(transactions, deadlineMs);
  metrics.journal.set(journal.size);
  done();
  return {};
}

export async function removeFromJournal(
  { journal, metrics }: Store,
  { hashes }: Request<'forget'>,
  { deadlineMs }: Envelope,
): Promise<object> {
  if (hashes.length > 0) await journal.forget(hashes, deadlineMs);
  metrics.journal.set(journal.size);
  return {};
}
