import { formatTokens } from '#api/text/amounts.ts';
import { min } from '#chain/encoding/bigint.ts';
import { toHex } from '#chain/encoding/hex.ts';
import type { Genesis } from '#chain/genesis/genesis.ts';
import { serviceHost } from '#chain/transactions/service-url.ts';
import { slashWarning } from '#cli/client/slash-warning.ts';
import { quoted } from '#cli/terminal/columns.ts';
import type { NewNetwork } from '#config/new-network.ts';
import { mayBePublicHost } from '#runtime/formats/ip-address.ts';
import { isLocalAddress, tcpMultiaddr } from '../../init/peers.ts';
import { feeWarnings } from '../custody.ts';
import type { NetworkFile } from '../network-file/read-network.ts';
import { nameOf } from '../summary.ts';
import { FEWEST_FOR_A_SPARE, foundersWithAThird, referendumCost } from './network-hazards.ts';
import { paramWarnings } from './params.ts';
import { settingWarnings } from './setting-warnings.ts';

/** What founders should know of their network file, but is no hazard: it cannot be avoided, or can be put right later. */
export function networkWarnings(network: NetworkFile, nowMs: number): string[] {
  const { genesis, balances, founders } = network;
  const fees = feeWarnings(
    genesis,
    balances,
    (address) => nameOf(network, address),
    'Set fee_funds in the network file',
  );
  const smallestStake = genesis.validators.map(({ stakedAmount }) => stakedAmount).reduce((a, b) => min(a, b));
  const sharedName = findRepeated(genesis.profiles.map(({ name }) => name));
  const others = [
    ...(founders.size < FEWEST_FOR_A_SPARE ? foundersWithAThird(network) : []).map(
      (name) => `${name} has at least a third of the votes, so the chain halts whenever its node stops.`,
    ),
    genesis.genesisTime_ms > nowMs &&
      `genesis_time is in the future. Nodes that start earlier wait, and make no block before ${new Date(Number(genesis.genesisTime_ms)).toISOString()}.`,
    sharedName && `several founders have the name ${quoted(sharedName)}.`,
    depositWarning(network),
    endpointWarning(genesis),
    ...settingWarnings(network),
  ].flatMap((text) => (text ? `warning: ${text}` : []));
  return [
    ...network.warnings,
    ...fees,
    ...others,
    ...paramWarnings(genesis),
    slashWarning(smallestStake, genesis.params) ?? [],
  ].flat();
}

function depositWarning(network: NewNetwork): string | null {
  const cost = referendumCost(network);
  const { genesis, balances } = network;
  if (cost === null || genesis.validators.some(({ output }) => (balances.get(toHex(output)) ?? 0n) >= cost))
    return null;
  return `no founder has ${formatTokens(cost)} for the deposit and the fees of a referendum. Raise fee_funds, or lower referendum_deposit under params.`;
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
