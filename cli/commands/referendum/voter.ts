import { toHex } from '#chain/encoding/hex.ts';
import { CodedError, unlessUnavailable } from '#runtime/errors.ts';
import type { NodeClient } from '#sdk/node/node-client.ts';
import type { Sender } from '../../client/sender.ts';
import { runsAtOnce, type SubmitFlags } from '../../client/submit.ts';
import { readAddressFormat } from '../../client/text/display.ts';
import { note } from '../../terminal/terminal.ts';
import { VALIDATOR } from '../staking/actor-types.ts';
import { validatorsOwnedBy } from '../staking/owned-validators.ts';
import { defaultActor } from '../staking/select-actor.ts';

const MAX_SUGGESTIONS = 5;

interface Ballot {
  readonly client: NodeClient;
  readonly key: Sender;
  readonly flags: SubmitFlags;
  /** The command line without its options. */
  readonly command: string;
}

/**
 * The validator that a vote is for, or undefined for the key's delegations. An output address stands for its validator.
 * @param named the value of --validator
 * @throws DELEGATION_UNKNOWN, ACTOR_UNKNOWN
 */
export async function resolveVoter(ballot: Ballot, named: string | true | undefined): Promise<string | undefined> {
  if (named === undefined) return impliedValidator(ballot);
  const { client, key, flags } = ballot;
  const owned = await validatorsOf(client, named === true ? key.address : named);
  if (named !== true)
    return owned.length === 0 || (await client.actor('validator', named)) ? named : onlyOne(ballot, owned);
  const standard = defaultActor(VALIDATOR, flags, key, client).then(toHex);
  if (owned.length === 0) return standard;
  const address = await unlessUnavailable(standard);
  return address !== null && owned.includes(address) ? address : onlyOne(ballot, owned);
}

/** A transaction that runs later may have a delegation by then. A validator's own key always needs the option. */
async function impliedValidator(ballot: Ballot): Promise<string | undefined> {
  const { client, key, flags } = ballot;
  if (!runsAtOnce(flags) || !(await client.delegations({ delegator: key.address }).next()).done) return undefined;
  const owned = await validatorsOf(client, key.address);
  if (owned.length === 1 && owned[0] !== key.address) return onlyOne(ballot, owned);
  const fix =
    owned.length === 0
      ? 'Delegate first: only staked tokens vote. A validator votes with its output key and --validator'
      : await suggest(ballot, owned);
  throw new CodedError('DELEGATION_UNKNOWN', `${key.address} has no delegation. ${fix}`);
}

async function validatorsOf(client: NodeClient, output: string): Promise<string[]> {
  return (await validatorsOwnedBy(client, output)).map(({ address }) => address);
}

async function onlyOne(ballot: Ballot, validators: readonly string[]): Promise<string> {
  if (validators.length > 1) {
    const problem = `this is the output address of ${validators.length} validators`;
    throw new CodedError('ACTOR_UNKNOWN', `${problem}. ${await suggest(ballot, validators)}`);
  }
  note(
    `voting for validator ${(await readAddressFormat(ballot.client))(validators[0]!)} and its delegators who do not vote`,
  );
  return validators[0]!;
}

async function suggest({ client, command }: Ballot, validators: readonly string[]): Promise<string> {
  const format = await readAddressFormat(client);
  const lines = validators.slice(0, MAX_SUGGESTIONS).map((one) => `\`${command} --validator ${format(one)}\``);
  return `To vote for a validator, run ${lines.join(' or ')}, with your other options`;
}
