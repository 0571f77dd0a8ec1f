import { useEffect, useRef, useState } from 'preact/hooks';
import { ApiError, PENDING, Query, type QueryState } from './query.ts';

const TIMEOUT_MS = 10_000;
/** 429 and 502 come from proxies. */
const TRANSIENT_STATUSES = [429, 502, 503, 504];

/**
 * @param path relative to the page
 * @param body undefined for a GET request
 * @throws ApiError
 */
export async function fetchApi<T>(path: string, body?: object): Promise<T> {
  const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const unreachable = (): never => {
    throw new ApiError('UNREACHABLE', 'The node is not responding. It is restarting or stopped.', true);
  };
  const response = await fetch(path, body === undefined ? { signal } : { ...post, signal }).catch(unreachable);
  // The connection can also break in the middle of the body.
  if (response.ok) return (await response.json().catch(unreachable)) as T;
  const answer = await response.json().catch(() => ({}));
  const { code = `HTTP_${response.status}`, message = response.statusText } = answer as Partial<ApiError>;
  throw new ApiError(code, message, TRANSIENT_STATUSES.includes(response.status));
}

/**
 * Sends a request when it changes, and again whenever `refreshKey` changes. The last response stays visible during a refresh, but is
 * never returned for a different request.
 * @param path null: no request
 */
export function useQuery<T>(path: string | null, body?: object, refreshKey: unknown = 0): QueryState<T> {
  const key = JSON.stringify([path, body]);
  const [state, setState] = useState<{ key: string; answer: QueryState<T> }>({ key, answer: PENDING });
  const refresh = useRef(() => {});
  // Runs before the next effect, so a new request is not sent twice.
  useEffect(() => refresh.current(), [refreshKey]);
  useEffect(() => {
    if (path === null) return;
    const asking = new Query(
      () => fetchApi<T>(path, body),
      (answer) => setState({ key, answer }),
    );
    refresh.current = () => void asking.refresh();
    refresh.current();
    return () => asking.end();
  }, [key]);
  return state.key === key ? state.answer : PENDING;
}
