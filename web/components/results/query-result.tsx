import type { ComponentChildren } from 'preact';
import { isOutage, isProxyOutage } from '#api/client/errors.ts';
import type { CodedError } from '#runtime/errors.ts';
import { freshness } from '../../data/live.ts';
import { currentRoute } from '../../data/location.ts';
import type { QueryState } from '../../data/query.ts';
import { toHref } from '../../data/route.ts';

export interface QueryResultProps<T> {
  readonly query: QueryState<T>;
  /** Completes the text "Loading …". */
  readonly what: string;
  readonly children: (value: T) => ComponentChildren;
}

/** Shows a response, a loading indicator or an error. The last response stays visible during an outage, and says so. */
export function QueryResult<T>({ query: { value, error }, what, children }: QueryResultProps<T>) {
  if (value === undefined) return error === undefined ? <Loading what={what} /> : <Failure error={error} />;
  return (
    <>
      {/* Otherwise the top of the page says it. */}
      {error !== undefined && freshness.value.state === 'live' && (
        <p class="notice warn" role="status">
          The {what} could not be updated, and may be out of date. The page keeps trying.
        </p>
      )}
      {children(value)}
    </>
  );
}

export function Loading({ what }: { what: string }) {
  return (
    <div class="loading" role="status">
      <span class="hidden">Loading {what}</span>
      <i />
      <i />
      <i />
    </div>
  );
}

export function Failure({ error }: { error: CodedError }) {
  if (isOutage(error) && (error.data.status === undefined || isProxyOutage(error)))
    return (
      <p class="notice warn" role="status">
        This will load by itself when the node responds again.
      </p>
    );
  // The page builds valid requests from a valid URL.
  if (error.code === 'INVALID_REQUEST' || error.code === 'HEX_INVALID')
    return (
      <div class="notice" role="status">
        <strong>A filter or the link to this page is mistyped.</strong>
        <p>
          Check it, or{' '}
          <a href={toHref(currentRoute.value.view, currentRoute.value.id)}>open the page without filters</a>.
        </p>
      </div>
    );
  return (
    <div class={isOutage(error) ? 'notice warn' : 'notice'} role="status">
      <strong>{isOutage(error) ? 'Temporarily unavailable. Retrying.' : 'Nothing to show.'}</strong>
      <p>
        {error.message} <code>{error.code}</code>
      </p>
    </div>
  );
}

export function Empty({ children }: { children: ComponentChildren }) {
  return <p class="empty">{children}</p>;
}
