import { type Advice, findRootCauses, getAdvice } from '../../actors/pocket/rpc/core/advice.ts';
import { connection, node, refusal } from '../data/live.ts';

/** Current problems and their fixes, shown above every view. */
export function Problems() {
  if (connection.value === 'disconnected') return <Disconnected reason={refusal.value} />;
  const causes = findRootCauses(node.value?.health.reasons ?? []);
  return <ProblemList label="Problems" problems={causes.map((reason) => ({ reason, ...getAdvice(reason) }))} />;
}

type Problem = Advice & { readonly reason: string };

export function ProblemList({ label, problems }: { label: string; problems: readonly Problem[] }) {
  if (problems.length === 0) return null;
  return (
    <section class="notice down" aria-label={label}>
      {problems.map(({ reason, todo, page }, index) => (
        // A reason may contain a running counter. It is still the same problem.
        <div key={`${index} ${reason.replaceAll(/\d+/g, '')}`}>
          <strong>{reason}</strong>
          <p role="status">
            {todo.charAt(0).toUpperCase() + todo.slice(1).replaceAll('`', '')}. <span class="soft">See {page}</span>
          </p>
        </div>
      ))}
    </section>
  );
}

function Disconnected({ reason }: { reason: string | null }) {
  return (
    <section class="notice warn" role="status">
      <strong>{reason === null ? 'The node is not responding.' : 'Live updates are unavailable.'}</strong>
      <p>
        {reason ?? 'It is restarting or stopped. The data below may be out of date. The page reconnects automatically.'}
      </p>
    </section>
  );
}
