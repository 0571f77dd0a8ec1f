import type { Dashboard } from './panels.ts';

const pokt = (upokt: string) => `(${upokt})::float8 / 1e6`;

/** A panel with one bar for each interval. A column named `metric` splits it into series. */
function overTime(title: string, help: string, { values, from, where = '', metric = '' }: Record<string, string>) {
  const sql = [
    `select $__timeGroupAlias(time, $__interval), ${metric && `${metric} as metric, `}${values}`,
    `from ${from} where $__timeFilter(time)${where && ` and ${where}`}`,
    `group by ${metric ? '1, 2' : '1'} order by 1`,
  ];
  return { title, help, unit: 'short', format: 'time_series' as const, sql: sql.join('\n') };
}

/** What happens on the chain, from the SQL views. */
export const CHAIN_DASHBOARD: Dashboard = {
  title: 'chain',
  isSql: true,
  rows: {
    Activity: [
      overTime('Transfer volume (POKT)', 'Successful transfers, without those of batches, groups and IBC.', {
        values: `${pokt('sum(amount)')} as volume`,
        from: 'v_transactions',
        where: 'code = 0 and amount is not null',
      }),
      overTime('Transactions', 'Of all types, by result.', {
        values: 'count(*) filter (where code = 0) as succeeded, count(*) filter (where code <> 0) as failed',
        from: 'v_transactions',
      }),
      overTime('Active accounts', 'The accounts that signed a transaction in each interval.', {
        values: 'count(distinct signer) as accounts',
        from: 'v_transactions',
        where: `signer <> ''`,
      }),
    ],
    Funds: [
      overTime('Fees (POKT)', 'Without the price of state growth.', {
        values: `${pokt('sum(fee)')} as fees`,
        from: 'v_transactions',
      }),
      overTime('Relay pay by service (POKT)', 'What servicers and their revenue shares received for settled claims.', {
        values: `${pokt('sum(amount)')} as pay`,
        metric: 'detail',
        from: 'v_balance_changes',
        where: `reason = 'relay_pay'`,
      }),
      {
        title: 'Top holders',
        help: 'The largest balances now, without stakes.',
        unit: 'locale',
        format: 'table',
        sql: `select address, ${pokt('amount')} as "POKT" from v_accounts order by amount desc, address limit 20`,
      },
    ],
  },
};
