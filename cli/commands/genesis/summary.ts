import { formatTokens } from '#api/text/amounts.ts';
import { formatPeriod } from '#api/text/params.ts';
import { allowListInForce } from '#chain/consensus/voting-rules.ts';
import { toBech32 } from '#chain/encoding/address-text.ts';
import { equalBytes, toHex } from '#chain/encoding/hex.ts';
import { genesisValidators, maxValidators } from '#chain/genesis/genesis.ts';
import { missedBlocksLimit } from '#chain/governance/downtime.ts';
import { protocolVersion } from '#chain/governance/protocol-state.ts';
import { integerParam, splitAddresses } from '#chain/state/param-value.ts';
import { ACL_OWNER, DEFAULT_OWNER, ownerParamsIn } from '#chain/state/params.ts';
import { POOL_DAO, POOL_VALIDATOR_STAKE } from '#chain/state/pools.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { type NewNetwork, supplyOf } from '#config/new-network.ts';
import { isAnyOwnedByReferenda } from '../../client/takeover.ts';
import { formatColumns, quoted } from '../../terminal/columns.ts';
import { formatCommission } from '../staking/commission.ts';
import { describeFullBlocks, describeYield } from './economy.ts';
import type { NetworkFile } from './network-file/read-network.ts';

/** What a network file will mean, for the founders to check before they launch. */

const LARGEST_SHOWN = 3;

export function formatSummary(network: NetworkFile): string[] {
  const rules = [
    describeAdmission(network),
    `Blocks have room for the votes of ${maxValidators(network.genesis).toLocaleString('en-US')} validators. If more stake, the largest validate.`,
    describeHalt(network),
    ...describeLeaving(network),
    describeSlashes(network),
    describeYield(network),
    describeFullBlocks(network),
    ...describeOwners(network),
    ...describeOutputGroups(network),
    ...describeReferenda(network),
  ];
  return [...formatNodes(network), '', ...formatFounders(network), '', ...formatHolders(network), '', ...rules];
}

/** The founders whose output address this is, or else the address in Bech32. */
export function nameOf({ founders, keys, genesis }: NewNetwork, address: string): string {
  if (address === toHex(REFERENDUM_ADDRESS)) return 'referenda';
  const names = [...founders.keys()].filter((name) => keys.get(name) === address);
  return names.join('/') || toBech32(address, genesis.addressPrefix);
}

/** The fewest founders without which no quorum is left, the strongest first. */
export function fewestToHalt({ genesis, founders }: NewNetwork): string[] {
  const set = genesisValidators(genesis);
  const powers = [...founders].map(([name, address]) => ({ name, power: set.byAddress(address)?.power ?? 0n }));
  const names: string[] = [];
  let offline = 0n;
  for (const { name, power } of powers.sort((a, b) => Number(b.power - a.power))) {
    if (3n * offline >= set.totalPower) break;
    names.push(name);
    offline += power;
  }
  return names;
}

function percent(part: bigint, whole: bigint): string {
  return `${((100 * Number(part)) / Number(whole)).toFixed(1)}%`;
}

function formatNodes({ genesis, founders }: NewNetwork): string[] {
  const rows = [...founders].map(([label, hex]) => {
    const { serviceUrl } = genesis.validators.find(({ address }) => toHex(address) === hex)!;
    const { name, website } = genesis.profiles.find(({ validator }) => toHex(validator) === hex)!;
    return [label, hex, serviceUrl, `${quoted(name)} ${website}`];
  });
  return formatColumns([['founder', 'validator', 'announce', 'profile'], ...rows]);
}

function formatFounders({ genesis, founders }: NewNetwork): string[] {
  const set = genesisValidators(genesis);
  const rows = [...founders].map(([name, hex]) => {
    const { address, stakedAmount, output } = genesis.validators.find((one) => toHex(one.address) === hex)!;
    const { commission } = genesis.profiles.find(({ validator }) => equalBytes(validator, address))!;
    const votes = percent(set.byAddress(hex)?.power ?? 0n, set.totalPower);
    return [name, formatTokens(stakedAmount), votes, formatCommission(commission), toHex(output)];
  });
  return formatColumns([['founder', 'stake', 'votes', 'commission', 'output address'], ...rows], [0, 4]);
}

function formatHolders(network: NewNetwork): string[] {
  const { genesis, balances } = network;
  const owned = new Map<string, bigint>();
  for (const name of network.founders.keys())
    owned.set(network.keys.get(name)!, balances.get(network.keys.get(name)!) ?? 0n);
  for (const { output, stakedAmount } of genesis.validators)
    owned.set(toHex(output), owned.get(toHex(output))! + stakedAmount);
  const others = [...balances]
    .filter(([address]) => !owned.has(address))
    .sort(([, a], [, b]) => Number(b > a) - Number(b < a));
  const rest = others.slice(LARGEST_SHOWN);
  const supply = supplyOf(network);
  const row = (holder: string, amount: bigint): string[] => [holder, formatTokens(amount), percent(amount, supply)];
  const pool = (address: Uint8Array): bigint => genesis.pools.find((one) => equalBytes(one.address, address))!.amount;
  const restName = `${rest.length.toLocaleString('en-US')} more account${rest.length === 1 ? '' : 's'}`;
  const rows = [
    ['holder', 'stake and balance', 'share'],
    ...[...owned, ...others.slice(0, LARGEST_SHOWN)].map(([address, amount]) => row(nameOf(network, address), amount)),
    ...(rest.length === 0
      ? []
      : [
          row(
            restName,
            rest.reduce((sum, [, amount]) => sum + amount, 0n),
          ),
        ]),
    row('the treasury', pool(POOL_DAO)),
    row('the supply', supply),
    row('of which staked', pool(POOL_VALIDATOR_STAKE)),
  ];
  return formatColumns(rows, [0]);
}

function describeAdmission({ genesis: { params }, founders }: NewNetwork): string {
  const { length } = splitAddresses(allowListInForce(params));
  if (length === 0)
    return `Anyone who stakes ${formatTokens(integerParam(params, 'validator_minimum_stake'))} can validate.`;
  return `Only the allow list can validate: the founders and ${length - founders.size} more.`;
}

function describeHalt(network: NewNetwork): string {
  const names = fewestToHalt(network);
  return `The chain halts while a third of the votes is offline. That takes ${names.length} of ${network.founders.size} founders, such as ${new Intl.ListFormat('en').format(names)}.`;
}

/** From a busy chain to an idle one. */
function formatBlocks({ genesis }: NewNetwork, blocks: bigint): string {
  const intervals = [genesis.blockInterval_ms, genesis.emptyBlockInterval_ms];
  return [...new Set(intervals.map((intervalMs) => formatPeriod(Number(blocks) * intervalMs)))].join(' to ');
}

function describeLeaving(network: NewNetwork): string[] {
  const period = (name: string): string => formatBlocks(network, integerParam(network.genesis.params, name));
  return [
    `Leaving takes a validator or a delegator ${period('validator_unstaking_blocks')}.`,
    `A delegator first waits for the end of the epoch, which lasts ${period('validator_epoch_blocks')}.`,
  ];
}

function describeSlashes(network: NewNetwork): string {
  const { params } = network.genesis;
  const missed = missedBlocksLimit(protocolVersion(params), integerParam(params, 'validator_maximum_missed_blocks'));
  const [downtime, doubleSign] = ['missed_blocks', 'double_sign'].map((name) => params.get(`${name}_burn_percentage`));
  return `Downtime of ${formatBlocks(network, missed)} costs ${downtime}% of a stake, and double-signing ${doubleSign}%.`;
}

/** Null if the address is no group. */
function describeGroup(network: NewNetwork, hex: string): string | null {
  const policy = network.genesis.groups.find(({ address }) => toHex(address) === hex)?.policy;
  if (policy === undefined) return null;
  const members = policy.members.map((member) => nameOf(network, toHex(member))).sort();
  return `any ${policy.threshold} of ${members.join(', ')}, with a delay of ${formatBlocks(network, policy.delayBlocks)}`;
}

function describeOutputGroups(network: NewNetwork): string[] {
  return [...network.founders.keys()].flatMap((name) => {
    const group = describeGroup(network, network.keys.get(name)!);
    return group === null ? [] : `The stake of ${name} belongs to ${group}.`;
  });
}

function describeOwners(network: NewNetwork): string[] {
  const { params } = network.genesis;
  const owner = params.get(ACL_OWNER)!;
  const exceptions = ownerParamsIn(params)
    .filter((name) => params.get(name) !== owner)
    .map((name) => `${name} is ${nameOf(network, params.get(name)!)}.`);
  if (owner === DEFAULT_OWNER)
    return ['Nobody governs: there can be no upgrade, no new owner, and no transfer from the treasury.', ...exceptions];
  return [`The network is governed by ${describeGroup(network, owner) ?? nameOf(network, owner)}.`, ...exceptions];
}

function describeReferenda(network: NewNetwork): string[] {
  const { params } = network.genesis;
  if (!isAnyOwnedByReferenda(params)) return [];
  const voting = formatBlocks(network, integerParam(params, 'referendum_blocks'));
  const delay = formatBlocks(network, integerParam(params, 'referendum_delay_blocks'));
  const deposit = formatTokens(integerParam(params, 'referendum_deposit'));
  return [`A referendum needs a deposit of ${deposit}. Voting takes ${voting}, followed by a delay of ${delay}.`];
}
