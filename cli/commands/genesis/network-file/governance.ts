import { formatPeriod, formatRange, parseParam } from '#api/text/params.ts';
import { hasGroupPrefix } from '#api/text/recipient.ts';
import { VALIDATOR_ALLOW_LIST } from '#chain/consensus/voting-rules.ts';
import { min } from '#chain/encoding/bigint.ts';
import { fromHex, toHex } from '#chain/encoding/hex.ts';
import { findTypeFix } from '#chain/governance/param-spec.ts';
import { PARAM_SPECS } from '#chain/governance/parameters.ts';
import { findPolicyProblem, MAX_POLICY_BLOCKS } from '#chain/state/groups/group.ts';
import { isOwnerParam, paramSince } from '#chain/state/params.ts';
import { REFERENDUM_ADDRESS } from '#chain/state/referenda/referendum.ts';
import { hintAtParam } from '#cli/client/params/cosmos-names.ts';
import type { Notation } from '#cli/lists/payments.ts';
import { wholeNumber } from '#cli/terminal/numbers.ts';
import { type GenesisOwner, groupOwner } from '../owner.ts';
import { type Field, invalidValue } from './field.ts';
import { parseAmountWithUnit, parseKeyAddress, parsePeriod } from './values.ts';

/** The keys `owner` and `params` of a network file. */

const DEFAULT_DELAY = '1 day';
const DEFAULT_VOTING_PERIOD = '7 days';

/** What their values refer to. */
export interface Context extends Pick<Notation, 'decimalMark'> {
  readonly prefix: string;
  readonly blockIntervalMs: number;
  readonly founders: readonly { readonly label: string; readonly address: string; readonly output: string }[];
}

/** @throws NETWORK_FILE_INVALID */
export function readOwner(field: Field, context: Context): GenesisOwner {
  if (!field.isSet) throw field.invalid('say who governs: a group, a founder, an address, "referendum" or "nobody"');
  if (field.isText) {
    const address = field.read((text) =>
      text.toLowerCase() === 'nobody' ? undefined : parseAuthority(text, field, context),
    );
    return { address, groups: [] };
  }
  return readGroup(field, context);
}

/** A group that the genesis file creates. @throws NETWORK_FILE_INVALID */
export function readGroup(field: Field, context: Context): GenesisOwner {
  const { members, threshold, delay, voting_period } = field.record(['members', 'threshold', 'delay', 'voting_period']);
  const addresses = members.items().map((item) => item.read((text) => parseAccount(text, item, context)));
  if (addresses.some(hasGroupPrefix))
    throw members.invalid("a founder whose output is a group cannot be a member. Name a key's address");
  if (addresses.length === 0) throw members.invalid('expected a list of founders or addresses');
  if (new Set(addresses).size < addresses.length) throw members.invalid('two members have the same address');
  const period = (text: string): bigint => {
    const blocks = parsePeriod(text, context.blockIntervalMs);
    if (blocks <= MAX_POLICY_BLOCKS) return blocks;
    throw invalidValue(`expected at most ${formatPeriod(Number(MAX_POLICY_BLOCKS) * context.blockIntervalMs)}`);
  };
  const byDefault = (text: string): bigint => min(parsePeriod(text, context.blockIntervalMs), MAX_POLICY_BLOCKS);
  const policy = {
    members: addresses.sort().map(fromHex),
    threshold: threshold.read(wholeNumber(1, addresses.length)),
    delayBlocks: delay.readIfSet(period) ?? byDefault(DEFAULT_DELAY),
    votingBlocks: voting_period.readIfSet(period) ?? byDefault(DEFAULT_VOTING_PERIOD),
  };
  const problem = findPolicyProblem(policy);
  if (problem !== null) throw field.invalid(problem);
  return groupOwner(policy);
}

/** The chosen parameters, as the genesis file stores them. @throws NETWORK_FILE_INVALID */
export function readParams(field: Field, context: Context, owner: GenesisOwner): Record<string, string> {
  const parseAddress = (text: string, place: Field): string =>
    (text.toLowerCase() === 'owner' ? owner.address : undefined) ?? parseAuthority(text, place, context);
  const readValue = (name: string, value: Field): string => {
    if (paramSince(name) === undefined)
      throw value.invalid(`unknown parameter${hintAtParam(name)}. See docs/reference/parameters.md`);
    if (name === 'acl_owner' || name === 'vote_weight')
      throw value.invalid(`set ${name.replace('acl_', '')} outside params instead`);
    if (isOwnerParam(name)) return value.read(parseAddress);
    if (PARAM_SPECS.get(name)!.type.kind !== 'addresses') return value.read((text) => parseValue(name, text, context));
    if (value.items().length === 0) throw value.invalid('the list is empty. Name its members, or remove the key');
    const parse =
      name === VALIDATOR_ALLOW_LIST
        ? (text: string, place: Field) => parseAccount(text, place, context, 'address')
        : parseAddress;
    return value
      .items()
      .map((item) => item.read(parse))
      .join(',');
  };
  return Object.fromEntries([...field.entries()].map(([name, value]) => [name, readValue(name, value)]));
}

function parseValue(name: string, text: string, context: Context): string {
  const { blockIntervalMs } = context;
  const { unit, type } = PARAM_SPECS.get(name)!;
  if (unit !== 'upokt' && unit !== 'blocks') return parseParam(name, text, blockIntervalMs);
  const value = String(unit === 'upokt' ? parseAmountWithUnit(text, context) : parsePeriod(text, blockIntervalMs));
  if (findTypeFix(type, unit, value) === null) return value;
  throw invalidValue(`expected ${formatRange(name, type, blockIntervalMs)}`);
}

function parseAuthority(text: string, place: Field, context: Context): string {
  return text.toLowerCase() === 'referendum' ? toHex(REFERENDUM_ADDRESS) : parseAccount(text, place, context);
}

/** An address, or the name of a founder. @param role which of the founder's two addresses the name means */
function parseAccount(
  text: string,
  place: Field,
  { founders, prefix }: Context,
  role: 'output' | 'address' = 'output',
): string {
  const founder = founders.find(({ label }) => label === text.toLowerCase());
  if (founder) return founder[role];
  if (/^\w{32,}$/.test(text)) return place.recordAddress(text, parseKeyAddress(text, prefix));
  throw invalidValue(`"${text.slice(0, 80)}" is neither a name under founders nor an address`);
}
