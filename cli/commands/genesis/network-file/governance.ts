import { parseParam } from '../../../../actors/pocket/api/text/params.ts';
import { VALIDATOR_ALLOW_LIST } from '../../../../actors/pocket/chain/consensus/voting-rules.ts';
import { fromHex, toHex } from '../../../../actors/pocket/chain/encoding/hex.ts';
import { PARAM_SPECS } from '../../../../actors/pocket/chain/governance/parameters.ts';
import { findPolicyProblem } from '../../../../actors/pocket/chain/state/groups/group.ts';
import { isOwnerParam, paramSince } from '../../../../actors/pocket/chain/state/params.ts';
import { REFERENDUM_ADDRESS } from '../../../../actors/pocket/chain/state/referenda/referendum.ts';
import { wholeNumber } from '../../../terminal/numbers.ts';
import { type GenesisOwner, groupOwner } from '../owner.ts';
import { type Field, invalidValue } from './field.ts';
import type { Founder } from './founders.ts';
import { parseAmountWithUnit, parseKeyAddress, parsePeriod } from './values.ts';

/** The keys `owner` and `params` of a network file. */

const DEFAULT_DELAY = '1 day';
const DEFAULT_VOTING_PERIOD = '7 days';

/** What their values refer to. */
interface Context {
  readonly prefix: string;
  readonly blockIntervalMs: number;
  readonly founders: readonly Founder[];
}

/** @throws NETWORK_FILE_INVALID */
export function readOwner(field: Field, context: Context): GenesisOwner {
  if (!field.isSet) throw field.invalid('say who governs: a group, a founder, an address, "referendum" or "nobody"');
  if (field.isText) {
    const address = field.read((text) => (text.toLowerCase() === 'nobody' ? undefined : parseAuthority(text, context)));
    return { address, groups: [] };
  }
  const { members, threshold, delay, voting_period } = field.record(['members', 'threshold', 'delay', 'voting_period']);
  const addresses = members.items().map((item) => item.read((text) => parseAccount(text, context)));
  if (addresses.length === 0) throw members.invalid('expected a list of founders or addresses');
  if (new Set(addresses).size < addresses.length) throw members.invalid('two members have the same address');
  const period = (text: string): bigint => parsePeriod(text, context.blockIntervalMs);
  const policy = {
    members: addresses.sort().map(fromHex),
    threshold: threshold.read(wholeNumber(1, addresses.length)),
    delayBlocks: delay.readIfSet(period) ?? period(DEFAULT_DELAY),
    votingBlocks: voting_period.readIfSet(period) ?? period(DEFAULT_VOTING_PERIOD),
  };
  const problem = findPolicyProblem(policy);
  if (problem !== null) throw field.invalid(problem);
  return groupOwner(policy);
}

/** The chosen parameters, as the genesis file stores them. @throws NETWORK_FILE_INVALID */
export function readParams(field: Field, context: Context, owner: GenesisOwner): Record<string, string> {
  const parseAddress = (text: string): string =>
    (text.toLowerCase() === 'owner' ? owner.address : undefined) ?? parseAuthority(text, context);
  const readValue = (name: string, value: Field): string => {
    if (paramSince(name) === undefined) throw value.invalid('unknown parameter. See docs/reference/parameters.md');
    if (name === 'acl_owner' || name === 'vote_weight')
      throw value.invalid(`set ${name.replace('acl_', '')} outside params instead`);
    if (isOwnerParam(name)) return value.read(parseAddress);
    if (PARAM_SPECS.get(name)!.type.kind !== 'addresses') return value.read((text) => parseValue(name, text, context));
    if (value.items().length === 0) throw value.invalid('the list is empty. Name its members, or remove the key');
    const parse =
      name === VALIDATOR_ALLOW_LIST ? (text: string) => parseAccount(text, context, 'address') : parseAddress;
    return value
      .items()
      .map((item) => item.read(parse))
      .join(',');
  };
  return Object.fromEntries([...field.entries()].map(([name, value]) => [name, readValue(name, value)]));
}

function parseValue(name: string, text: string, { blockIntervalMs }: Context): string {
  const { unit } = PARAM_SPECS.get(name)!;
  if (unit === 'upokt') return String(parseAmountWithUnit(text));
  return unit === 'blocks' ? String(parsePeriod(text, blockIntervalMs)) : parseParam(name, text, blockIntervalMs);
}

function parseAuthority(text: string, context: Context): string {
  return text.toLowerCase() === 'referendum' ? toHex(REFERENDUM_ADDRESS) : parseAccount(text, context);
}

/** An address, or the name of a founder. @param role which of the founder's two addresses the name means */
function parseAccount(text: string, { founders, prefix }: Context, role: 'output' | 'address' = 'output'): string {
  const founder = founders.find(({ label }) => label === text.toLowerCase());
  if (founder) return founder[role];
  if (/^\w{32,}$/.test(text)) return parseKeyAddress(text, prefix);
  throw invalidValue(`"${text.slice(0, 80)}" is neither a name under founders nor an address`);
}
