import { findRootCauses, getAdvice } from '../../actors/pocket/rpc/core/advice.ts';
import { connection, node, nowMs } from '../data/live.ts';

/** Shorter disconnects, such as a restart of the rpc actor, are not shown. */
const READ_MS = 1_500;

/** Current problems and their fixes, shown above every view. */
export function Problems() {
  const { value: link } = connection;
  if (link.state === 'away') return nowMs.value - link.sinceMs < READ_MS ? null : <Away reason={link.reason} />;
  const causes = findRootCauses(node.value?.health.reasons ?? []);
  if (causes.length === 0) return null;
  return (
    <section class="notice down" aria-label="Problems">
      {causes.map((cause) => {
        const { todo, page } = getAdvice(cause);
        return (
          // A cause may contain a running counter. It is still the same problem.
          <div key={cause.replaceAll(/\d+/g, '')}>
            <strong>{cause}</strong>
            <p role="status">
              {todo.charAt(0).toUpperCase() + todo.slice(1).replaceAll('`', '')}. <span class="soft">See {page}</span>
            </p>
          </div>
        );
      })}
    </section>
  );
}

function Away({ reason }: { reason: string | null }) {
  return (
    <section class="notice warn" role="status">
      <strong>{reason === null ? 'The node is not responding.' : 'Live updates are unavailable.'}</strong>
      <p>
        {reason ?? 'It is restarting or stopped. The data below may be out of date. The page reconnects automatically.'}
      </p>
    </section>
  );
}
