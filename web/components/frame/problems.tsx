import { listProblems, type Problem } from '#actors/pocket/rpc/core/health/advice.ts';
import { connection, health, refusal } from '../../data/live.ts';
import { capitalize } from '../../text/format.ts';
import { fieldName } from '../../text/message.ts';

/** The operator gets the node's problems with their fixes. A visitor learns only that the data may be out of date. */
export function Problems({ isForOperator }: { isForOperator: boolean }) {
  if (connection.value === 'disconnected') return <Disconnected reason={refusal.value} />;
  const { reasons = [], ready = true } = health.value ?? {};
  if (isForOperator) return <ProblemList label="Problems" problems={listProblems(reasons)} />;
  if (ready) return null;
  return (
    <p class="notice warn" role="status">
      This node may not have the latest blocks. The data below may be out of date.
    </p>
  );
}

export function ProblemList({ label, problems }: { label: string; problems: readonly Problem[] }) {
  if (problems.length === 0) return null;
  return (
    <section class="notice down" aria-label={label}>
      {problems.map(({ reason, todo, page }, index) => (
        // A reason may contain a running counter. It is still the same problem.
        <div key={`${index} ${reason.replaceAll(/\d+/g, '')}`}>
          <strong>{reason}</strong>
          <p role="status">
            {capitalize(todo).replaceAll('`', '')}. <span class="soft">In the manual: {sectionName(page)}.</span>
          </p>
        </div>
      ))}
    </section>
  );
}

/** The node does not serve the manual, so a path in it is shown as a page and a heading. */
function sectionName(path: string): string {
  return path
    .replace(/^.*\/|\.md/g, '')
    .replaceAll('-', '_')
    .split('#')
    .map(fieldName)
    .join(' › ');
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
