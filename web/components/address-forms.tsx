import type { ComponentType } from 'preact';
import { useEffect } from 'preact/hooks';
import { getAddress } from '#api/routes/holders/accounts.ts';
import { looksLikeBech32 } from '#chain/encoding/address-text.ts';
import { useQuery } from '../data/api.ts';
import { FIXED } from '../data/refresh.ts';
import { type Route, toHref } from '../data/route.ts';
import { Title } from './frame/title.tsx';
import { Failure, Loading } from './results/query-result.tsx';

/** Lets the route of a view name its address in Bech32. The view itself gets only hex. */
export function acceptingBech32(View: ComponentType<Route>): ComponentType<Route> {
  return (route) => (looksLikeBech32(route.id) ? <RedirectToHex {...route} /> : <View {...route} />);
}

function RedirectToHex({ view, id, params }: Route) {
  const { value, error } = useQuery(getAddress, { address: id }, FIXED);
  useEffect(() => {
    if (value !== undefined) location.replace(toHref(view, value.address, params));
  }, [view, value, params]);
  return (
    <>
      <Title>Account</Title>
      {error === undefined ? <Loading what="account" /> : <Failure error={error} />}
    </>
  );
}
