import {
  addSums,
  type Earning,
  type Earnings,
  isSettled,
  type Sums,
  sumsOf,
  withNet,
} from '#actors/pocket/relay/earnings/earnings.ts';
import { toCell } from '#api/client/balance-changes-csv.ts';
import { tokenName } from '#api/text/amounts.ts';
import { formatColumns } from '../terminal/columns.ts';

export const GROUPINGS = ['session', 'day', 'service'] as const;
export type Grouping = (typeof GROUPINGS)[number];

type Row = (string | number)[];

const SUM_HEADINGS = ['relays', 'lost', 'pay', 'fees', 'fines', 'net'];

/** The text of `servicer earnings`: one table, or the sessions and then the services. */
export function formatEarnings(earnings: Earnings, grouping: Grouping | undefined): string[] {
  if (grouping === undefined)
    return [...formatEarnings(earnings, 'session'), '', ...formatEarnings(earnings, 'service')];
  if (grouping === 'session') return [...formatSessions(earnings), ...describeRange(earnings, grouping)];
  const labels = grouping === 'day' ? ['total', ''] : ['total'];
  const rows = [...sumRows(earnings, grouping), [...labels, ...cellsOf(addSums(earnings.days))]];
  return [...formatColumns(rows, [...labels.keys()]), ...describeRange(earnings, grouping)];
}

/** The records of RFC 4180, with a header and without a total. */
export function formatCsv(earnings: Earnings, grouping: Grouping): string[] {
  const rows = grouping === 'session' ? sessionRecords(earnings) : sumRows(earnings, grouping);
  return rows.map((row, index) => [...row, index === 0 ? 'unit' : 'upokt'].map(String).map(toCell).join(','));
}

/** Says how far back a table goes, and what it leaves out. */
export function describeRange({ settled, sessions, days }: Earnings, grouping: Grouping): string[] {
  if (grouping === 'session') {
    const unlisted = settled.relays - addSums(sessions.filter(isSettled).map(sumsOf)).relays;
    return unlisted > 0 ? [`The sessions of ${unlisted} earlier relays are no longer listed.`] : [];
  }
  const covered = addSums(days);
  const [relays, paid] = [settled.relays - covered.relays, BigInt(settled.paid) - BigInt(covered.paid)];
  return [
    days[0] ? `Amounts are in u${tokenName()}, and go back to ${days[0].day} (UTC).` : 'No day is recorded yet.',
    ...(relays > 0 ? [`Not included: ${paid} u${tokenName()} of pay for ${relays} earlier relays.`] : []),
  ];
}

function formatSessions({ sessions, settled }: Earnings): string[] {
  const unit = `u${tokenName()}`;
  const headings = ['session', 'service', 'application', 'servicer', 'relays', 'counting', 'state', unit];
  const rows = sessions.map((one): Row => {
    const { session_height, service, application, servicer, relays, probability = 1, state, upokt, reason } = one;
    const counting = `${Number((100 * probability).toPrecision(3))}%`;
    const parties = [application.slice(0, 8), servicer.slice(0, 8)];
    return [session_height, service, ...parties, relays, counting, state, upokt, ...costsOf(one, '-'), reason];
  });
  const { relays, claimed, paid, lost } = settled;
  return [
    ...formatColumns([[...headings, 'fees', 'fine', 'net', 'why'], ...rows], [1, 2, 3, 6, 11]),
    `settled: ${relays} relays, ${claimed} ${unit} claimed, ${paid} ${unit} paid to the servicers, ${lost} relays lost`,
  ];
}

function sessionRecords({ sessions }: Earnings): Row[] {
  return [
    ['time', 'session', 'service', 'application', 'servicer', 'relays', 'state', 'pay', 'fees', 'fine', 'net', 'why'],
    ...sessions.map((one) => {
      const { time = '', session_height, service, application, servicer, relays, state, reason } = one;
      const amounts = [sumsOf(one).paid, ...costsOf(one, '')];
      return [time, session_height, service, application, servicer, relays, state, ...amounts, reason];
    }),
  ];
}

/** A session's fees, fine and net result. */
function costsOf(one: Earning, unknown: string): Row {
  if (one.fees === undefined || !isSettled(one)) return [one.fees ?? unknown, unknown, unknown];
  const { fees, fines, net } = withNet(sumsOf(one));
  return [fees, fines, net];
}

function sumRows({ days }: Earnings, grouping: 'day' | 'service'): Row[] {
  if (grouping === 'day')
    return [['day', 'service', ...SUM_HEADINGS], ...days.map((one) => [one.day, one.service, ...cellsOf(one)])];
  const services = [...new Set(days.map(({ service }) => service))].sort();
  return [
    ['service', ...SUM_HEADINGS],
    ...services.map((id) => [id, ...cellsOf(addSums(days.filter(({ service }) => service === id)))]),
  ];
}

function cellsOf(sums: Sums): Row {
  const { relays, lost, paid, fees, fines, net } = withNet(sums);
  return [relays, lost, paid, fees, fines, net];
}
