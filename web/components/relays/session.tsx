import { getSession } from '#api/routes/relays/relays.ts';
import { useQuery } from '../../data/api.ts';
import { blocks, refreshCount } from '../../data/live.ts';
import { formatNumber } from '../../text/format.ts';
import { QueryResult } from '../results/query-result.tsx';
import { Address, ChainText } from '../values.tsx';

/** An application's current servicers, and the progress of its session. */
export function Session({ application, chain }: { application: string; chain: string }) {
  const query = useQuery(getSession, { app_address: application, chain }, refreshCount.value);
  return (
    <div class="session">
      <h3>
        Service <ChainText value={chain} />
      </h3>
      <QueryResult query={query} what="session">
        {({ session_number, session_height, num_session_blocks, servicers }) => {
          const [first, length] = [session_height, num_session_blocks];
          const done = Math.min(length, Math.max(0, (blocks.value[0]?.height ?? 0) + 1 - first));
          return (
            <>
              <p class="soft">
                Session {formatNumber(session_number)}, blocks {formatNumber(first)} to{' '}
                {formatNumber(first + length - 1)}{' '}
                <progress max={length} value={done} aria-label="Session progress">
                  {done} of {length}
                </progress>
              </p>
              <ul class="plain">
                {servicers.map(({ address, service_url }) => (
                  <li key={address}>
                    <Address value={address} />{' '}
                    <span class="soft">
                      <ChainText value={service_url} />
                    </span>
                  </li>
                ))}
              </ul>
            </>
          );
        }}
      </QueryResult>
    </div>
  );
}
