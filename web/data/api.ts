import { useEffect, useRef, useState } from 'preact/hooks';
import { Connection } from '#api/client/connection.ts';
import type { RequestOf, ResponseOf, Route } from '#api/routes/route.ts';
import { PENDING, Query, type QueryState } from './query.ts';
import { summaryCount } from './refresh.ts';

class PageConnection extends Connection {
  protected override unreachableFix = 'The node is restarting or stopped.';
}

/** The node that served the page, under whatever path a proxy gives it. */
export const NODE_URL = new URL('.', document.baseURI).href;

/** One retry is enough, because the page shows an outage at once and keeps refreshing. */
export const api = new PageConnection(NODE_URL, { retries: 1 });

/**
 * Sends a request when it changes, and again whenever `refreshKey` changes. The last response stays visible during a
 * refresh, but is never returned for a different request.
 * @param request null: none is sent
 * @param refreshKey by default it changes every 15 seconds, so that nothing goes stale unless it is declared `FIXED`
 */
export function useQuery<R extends Route>(
  route: R,
  request: RequestOf<R> | null,
  refreshKey: unknown = summaryCount.value,
): QueryState<ResponseOf<R>> {
  const send = () => api.call(route, ...([request] as never));
  return useLoaded(`${route.path} ${JSON.stringify(request)}`, request === null ? null : send, refreshKey);
}

/** As `useQuery`, for data that takes several requests. @param key changes whenever `load` would read other data */
export function useLoaded<T>(
  key: string,
  load: (() => Promise<T>) | null,
  refreshKey: unknown = summaryCount.value,
): QueryState<T> {
  const [latest, setLatest] = useState<{ key: string; state: QueryState<T> }>({ key, state: PENDING });
  const refresh = useRef(() => {});
  // Runs before the next effect, so a new request is not sent twice.
  useEffect(() => refresh.current(), [refreshKey]);
  useEffect(() => {
    if (load === null) return;
    const query = new Query(load, (state) => setLatest({ key, state }));
    refresh.current = () => void query.refresh();
    refresh.current();
    return () => query.end();
  }, [key]);
  return latest.key === key ? latest.state : PENDING;
}
