import { readMempool, readRemembered, type Waiting } from '../data/waiting.ts';
import { client } from './client.ts';

/** A review is made three times. What this browser has signed is found however long the mempool is. */
const MAX_PAGES = 1;

/** An account's transactions that are in no block yet, and can still be executed. */
export async function readOwnWaiting(address: string): Promise<Waiting[]> {
  const isOwn = ({ fields }: Waiting): boolean => (fields.signer ?? fields.from_addr) === address;
  const found = new Map<string, Waiting>();
  for await (const one of readMempool(client, MAX_PAGES)) if (isOwn(one)) found.set(one.hash, one);
  const listed = new Set(found.keys());
  for (const one of readRemembered(await client.networkId()).filter(isOwn)) found.set(one.hash, one);
  if (found.size === 0) return [];
  const height = await client.height();
  const waiting = [...found.values()].filter(({ lastHeight }) => lastHeight > height);
  // The mempool has none that is committed, so only the remembered ones need a request.
  const isCommitted = await Promise.all(waiting.map(({ hash }) => !listed.has(hash) && client.transaction(hash)));
  return waiting.filter((_, at) => !isCommitted[at]);
}
