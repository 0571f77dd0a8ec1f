import { computed, signal } from '@preact/signals';
import { getParam } from '#api/routes/governance/governance.ts';
import { listVotingPowers } from '#api/routes/holders/explorer.ts';
import { hasGroupPrefix, readRecipient } from '#api/text/recipient.ts';
import { api } from './api.ts';
import { Query } from './query.ts';

/** "Group:Referendum" and "DAO" in ASCII. Importing them would add the chain's codecs to the page. */
export const REFERENDUM_ADDRESS = '47726f75703a5265666572656e64756d00000000';
const DAO_ADDRESS = '44414f'.padEnd(40, '0');

/** The validator set, by address. */
const validators = signal<ReadonlyMap<string, { name: string; voting_power: string }>>(new Map());
export const validatorCount = computed(() => validators.value.size);
const totalPower = computed(() =>
  [...validators.value.values()].reduce((sum, one) => sum + Number(one.voting_power), 0),
);
/** The staked validators outside the set, by address. */
const inactive = signal<ReadonlyMap<string, { name: string; status: string }>>(new Map());
const owner = signal('');

export const labelLoader = new Query(
  () => Promise.all([api.call(listVotingPowers), api.call(getParam, { param_name: 'acl_owner' })]),
  ({ value }) => {
    if (value === undefined) return;
    validators.value = new Map(value[0].validators.map((one) => [one.address, one]));
    inactive.value = new Map(value[0].inactive?.map((one) => [one.address, one]));
    owner.value = value[1].parameter_value;
  },
);

/** What the chain says that an address is. Unlike a name, a role cannot be chosen freely. */
export function rolesOf(address: string): string[] {
  return [
    address === owner.value && 'owner',
    address === DAO_ADDRESS && 'DAO treasury',
    hasGroupPrefix(address) && (address === REFERENDUM_ADDRESS ? 'referenda' : 'group'),
    (validators.value.has(address) || inactive.value.has(address)) && 'validator',
  ].filter((role) => role !== false);
}

export function nameOf(address: string): string {
  return (validators.value.get(address) ?? inactive.value.get(address))?.name ?? '';
}

/** Why a validator earns nothing, such as `paused`. Empty for any other address. */
export function statusOf(address: string): string {
  const status = inactive.value.get(address)?.status ?? '';
  return status === 'waiting' ? 'not in the set' : status;
}

/** A validator's share of the voting power. Null outside the validator set. */
export function powerShareOf(address: string): number | null {
  const validator = validators.value.get(address);
  return validator === undefined ? null : Number(validator.voting_power) / totalPower.value;
}

/** Whether to offer a transfer to a hex address. */
export function isPayee(address: string): boolean {
  return readRecipient(address, '').problem === null;
}
