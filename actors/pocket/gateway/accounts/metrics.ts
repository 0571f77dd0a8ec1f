import { Counter, Gauge, type Registry } from 'prom-client';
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
  let accounts = (): readonly Account[] => [];
  const common = { labelNames: ['account', 'application'], registers: [registry] };
  const labelsOf = ({ meter: { total } }: Account) => ({ account: total.account, application: total.application });
  for (const counter of COUNTERS) {
    new Counter({
      ...common,
      name: `potoroo_gateway_account_${counter}_total`,
      help: HELP[counter],
      collect() {
        this.reset();
        for (const one of accounts()) this.inc(labelsOf(one), one.meter.total[counter]);
      },
    });
  }
  new Gauge({
    ...common,
    name: 'potoroo_gateway_account_budget_left',
    help: 'Compute units that are left in the current period, by account that has a budget.',
    collect() {
      this.reset();
      for (const one of accounts()) if (one.client.budget !== null) this.set(labelsOf(one), one.unitsLeft);
    },
  });
  new Gauge({
    ...common,
    name: 'potoroo_gateway_account_open',
    help: 'What each account holds, by resource: in_flight, sockets, streams or filters.',
    labelNames: [...common.labelNames, 'resource'],
    collect() {
      this.reset();
      for (const one of accounts()) {
        for (const [resource, count] of Object.entries(one.held)) this.set({ ...labelsOf(one), resource }, count);
      }
    },
  });
  return (source) => {
    accounts = source;
  };
}
