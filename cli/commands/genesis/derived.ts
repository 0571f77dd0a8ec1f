import { formatParam, formatPeriod } from '#api/text/params.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { EVIDENCE_AGE } from '#chain/governance/param-rules.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { ACL_OWNER } from '#chain/state/params.ts';
import { networkParams } from '#config/network-params.ts';
import { formatColumns } from '../../terminal/columns.ts';
import type { NetworkFile } from './network-file/read-network.ts';

const OF_RELAYS = /^(?:app|servicer|fisherman|gateway|claim|proof)_|session/;

/**
 * The values of a genesis file that follow from others. A period that the network file sets is stored as blocks.
 * @param isBrief leaves out the default periods of relays, which would push the summary off a screen
 */
export function formatDerived({ genesis, chosen }: NetworkFile, isBrief: boolean): string[] {
  const { params, blockInterval_ms: intervalMs } = genesis;
  const period = (blocks: number | bigint): string =>
    `${blocks.toLocaleString('en-US')} blocks (${formatPeriod(Number(blocks) * intervalMs)})`;
  const names = new Set([...Object.keys(networkParams(protocolVersion(params))), ...chosen]);
  const all = [...names].filter((name) => PARAM_SPECS.get(name)?.unit === 'blocks').sort();
  const periods = all.filter((name) => !isBrief || chosen.has(name) || !OF_RELAYS.test(name));
  const owner = genesis.groups.find(({ address }) => toHex(address) === params.get(ACL_OWNER))?.policy;
  const values = {
    empty_block_interval_ms: String(genesis.emptyBlockInterval_ms),
    tx_window_blocks: period(genesis.txWindowBlocks),
    ...(owner && { 'owner.delay': period(owner.delayBlocks), 'owner.voting_period': period(owner.votingBlocks) }),
    ...Object.fromEntries(periods.map((name) => [name, formatParam(name, params.get(name)!, intervalMs)])),
  };
  const rows = Object.entries(values).map(([name, value]) => [
    name,
    value,
    chosen.has(name) ? 'your value' : sourceOf(name),
  ]);
  const table = formatColumns([['setting', `with blocks of ${formatPeriod(intervalMs)}`, 'derived from'], ...rows]);
  const omitted = all.length - periods.length;
  return omitted === 0
    ? table
    : [...table, `and ${omitted} periods of relays, which are listed if the output is piped`];
}

function sourceOf(name: string): string {
  if (name === EVIDENCE_AGE) return 'the shortest unstaking period';
  return /_offset$|_grace$/.test(name) ? 'blocks_per_session' : 'block_interval_ms';
}
