import type { Session as Answer } from '../data/answers.ts';
import { useAnswer } from '../data/ask.ts';
import { beat, blocks } from '../data/live.ts';
import { number } from '../text/format.ts';
import { Answered } from './answered.tsx';
import { Address, ChainText } from './values.tsx';

/** An application's current servicers, and the progress of its session. */
export function Session({ application, chain }: { application: string; chain: string }) {
  const answer = useAnswer<Answer>('v1/client/get_session', { app_address: application, chain }, beat.value);
  return (
    <div class="session">
      <h3>
        Service <ChainText value={chain} />
      </h3>
      <Answered answer={answer} what="session">
        {({ session_number, session_height, num_session_blocks, servicers }) => {
          const [first, length] = [session_height, num_session_blocks];
          const done = Math.min(length, Math.max(0, (blocks.value[0]?.height ?? 0) + 1 - first));
          return (
            <>
              <p class="soft">
                Session {number(session_number)}, blocks {number(first)} to {number(first + length - 1)}{' '}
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
      </Answered>
    </div>
  );
}
