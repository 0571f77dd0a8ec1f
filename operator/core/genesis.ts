import { genesisJson } from '../../chain/genesis/genesis.ts';
import { parseGenesis } from '../../chain/genesis/parse-genesis.ts';
import { LATEST_VERSION } from '../../chain/governance/versions.ts';
import { genesisActor } from '../../config/devnet.ts';
import { networkParams } from '../../config/network-params.ts';
import { CodedError, toErrorRecord } from '../../runtime/errors.ts';
import { PORTS, validatorHost } from './names.ts';
import type { Network } from './resource.ts';

export function chainIdOf({ metadata, spec }: Network): string {
  return spec.genesis.chainId ?? metadata.name;
}

/** The `host:port` that a validator is staked with. */
export function serviceUrlOf({ metadata }: Network, id: number): string {
  return `${validatorHost(metadata, id)}:${PORTS.p2p}`;
}

/**
 * The text of the genesis file. The treasury is the output address of every validator, so it can sign their staking
 * transactions and gets their stakes back.
 * @param publicKeys by validator ID
 * @throws OPERATOR_SPEC_INVALID
 */
export function renderGenesis(network: Network, treasury: string, publicKeys: ReadonlyMap<number, string>): string {
  const { genesis: settings, stake } = network.spec;
  const genesis = parseSettings({
    genesis_time: network.metadata.creationTimestamp,
    chain_id: chainIdOf(network),
    protocol_version: LATEST_VERSION,
    relays_from_height: 0,
    vote_weight: settings.params?.vote_weight ?? 'stake',
    block_interval_ms: settings.blockIntervalMs,
    empty_block_interval_ms: settings.emptyBlockIntervalMs,
    params: { ...networkParams(LATEST_VERSION), acl_owner: settings.owner ?? treasury, ...settings.params },
    accounts: [...(settings.accounts ?? []), { address: treasury, amount: settings.treasuryBalance }],
    validators: [...publicKeys].map(([id, publicKey]) => ({
      ...genesisActor(publicKey, serviceUrlOf(network, id), stake),
      output: treasury,
    })),
  });
  const minimum = BigInt(genesis.params.get('validator_minimum_stake')!);
  if (BigInt(stake) >= minimum) return genesisJson(genesis);
  throw new CodedError('OPERATOR_SPEC_INVALID', `spec.stake is "${stake}": set it to at least "${minimum}"`);
}

function parseSettings(file: object): ReturnType<typeof parseGenesis> {
  try {
    return parseGenesis(JSON.stringify(file));
  } catch (error) {
    // `params` and `accounts` have the same paths in the spec as in the file.
    const problem = toErrorRecord(error).message.replace(/^genesis: /, '');
    const field = /^(params|accounts)\b/.test(problem) ? 'spec.genesis.' : 'spec.genesis: ';
    throw new CodedError('OPERATOR_SPEC_INVALID', field + problem, {}, { cause: error });
  }
}
