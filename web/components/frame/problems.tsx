import { listProblems, type Problem } from '#actors/pocket/rpc/core/health/advice.ts';
import { blocks, freshness, health, refusal } from '../../data/live.ts';
import { formatAddress } from '../../data/network-text.ts';
import { capitalize, formatNumber, shortenBech32 } from '../../text/format.ts';
import { fieldName } from '../../text/message.ts';
import { Address, Height, Time } from '../values.tsx';

/** Says at the top of every view if it does not show the present. The operator also gets the node's problems. */
export function Problems({ isForOperator }: { isForOperator: boolean }) {
  const { state } = freshness.value;
  if (state === 'disconnected') return <Disconnected reason={refusal.value} />;
  return (
    <>
      {state === 'halted' && <Halt />}
      {state === 'behind' && !isForOperator && (
        <p class="notice warn" role="status">
          This node may not have the latest blocks. The data below may be out of date.
        </p>
      )}
      {isForOperator && <ProblemList label="Problems" problems={listProblems(health.value?.reasons ?? [])} />}
    </>
  );
}

function Halt() {
  const { silent, unnamed } = freshness.value;
  const latest = blocks.value[0];
  return (
    <section class="notice down halt" aria-label="Halt">
      <strong role="status">No new blocks. The chain has halted, or this node is cut off from it.</strong>
      {latest && (
        <p>
          Everything below is as of block <Height value={latest.height} />, <Time atMs={latest.timestamp_ms} />. New
          transactions wait until blocks resume.
        </p>
      )}
      {silent.length > 0 && (
        <ul class="plain" aria-label="Silent validators">
          <li>The node is waiting for:</li>
          {silent.map((address) => (
            <li key={address}>
              <Address value={address} />
            </li>
          ))}
          {unnamed > 0 && <li>and {formatNumber(unnamed)} more</li>}
        </ul>
      )}
    </section>
  );
}

/** The node writes addresses in hex. */
function withShortAddresses(text: string): string {
  return text.replaceAll(/\b[0-9a-f]{40}\b/g, (hex) => shortenBech32(formatAddress(hex)));
}

export function ProblemList({ label, problems }: { label: string; problems: readonly Problem[] }) {
  if (problems.length === 0) return null;
  return (
    <section class="notice down" aria-label={label}>
      {problems.map(({ reason, todo, page }, index) => (
        // A reason may contain a running counter. It is still the same problem.
        <div key={`${index} ${reason.replaceAll(/\d+/g, '')}`}>
          <strong>{withShortAddresses(reason)}</strong>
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
        {reason ??
          'It is restarting, stopped or out of reach. The data below may be out of date, and nothing can be sent. The page reconnects by itself.'}
      </p>
    </section>
  );
}
