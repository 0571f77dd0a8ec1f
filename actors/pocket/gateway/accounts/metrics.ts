import { Counter, type Registry } from 'prom-client';
import { metricFactory } from '#runtime/metrics/metric-factory.ts';
import type { Account } from './account.ts';
import { COUNTERS, type UsageCounter } from './core/usage.ts';

const HELP: Readonly<Record<UsageCounter, string>> = {
  calls: 'Admitted calls, handshakes and WebSocket messages, by account.',
  rejected: 'Requests that a limit, a budget or a method list refused, by account.',
  relays: 'Relays that the application pays for, by account.',
  compute_units: 'Compute units that the application pays for, by account. Unconfirmed units are included.',
  unconfirmed_units: 'Compute units of relays that were sent and never validly answered, by account.',
};

/** Only accounts that have been used have series. Returns the function that connects the metrics to their source. */
export function accountMetrics(registry: Registry): (source: () => readonly Account[]) => void {
  const { collected } = metricFactory(registry, 'potoroo_gateway_account');
  let accounts = (): readonly Account[] => [];
  const labelNames = ['account', 'application'];
  const labelsOf = ({ meter: { total } }: Account) => ({ account: total.account, application: total.application });
  for (const counter of COUNTERS) {
    new Counter({
      name: `potoroo_gateway_account_${counter}_total`,
      help: HELP[counter],
      labelNames,
      registers: [registry],
      collect() {
        this.reset();
        for (const one of accounts()) this.inc(labelsOf(one), one.meter.total[counter]);
      },
    });
  }
  collected(
    'budget_left',
    'Compute units that are left in the current period, by account that has a budget.',
    labelNames,
    (gauge) => {
      gauge.reset();
      for (const one of accounts()) if (one.client.budget !== null) gauge.set(labelsOf(one), one.unitsLeft);
    },
  );
  collected(
    'open',
    'What each account holds, by resource: in_flight, sockets, streams or filters.',
    [...labelNames, 'resource'],
    (gauge) => {
      gauge.reset();
      for (const one of accounts()) {
        for (const [resource, count] of Object.entries(one.held)) gauge.set({ ...labelsOf(one), resource }, count);
      }
    },
  );
  return (source) => {
    accounts = source;
  };
}
