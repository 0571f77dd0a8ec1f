import { formatTokens } from '#api/text/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { genesisValidators } from '#chain/genesis/genesis.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { ENTRY_BYTES } from '#chain/state/state-size.ts';
import type { PlacedHazard } from '#cli/client/review/findings.ts';
import { isAnyOwnedByReferenda } from '#cli/client/takeover.ts';
import type { NewNetwork } from '#config/new-network.ts';
import { allowListRisk } from '../control.ts';
import { FEES_NEEDED } from '../custody.ts';
import type { NetworkFile } from '../network-file/read-network.ts';
import { nameOf } from '../summary.ts';
import { findWrittenHazards } from './addresses.ts';
import { feeRisk, findGenesisHazards } from './genesis-hazards.ts';
import { type Risk, toHazards } from './hazard.ts';

/** With fewer, some founder must have a third of the votes. */
export const FEWEST_FOR_A_SPARE = 4;

/** The hazards of a network file and the files that it names. @param ownAddresses of the user's keys, in hex */
export function findNetworkHazards(network: NetworkFile, ownAddresses: readonly string[]): PlacedHazard[] {
  const { genesis, balances, addresses } = network;
  return [
    ...findWrittenHazards(addresses, { genesis, ownAddresses }),
    ...findGenesisHazards(genesis, (address) => nameOf(network, address)),
    ...toHazards([
      ...outputRisks(network),
      ...powerRisks(network),
      allowListRisk(genesis),
      feeRisk(genesis, balances.values()),
      ...depositRisks(network),
      [
        balances.size * ENTRY_BYTES >= integerParam(genesis.params, 'max_state_bytes'),
        'state-full',
        'the accounts already fill max_state_bytes, so no account or stake can be added',
        'Raise it under params',
      ],
    ]),
  ];
}

function outputRisks(network: NewNetwork): Risk[] {
  const { validators } = network.genesis;
  const signers = new Set(validators.map(({ address }) => toHex(address)));
  const outputs = validators.map(({ output }) => toHex(output));
  const remedy = 'Make the entry again with another --output';
  return [...new Set(outputs)].flatMap((output): Risk[] => {
    const name = nameOf(network, output);
    const count = outputs.filter((one) => one === output).length;
    return [
      [
        signers.has(output),
        `signing-key-is-output:${output}`,
        `a signing key is the output address of ${name}, so the stake is lost or stolen with a file on the server`,
        remedy,
      ],
      [
        count > 1,
        `shared-output:${output}:${count}-stakes`,
        `${name} have one output address, whose key owns all their stakes`,
        remedy,
      ],
    ];
  });
}

export function foundersWithAThird({ genesis, founders }: NewNetwork): string[] {
  const set = genesisValidators(genesis);
  return [...founders]
    .filter(([, address]) => 3n * (set.byAddress(address)?.power ?? 0n) >= set.totalPower)
    .map(([name]) => name);
}

function powerRisks(network: NewNetwork): Risk[] {
  const { genesis, founders, keys, balances } = network;
  const strong = foundersWithAThird(network);
  const set = genesisValidators(genesis);
  const risks = strong.map((name): Risk => {
    const address = founders.get(name)!;
    const share = (100n * (set.byAddress(address)?.power ?? 0n)) / set.totalPower;
    return [
      founders.size >= FEWEST_FOR_A_SPARE,
      `founder-can-halt:${address}:${share}-percent`,
      `${name} has at least a third of the votes, so the chain halts whenever its node stops, and permanently if its key is lost`,
      'Even out the stakes',
    ];
  });
  if (genesis.voteWeight !== 'stake') return risks;
  const staked = genesis.validators.reduce((sum, { stakedAmount }) => sum + stakedAmount, 0n);
  const haveAThird = new Set(strong.map((name) => keys.get(name)));
  const large = [...balances].filter(([address, amount]) => 2n * amount >= staked && !haveAThird.has(address));
  return risks.concat(
    large.map(
      ([address, amount]): Risk => [
        true,
        `balance-can-halt:${address}:${(100n * amount) / (staked + amount)}-percent`,
        'the balance buys a third of the votes or more, which can halt the chain',
        'Stake more of the supply, or set vote_weight to validator',
        nameOf(network, address),
      ],
    ),
  );
}

/** The uPOKT with which one can submit a referendum. Null if referenda own nothing. */
export function referendumCost({ genesis: { params } }: NewNetwork): bigint | null {
  if (!isAnyOwnedByReferenda(params)) return null;
  return integerParam(params, 'referendum_deposit') + FEES_NEEDED * integerParam(params, 'message_referendum_fee');
}

function depositRisks(network: NewNetwork): Risk[] {
  const cost = referendumCost(network);
  if (cost === null) return [];
  return [
    [
      [...network.balances.values()].reduce((sum, amount) => sum + amount, 0n) < cost,
      'no-referendum-deposit',
      `all accounts together have less than ${formatTokens(cost)} for the deposit and the fees of a referendum, so nobody could govern`,
      'Raise fee_funds, or lower referendum_deposit under params',
    ],
  ];
}
