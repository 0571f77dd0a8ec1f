import { api, useLoaded } from './api.ts';
import { blocks, networkId } from './live.ts';
import { readMempool, readRemembered, type Waiting } from './waiting.ts';

/** Each page of the mempool has about 600 kB. */
const MAX_PAGES = 5;

/**
 * The transaction with this hash, if it can still be executed. Undefined while that is not known.
 * @param isMissing whether the node has said that no block contains it. Nothing is read before
 */
export function useWaiting(hash: string, isMissing: boolean): Waiting | null | undefined {
  const [network, latest] = [networkId.value, blocks.value[0]];
  const isReady = isMissing && network !== null;
  const { value, error } = useLoaded(`${hash} ${isReady}`, isReady ? () => findWaiting(network, hash) : null);
  if (!isMissing) return null;
  if (value === undefined) return error && null;
  return value !== null && value.lastHeight > (latest?.height ?? 0) ? value : null;
}

async function findWaiting(network: string, hash: string): Promise<Waiting | null> {
  const remembered = readRemembered(network).find((one) => one.hash === hash);
  if (remembered !== undefined) return remembered;
  for await (const one of readMempool(api, MAX_PAGES)) if (one.hash === hash) return one;
  return null;
}
