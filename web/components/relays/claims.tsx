import type { Claim } from '../../../actors/pocket/api/routes/relays.ts';
import { listClaims } from '../../../actors/pocket/api/routes/relays.ts';
import { useQuery } from '../../data/api.ts';
import { refreshCount } from '../../data/live.ts';
import { formatNumber } from '../../text/format.ts';
import { Pager } from '../pager.tsx';
import { Empty, QueryResult } from '../query-result.tsx';
import { Address, Amount, ChainText, Height } from '../values.tsx';

const PER_PAGE = 25;

interface ClaimsProps {
  /** Filter; all claims if omitted. */
  readonly parties?: { readonly servicer?: string; readonly application?: string };
  /** If omitted, only the first page is shown, without a pager. */
  readonly page?: number;
}

/** Relay claims that are not settled yet. */
export function Claims({ parties, page }: ClaimsProps) {
  const request = { ...parties, page: page ?? 1, per_page: PER_PAGE };
  const query = useQuery(listClaims, request, refreshCount.value);
  return (
    <QueryResult query={query} what="claims">
      {({ claims, total_pages }) => (
        <>
          <ClaimTable claims={claims} />
          {page !== undefined && <Pager view="relays" page={page} pages={total_pages} />}
        </>
      )}
    </QueryResult>
  );
}

function ClaimTable({ claims }: { claims: readonly Claim[] }) {
  if (claims.length === 0) {
    return <Empty>No open claims. Servicers submit claims after each session in which they served relays.</Empty>;
  }
  return (
    <div class="scroll">
      <table class="cards">
        <thead>
          <tr>
            <th>Servicer</th>
            <th class="wide">Application</th>
            <th class="wide">Service</th>
            <th class="wide end">Session start</th>
            <th class="end">Amount</th>
            <th class="end">Settles at block</th>
          </tr>
        </thead>
        <tbody>
          {claims.map((claim) => (
            <tr key={`${claim.servicer} ${claim.application} ${claim.service} ${claim.session_height}`}>
              <td>
                <Address value={claim.servicer} />
              </td>
              <td class="wide">
                <Address value={claim.application} />
              </td>
              <td class="wide">
                <ChainText value={claim.service} />
              </td>
              <td class="wide end">
                <Height value={claim.session_height} />
              </td>
              <td class="end">
                <Amount value={claim.amount} />
              </td>
              <td class="end number" data-label="Settles at block">
                {claim.proved && <span class="tag up">proved</span>} {formatNumber(claim.settle_height)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
