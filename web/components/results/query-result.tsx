import type { ComponentChildren } from 'preact';
import { isOutage } from '#api/client/errors.ts';
import type { CodedError } from '#runtime/errors.ts';
import type { QueryState } from '../../data/query.ts';

export interface QueryResultProps<T> {
  readonly query: QueryState<T>;
  /** Completes the text "Loading …". */
  readonly what: string;
  readonly children: (value: T) => ComponentChildren;
}

/** Shows a response, a loading indicator or an error. The last response stays visible during a transient error. */
export function QueryResult<T>({ query: { value, error }, what, children }: QueryResultProps<T>) {
  if (value !== undefined) return <>{children(value)}</>;
  return error === undefined ? <Loading what={what} /> : <Failure error={error} />;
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
