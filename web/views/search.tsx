import { describeForeignForm } from '#api/text/recipient.ts';
import { Title } from '../components/frame/title.tsx';
import { HashMatches } from '../components/hash-matches.tsx';
import { ValidatorTable } from '../components/holders/validators.tsx';
import { Empty, QueryResult } from '../components/results/query-result.tsx';
import { ChainText } from '../components/values.tsx';
import { useLoaded } from '../data/api.ts';
import { readValidators } from '../data/holders/validators.ts';
import { acceptsWallets, addressPrefix } from '../data/live.ts';
import type { Route } from '../data/route.ts';
import { openWallet } from '../data/wallet.ts';
import { capitalize, formatCount, formatNumber } from '../text/format.ts';
import { isNameMatch } from '../text/names.ts';

/** The matches of a part of a hash, of a voucher's path, or of a name. */
export function SearchResults({ params: { name = '', prefix, suffix, path } }: Route) {
  if (prefix === undefined && path === undefined) return <NameResults name={name} />;
  return (
    <>
      <Title>Search</Title>
      <HashMatches request={{ prefix, suffix, path }} />
    </>
  );
}

/** All validators, in any status, whose name contains the text. */
function NameResults({ name }: { name: string }) {
  const foreignForm = describeForeignForm(name, addressPrefix.value ?? '');
  const query = useLoaded(name, () => findValidators(name));
  return (
    <>
      <Title>Search</Title>
      <QueryResult query={query} what="search results">
        {({ matches, searched, isComplete }) => (
          <section>
            {!isComplete && <p class="notice">Only the first {formatNumber(searched)} validators were searched.</p>}
            {matches.length === 0 && foreignForm !== null ? (
              <ForeignAddress form={foreignForm} />
            ) : matches.length === 0 ? (
              <Empty>
                No validator's name contains “<ChainText value={name} />
                ”. You can also enter a height (812), an address (Bech32, or 40 hex digits), a hash, an IBC packet
                (channel-0/5), a voucher or a parameter name.
              </Empty>
            ) : (
              <>
                <p>
                  {formatCount(matches.length, 'validator')} with “<ChainText value={name} />” in the name. Anyone can
                  take any name, so compare the address.
                </p>
                <ValidatorTable validators={matches} />
              </>
            )}
          </section>
        )}
      </QueryResult>
    </>
  );
}

/** The address that a holder's wallet shows is not that of its account here. */
function ForeignAddress({ form }: { form: string }) {
  return (
    <div class="notice" role="status">
      <strong>This is not an address of this network.</strong>
      <p>{capitalize(form)}.</p>
      {acceptsWallets.value && (
        <p>
          <button type="button" onClick={() => openWallet()}>
            Find my address with my wallet
          </button>
        </p>
      )}
    </div>
  );
}

async function findValidators(term: string) {
  const { validators, isComplete } = await readValidators();
  return {
    matches: validators.filter(({ name = '' }) => isNameMatch(name, term)),
    searched: validators.length,
    isComplete,
  };
}
