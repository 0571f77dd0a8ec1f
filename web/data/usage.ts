import { signal } from '@preact/signals';
import { listReferenda } from '#api/routes/governance/referenda.ts';
import { getSupply } from '#api/routes/holders/accounts.ts';
import { listGroupSummaries } from '#api/routes/holders/explorer.ts';
import { getIbcSummary } from '#api/routes/ibc.ts';
import { listServices } from '#api/routes/relays/services.ts';
import { api } from './api.ts';
import { Query } from './query.ts';

/** Which optional parts of the protocol the chain uses. The page has no tabs for the others. */

const RELAY_POOLS = ['AppStakePool', 'ServicerStakePool', 'GatewayStakePool', 'FishermanStakePool'];

/** Each is cheap while its answer is no, and is not repeated after a yes. */
const PROBES = {
  async relays() {
    const { pools } = await api.call(getSupply, {});
    if (pools.some(({ name, amount }) => RELAY_POOLS.includes(name) && amount !== '0')) return true;
    return (await api.call(listServices, { per_page: 1 })).total_services > 0;
  },
  ibc: async () => (await api.call(getIbcSummary, { limit: 1 })).clients.length > 0,
  groups: async () => (await api.call(listGroupSummaries, { per_page: 1 })).groups.length > 0,
  async referenda() {
    const { total_referenda, pruned_below } = await api.call(listReferenda, { per_page: 1 });
    return total_referenda > 0 || pruned_below !== undefined;
  },
};
export type Feature = keyof typeof PROBES;

/** Null until the node has answered. */
export const usedFeatures = signal<readonly Feature[] | null>(null);

export function isUsed(feature: Feature): boolean {
  return usedFeatures.value?.includes(feature) === true;
}

export const usageLoader = new Query(
  async () => {
    const features = Object.keys(PROBES) as Feature[];
    const answers = await Promise.all(features.map((feature) => isUsed(feature) || PROBES[feature]()));
    return features.filter((_, index) => answers[index]);
  },
  ({ value }) => {
    if (value !== undefined) usedFeatures.value = value;
  },
);
