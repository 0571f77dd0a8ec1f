import { MAX_TX_WINDOW_BLOCKS, offlineLifetime } from '#api/client/lifetime.ts';
import { formatTokens, setTokenName, tokenName, withTokenName } from '#api/text/amounts.ts';
import { VALIDATOR_ALLOW_LIST } from '#chain/consensus/voting-rules.ts';
import { ADDRESS_PREFIX, ADDRESS_PREFIX_FIX, DEFAULT_ADDRESS_PREFIX } from '#chain/encoding/address-text.ts';
import { MAX_AMOUNT } from '#chain/encoding/amounts.ts';
import { toHex } from '#chain/encoding/hex.ts';
import { TOKEN_NAME, TOKEN_NAME_FIX } from '#chain/encoding/token-name.ts';
import type { FullGenesis } from '#chain/genesis/genesis.ts';
import { genesisSchema } from '#chain/genesis/genesis-schema.ts';
import { parseGenesis } from '#chain/genesis/parse-genesis.ts';
import { findUngovernable } from '#chain/governance/param-checks.ts';
import { FEATURES, hasRule, LATEST_VERSION, RULES_SINCE } from '#chain/governance/versions.ts';
import { integerParam } from '#chain/state/param-value.ts';
import { POOL_DAO } from '#chain/state/pools.ts';
import { Warnings } from '#cli/terminal/warnings.ts';
import { networkParams } from '#config/network-params.ts';
import { type NewNetwork, supplyOf } from '#config/new-network.ts';
import { CodedError } from '#runtime/errors.ts';
import { ownerParams } from '../../init/network-params.ts';
import { governingKeys } from '../custody.ts';
import type { WrittenAddress } from '../review/addresses.ts';
import { readBalances } from './balances.ts';
import { Field, invalidValue } from './field.ts';
import { type Founder, readFounders } from './founders.ts';
import { type Context, readOwner, readParams } from './governance.ts';
import { oneOf, parseAmountWithUnit, parseTime } from './values.ts';

export const NETWORK_KEYS = [
  'chain_id',
  'genesis_time',
  'address_prefix',
  'token',
  'founders',
  'owner',
  'treasury',
  'fee_funds',
  'balances',
  'decimal_mark',
  'params',
  'features',
  'vote_weight',
  'leader_election',
  'block_interval_ms',
  'empty_block_interval_ms',
  'max_block_bytes',
  'tx_window_blocks',
  'protocol_version',
] as const;
type Fields = Record<(typeof NETWORK_KEYS)[number], Field>;

type Settings = ReturnType<typeof readSettings>;

export interface NetworkFile extends NewNetwork {
  /** About the way in which the files are written. */
  readonly warnings: readonly string[];
  /** Each address that the files give tokens or authority. */
  readonly addresses: readonly WrittenAddress[];
  /** The settings and parameters that the file sets. */
  readonly chosen: ReadonlySet<string>;
}

/**
 * Reads a network file and the files that it names, and adopts its token's name. It reads no clock and no key.
 * @throws NETWORK_FILE_INVALID
 */
export function readNetwork(file: string): NetworkFile {
  const warnings = new Warnings();
  const addresses: WrittenAddress[] = [];
  const root = Field.open(file, { warnings, addresses });
  const fields = root.record(NETWORK_KEYS);
  setTokenName(fields.token.readIfSet(parseTokenName));
  const prefix = fields.address_prefix.readIfSet(parsePrefix) ?? DEFAULT_ADDRESS_PREFIX;
  const settings = readSettings(fields);
  const decimalMark = fields.decimal_mark.readIfSet(oneOf('point', 'comma'));
  const notation = { prefix, decimalMark, blockIntervalMs: settings.block_interval_ms };
  const founders = readFounders(fields.founders, { ...notation, founders: [] });
  const context = { ...notation, founders };
  const genesis = validate(genesisEntries(fields, settings, founders, context), root, fields.params);
  const minimum = integerParam(genesis.params, 'validator_minimum_stake');
  const small = founders.find(({ stake }) => stake < minimum);
  if (small) throw small.stakeField.invalid(`expected at least validator_minimum_stake, ${formatTokens(minimum)}`);
  const keys = nameKeys(founders, genesis);
  const network = {
    genesis,
    keys,
    balances: withFeeFunds(readListed(fields, genesis, context, addresses), fields, new Set(keys.values()), context),
    founders: new Map(founders.map(({ label, address }) => [label, address])),
  };
  if (supplyOf(network) > MAX_AMOUNT) throw fields.balances.invalid(`the supply exceeds ${formatTokens(MAX_AMOUNT)}`);
  const chosen = new Set([...root.entries().keys(), ...fields.params.entries().keys()]);
  return { ...network, warnings: warnings.lines(), addresses, chosen };
}

function parsePrefix(text: string): string {
  if (ADDRESS_PREFIX.test(text.toLowerCase())) return text.toLowerCase();
  throw invalidValue(ADDRESS_PREFIX_FIX);
}

/** Founders have profiles, which earlier versions lack. */
function parseVersion(text: string): number {
  const version = Number(text);
  if (/^\d+$/.test(text) && hasRule(version, 'delegation') && version <= LATEST_VERSION) return version;
  throw invalidValue(`expected a version from ${RULES_SINCE.delegation} to ${LATEST_VERSION}`);
}

function parseTokenName(text: string): string {
  // Only ASCII is converted: the upper case of ß is SS.
  const name = text.replace(/[a-z]/g, (letter) => letter.toUpperCase());
  if (TOKEN_NAME.test(name)) return name;
  throw invalidValue(TOKEN_NAME_FIX);
}

/** The JSON of the genesis file, without accounts. */
function genesisEntries(fields: Fields, settings: Settings, founders: readonly Founder[], context: Context): object {
  const { block_interval_ms: blockIntervalMs, protocol_version: version } = settings;
  const owner = readOwner(fields.owner, context);
  const chosen = readParams(fields.params, context, owner);
  // Without a list, one vote per validator would let a few minimum stakes halt the chain.
  if (settings.vote_weight === 'validator' || VALIDATOR_ALLOW_LIST in chosen)
    chosen[VALIDATOR_ALLOW_LIST] = [...founders.map(({ address }) => address), chosen[VALIDATOR_ALLOW_LIST] ?? ''].join(
      ',',
    );
  const groups = new Map([owner, ...founders].flatMap((one) => one.groups).map((group) => [group.address, group]));
  return {
    ...settings,
    address_prefix: context.prefix,
    params: { ...ownerParams(owner.address), ...networkParams(version, { blockIntervalMs, chosen }) },
    token: tokenName(),
    groups: [...groups.keys()].sort().map((address) => groups.get(address)),
    pools: [
      {
        address: toHex(POOL_DAO),
        amount: String(fields.treasury.readIfSet((text) => parseAmountWithUnit(text, context)) ?? 0n),
      },
    ],
    validators: founders.toSorted((a, b) => (a.address < b.address ? -1 : 1)).map(validatorEntry),
  };
}

function readSettings(fields: Fields) {
  const whole = (
    key: 'block_interval_ms' | 'empty_block_interval_ms' | 'max_block_bytes' | 'tx_window_blocks',
  ): number => {
    const { data, error } = genesisSchema.shape[key].safeParse(fields[key].readIfSet(String));
    if (error) throw fields[key].invalid(error.issues[0]!.message);
    return data;
  };
  const [busyMs, idleMs] = [whole('block_interval_ms'), whole('empty_block_interval_ms')];
  const features = fields.features.items().map((item) => item.read(oneOf(...Object.keys(FEATURES))));
  const version = fields.protocol_version.readIfSet(parseVersion) ?? LATEST_VERSION;
  // The default leaves time to sign offline, however fast blocks are. Version 5 gives the file of release 0.8.0.
  const derivesWindow = !fields.tx_window_blocks.isSet && version > RULES_SINCE.delegation;
  return {
    protocol_version: version,
    chain_id: fields.chain_id.read(String),
    genesis_time: fields.genesis_time.read(parseTime),
    features: [...new Set(features)].sort(),
    vote_weight: fields.vote_weight.readIfSet(oneOf('stake', 'validator')) ?? 'stake',
    leader_election: fields.leader_election.readIfSet(oneOf('round_robin', 'sortition')),
    block_interval_ms: busyMs,
    empty_block_interval_ms: fields.empty_block_interval_ms.isSet ? idleMs : Math.max(busyMs, idleMs),
    max_block_bytes: whole('max_block_bytes'),
    tx_window_blocks: derivesWindow
      ? offlineLifetime({ blockIntervalMs: busyMs, txWindowBlocks: MAX_TX_WINDOW_BLOCKS })
      : whole('tx_window_blocks'),
  };
}

function validatorEntry({ address, publicKey, announce, stake, output, profile }: Founder): object {
  return { address, public_key: publicKey, service_url: announce, staked_amount: String(stake), output, profile };
}

/** Applies the checks of a node and of governance. An error points at the first key that it names and the file sets. */
function validate(entries: object, root: Field, params: Field): FullGenesis {
  try {
    const genesis = parseGenesis(JSON.stringify(entries));
    const [problem] = findUngovernable(genesis.params);
    if (problem) throw invalidValue(problem.fix);
    return genesis;
  } catch (error) {
    if (!(error instanceof CodedError)) throw error;
    const words = error.message.split(/\W+/);
    const [field] = [params.entries(), root.entries()].flatMap((set) => words.flatMap((word) => set.get(word) ?? []));
    throw (field ?? root).invalid(withTokenName(error.message.replace(/^genesis: /, '')));
  }
}

function nameKeys(founders: readonly Founder[], genesis: FullGenesis): Map<string, string> {
  const outputs = founders.map(({ label, output }): [string, string] => [label, output]);
  const others = [...governingKeys(genesis)].filter(([, address]) =>
    founders.every(({ output }) => output !== address),
  );
  return new Map([...outputs, ...others]);
}

function readListed(
  fields: Fields,
  genesis: FullGenesis,
  { founders, decimalMark }: Context,
  addresses: WrittenAddress[],
): Map<string, bigint> {
  if (!fields.balances.isSet) return new Map();
  const names = { get: (name: string) => founders.find(({ label }) => label === name.toLowerCase())?.output };
  const context = { prefix: genesis.addressPrefix, decimalMark, names, addresses };
  return readBalances(fields.balances.readPath(), context);
}

function withFeeFunds(
  balances: Map<string, bigint>,
  fields: Fields,
  feePayers: ReadonlySet<string>,
  context: Context,
): Map<string, bigint> {
  const feeFunds = fields.fee_funds.readIfSet((text) => parseAmountWithUnit(text, context)) ?? 0n;
  if (feeFunds > 0n) for (const address of feePayers) balances.set(address, (balances.get(address) ?? 0n) + feeFunds);
  if (balances.size === 0)
    throw fields.fee_funds.invalid(
      withTokenName('no account has tokens, so nobody could ever pay a fee. Set an amount such as 2000pokt'),
    );
  return balances;
}
