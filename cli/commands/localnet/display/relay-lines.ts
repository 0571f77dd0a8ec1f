import { readHistory } from '#actors/pocket/fisherman/io/history-file.ts';
import { tokenName } from '#api/text/amounts.ts';
import { readEarnings } from '#cli/relays/earnings-command.ts';
import { homeLayout } from '#config/home-layout.ts';
import type { LocalRelays } from '#local-network/files.ts';

/** Summarises the earnings from all relays in one line. */
export function formatEarnings({ servicers }: LocalRelays, home: (node: number) => string): string {
  const homes = [...new Set(servicers.map(({ node }) => home(node)))];
  const all = homes.map((one) => readEarnings(homeLayout(one).relays));
  const open = all.flatMap(({ sessions }) => sessions.filter(({ state }) => state !== 'paid' && state !== 'lost'));
  const count = (states: readonly string[]) =>
    open.reduce((sum, one) => sum + (states.includes(one.state) ? one.relays : 0), 0);
  const settled = all.reduce((sum, one) => sum + one.settled.relays, 0);
  const lost = all.reduce((sum, one) => sum + one.settled.lost, 0);
  const paid = all.reduce((sum, one) => sum + BigInt(one.settled.paid), 0n);
  const served = settled + count(['served', 'claimed', 'proved']);
  const parts = [`${served} served`, `${count(['claimed', 'proved'])} claimed`, `${settled - lost} paid`];
  return `relays ${parts.join(', ')}${lost > 0 ? `, ${lost} lost` : ''}  earned ${paid} u${tokenName()}`;
}

/** Summarises the work of the fisherman of a home in one line. */
export function formatSamples(home: string): string {
  const { open, totals } = readHistory(homeLayout(home).reports);
  const sum = (field: 'samples' | 'correct'): number => open.reduce((total, one) => total + one[field], totals[field]);
  const fined = totals.fined === '0' ? '' : `, fined ${totals.fined} u${tokenName()}`;
  return `fisherman ${sum('samples')} samples, ${sum('correct')} correct, ${totals.reports} reports  pay ${totals.paid} u${tokenName()}${fined}`;
}
