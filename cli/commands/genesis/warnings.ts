import { formatTokens } from '../../../actors/pocket/api/text/amounts.ts';
import { shortEpochWarning } from '../../../actors/pocket/chain/consensus/voting-rules.ts';
import { min } from '../../../actors/pocket/chain/encoding/bigint.ts';
import { toHex } from '../../../actors/pocket/chain/encoding/hex.ts';
import { type Genesis, genesisValidators } from '../../../actors/pocket/chain/genesis/genesis.ts';
import { integerParam } from '../../../actors/pocket/chain/state/param-value.ts';
import { ENTRY_BYTES } from '../../../actors/pocket/chain/state/state-size.ts';
import { serviceHost } from '../../../actors/pocket/chain/transactions/service-url.ts';
import type { NewNetwork } from '../../../config/new-network.ts';
import { mayBePublicHost } from '../../../runtime/formats/ip-address.ts';
import { slashWarning } from '../../client/slash-warning.ts';
import { isAnyOwnedByReferenda } from '../../client/takeover.ts';
import { quoted } from '../../terminal/columns.ts';
import { isLocalAddress, tcpMultiaddr } from '../init/peers.ts';
import { custodyWarnings, FEES_NEEDED } from './custody.ts';
import type { NetworkFile } from './network-file/read-network.ts';
import { paramWarnings } from './risks/params.ts';
import { findSettingRisks } from './risks/settings.ts';
import { nameOf } from './summary.ts';

/** What is valid in a network file, but probably not meant. */
export function networkWarnings(network: NetworkFile, nowMs: number): string[] {
  const { genesis, balances } = network;
  const custody = custodyWarnings(genesis, balances, {
    nameOf: (address) => nameOf(network, address),
    outputFix: 'Make the entry again with another --output',
    fundsFix: 'Set fee_funds in the network file',
  });
  const smallestStake = genesis.validators.map(({ stakedAmount }) => stakedAmount).reduce((a, b) => min(a, b));
  const sharedOutput = findRepeated(genesis.validators.map(({ output }) => toHex(output)));
  const sharedName = findRepeated(genesis.profiles.map(({ name }) => name));
  const others = [
    ...foundersWithAThird(network).map(
      (name) => `${name} has at least a third of the votes, so the chain halts whenever its node stops.`,
    ),
    genesis.genesisTime_ms > nowMs &&
      `genesis_time is in the future. Nodes that start earlier wait, and make no block before ${new Date(Number(genesis.genesisTime_ms)).toISOString()}.`,
    balances.size * ENTRY_BYTES >= integerParam(genesis.params, 'max_state_bytes') &&
      'the accounts already fill max_state_bytes. Raise it under params.',
    sharedOutput &&
      `several founders have one output address, whose key owns all their stakes: ${nameOf(network, sharedOutput)}.`,
    sharedName && `several founders have the name ${quoted(sharedName)}.`,
    depositWarning(network),
    endpointWarning(genesis),
    shortEpochWarning(genesis.params),
    ...findSettingRisks(network),
  ].flatMap((text) => (text ? `warning: ${text}` : []));
  return [
    ...network.warnings,
    ...custody,
    ...others,
    ...paramWarnings(genesis),
    slashWarning(smallestStake, genesis.params) ?? [],
  ].flat();
}

function foundersWithAThird({ genesis, founders }: NewNetwork): string[] {
  const set = genesisValidators(genesis);
  return [...founders]
    .filter(([, address]) => 3n * (set.byAddress(address)?.power ?? 0n) >= set.totalPower)
    .map(([name]) => name);
}

function depositWarning({ genesis: { params, validators }, balances }: NewNetwork): string | null {
  if (!isAnyOwnedByReferenda(params)) return null;
  const needed =
    integerParam(params, 'referendum_deposit') + FEES_NEEDED * integerParam(params, 'message_referendum_fee');
  if (validators.some(({ output }) => (balances.get(toHex(output)) ?? 0n) >= needed)) return null;
  return `no founder has ${formatTokens(needed)} for the deposit and the fees of a referendum. Raise fee_funds, or lower referendum_deposit under params.`;
}

function findRepeated(texts: readonly string[]): string | undefined {
  return texts.find((text, index) => texts.indexOf(text) !== index);
}

function endpointWarning({ validators }: Genesis): string | null {
  const urls = validators.map(({ serviceUrl }) => serviceUrl);
  const repeated = findRepeated(urls);
  if (repeated !== undefined) return `several founders announce ${repeated}, which suits only a shared sentry.`;
  const local = urls.filter((url) => isLocalAddress(tcpMultiaddr(serviceHost(url), 0)));
  const hidden = urls.filter((url) => !mayBePublicHost(serviceHost(url)));
  const unreachable = [hidden, local].find(({ length }) => length > 0 && length < urls.length);
  return unreachable ? `machines outside its own network cannot reach the founder at ${unreachable.join(', ')}.` : null;
}
