import { useEffect } from 'preact/hooks';
import type { ResponseOf } from '#api/routes/route.ts';
import { listAccountTxs } from '#api/routes/transactions/transactions.ts';
import { Title } from '../components/frame/title.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { api, useLoaded } from '../data/api.ts';
import { messageOf } from '../data/message.ts';
import { type Params, type Route, toHref } from '../data/route.ts';

const PER_PAGE = 100;
/** A claim follows its session at once, so few of the servicer's transactions come between. */
const MAX_REQUESTS = 20;

/** Opens the transaction of a servicer's claim. The chain's state does not name it, so the page searches for it. */
export function Claim({ id: servicer, params }: Route) {
  const query = useLoaded(JSON.stringify(params), () => findClaim(servicer, params));
  const hash = query.value;
  useEffect(() => {
    if (hash) location.replace(toHref('transaction', hash));
  }, [hash]);
  return (
    <>
      <Title>Claim</Title>
      <QueryResult query={query} what="claim">
        {(found) =>
          found === null && (
            <Empty>
              This claim is not among the first transactions of <a href={toHref('account', servicer)}>its servicer</a>{' '}
              after the session, or this node does not have their blocks.
            </Empty>
          )
        }
      </QueryResult>
    </>
  );
}

/** The hash of the successful claim; null if the search ends without it. */
async function findClaim(servicer: string, { application, service, session }: Params): Promise<string | null> {
  let cursor: string | undefined = `${session}-0`;
  for (let sent = 0; sent < MAX_REQUESTS && cursor !== undefined; sent++) {
    const request = { address: servicer, per_page: PER_PAGE, reverse: true };
    const { txs, next_cursor }: ResponseOf<typeof listAccountTxs> = await api.call(listAccountTxs, {
      ...request,
      cursor,
    });
    const found = txs.find((row) => {
      const { type, fields } = messageOf(row);
      if (type !== 'utility.MessageClaim' || row.result_code !== 0) return false;
      return (
        fields.servicer === servicer &&
        fields.application === application &&
        fields.service === service &&
        String(fields.session_height) === session
      );
    });
    if (found !== undefined) return found.tx.hash;
    cursor = next_cursor;
  }
  return null;
}
