import { createPublicKey, verify } from 'node:crypto';
import { REFERENDUM_OWNER } from '#actors/pocket/utility/testing/model/holders/book.ts';
import type { MessageStake } from '#chain/transactions/messages.ts';
import { addressOfKey, awaitsUpgrade, hex, stepsOf, VALIDATOR_TYPE } from './facts.ts';
import type { Observation, Truth } from './observation.ts';
import { expect } from './violation.ts';

const GROUP_PREFIX = hex(Buffer.from('Group:'));
const GOVERNANCE = /^utility\.Message(ChangeParameter|Upgrade|Feature|DaoTreasury|RateLimit|Owners)$/;

export function checkConsent(block: Observation, truth: Truth): void {
  const { params } = block.before;
  if (awaitsUpgrade(block, truth)) return;
  const list = params.get('in_force.validator_allow_list')!;
  let listOwner = params.get('validator_allow_list_owner');
  for (const { message, signer, error } of stepsOf(block)) {
    if (message.type === 'utility.MessageOwners' && error === null) listOwner = hex(message.owner);
    if (message.type !== 'utility.MessageStake' || message.actorType !== VALIDATOR_TYPE) continue;
    const address = addressOfKey(message.publicKey);
    const isListed = list === '' || list.split(',').includes(address);
    expect(isListed || error !== null, 'consent', () => `${address} was staked, and is not on the list`);
    const isEntitled = list === '' || signer === address || signer === listOwner;
    const hasConsent = isEntitled || hasKeyProof(message, truth.networkId, block.height);
    if (hasConsent) expect(error !== 'KEY_PROOF_INVALID', 'consent', () => `the stake of ${address} was refused`);
    else expect(error !== null, 'consent', () => `${signer} staked the listed key ${address} without its consent`);
  }
}

function hasKeyProof({ keyProof, publicKey, output }: MessageStake, networkId: string, height: bigint): boolean {
  if (keyProof === undefined || keyProof.height < height) return false;
  // Protobuf: three short fields with a length, and a varint.
  const fields = [Buffer.from('potoroo/stake/1'), Buffer.from(networkId), output];
  const signed = [...fields.flatMap((field, at) => [8 * (at + 1) + 2, field.length, ...field]), 8 * 4];
  for (let rest = keyProof.height; rest > 0n; rest /= 128n) signed.push(Number(rest % 128n) + (rest < 128n ? 0 : 128));
  const key = { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(publicKey).toString('base64url') };
  return verify(null, Uint8Array.from(signed), createPublicKey({ key, format: 'jwk' }), keyProof.signature);
}

/** The adversary is never an owner, so none of its governance messages may succeed. */
export function checkOwners(block: Observation, truth: Truth): void {
  const { before, after, transactions } = block;
  const changed = new Map<string, string>();
  for (const { message, signer, error } of stepsOf(block)) {
    if (error !== null || !GOVERNANCE.test(message.type)) continue;
    expect(!truth.hostile.has(signer!), 'owners', () => `the adversary's ${message.type} succeeded`);
    if (message.type === 'utility.MessageChangeParameter') changed.set(message.name, message.value);
    if (message.type !== 'utility.MessageOwners') continue;
    for (const name of ownersIn(after.params)) changed.set(name, hex(message.owner));
  }
  if (changed.size === 0 && before.params === after.params) return;
  // A referendum that fails must leave its parameters as they are.
  const voted = transactions
    .flatMap(({ message }) => (message.type === 'utility.MessageReferendumExecute' ? message.messages : []))
    .flatMap((one) => (one.type === 'utility.MessageChangeParameter' && before.params.has(one.name) ? one.name : []));
  for (const name of [...ownersIn(before.params), ...voted]) {
    const [was, now] = [before.params.get(name)!, after.params.get(name)!];
    const expected = changed.get(name) ?? was;
    expect(now === expected, 'owners', () => `${name} is ${now}, not ${expected}`);
    if (now === was || awaitsUpgrade(block, truth)) continue;
    const exists = !now.startsWith(GROUP_PREFIX) || now === REFERENDUM_OWNER || after.groups.has(now);
    expect(exists, 'owners', () => `${name} is the group ${now}, which does not exist`);
  }
}

function ownersIn(params: ReadonlyMap<string, string>): string[] {
  return [...params.keys()].filter((name) => name.endsWith('_owner'));
}
