/** The hazards of addresses that get tokens or authority. */

import { bech32, bech32m } from '@scure/base';
import { isEthereumForm, readRecipient, UNCHECKED_HEX, withNetworkProblem } from '#api/text/recipient.ts';
import { fromBech32, HEX_ADDRESS, looksLikeBech32 } from '#chain/encoding/address-text.ts';
import { normalizeHex, toHex } from '#chain/encoding/hex.ts';
import { isOwnerParam } from '#chain/state/params.ts';
import { paidRecipientOf, payeesOf, signerOf } from '#chain/transactions/message-codecs.ts';
import type { Message } from '#chain/transactions/messages.ts';
import type { Hazard, ReviewedChain, ReviewState, SignerKnowledge } from './types.ts';

/** An address in hex, and what it gets. */
export interface AddressUse {
  readonly address: string;
  /** `payment`: tokens now. `abroad`: tokens on another chain. `owner`: a role that referenda can have too. */
  readonly role: 'payment' | 'abroad' | 'owner' | 'other';
  /** Who gives it, in hex. Absent in a genesis file. */
  readonly signer?: string;
}

type AddressState = SignerKnowledge & {
  readonly chain?: Pick<ReviewedChain, 'usedAddresses' | 'groups'> & {
    readonly actors: readonly { actorType: string; address: string; outputAddr: string }[];
  };
};

export const ASK_AGAIN = "Ask for the account's Bech32 address";
/** Any other unspendable address is so in every spelling. */
const REMEDIES: Readonly<Record<string, string>> = {
  ethereum: ASK_AGAIN,
  missingGroup: 'Check the address, or create the group first',
};

export function findRecipientHazards(messages: readonly Message[], state: ReviewState): Hazard[] {
  return [...findAddressHazards(messages.flatMap(addressUsesOf), state), ...messages.flatMap(findMistypedReceiver)];
}

/** A signer's own address is left out, because the signature shows that it has a key. */
export function addressUsesOf(message: Message): AddressUse[] {
  const signer = toHex(signerOf(message) ?? new Uint8Array());
  const { role, addresses } = namedBy(message);
  return addresses
    .filter((one) => HEX_ADDRESS.test(one) && one !== signer)
    .map((address) => ({ address, role, signer }));
}

function namedBy(message: Message): { role: AddressUse['role']; addresses: string[] } {
  switch (message.type) {
    case 'utility.MessageOwners':
      return { role: 'owner', addresses: [toHex(message.owner)] };
    case 'utility.MessageChangeParameter':
      if (isOwnerParam(message.name)) return { role: 'owner', addresses: [message.value] };
      return { role: 'other', addresses: message.name === 'ibc_recovery_address' ? [message.value] : [] };
    case 'utility.MessageGroupCreate':
    case 'utility.MessageGroupUpdate':
      return { role: 'other', addresses: message.policy.members.map((member) => toHex(member)) };
    case 'utility.MessageTransfer':
      return { role: 'abroad', addresses: [fromBech32(message.receiver) ?? normalizeHex(message.receiver)] };
    case 'utility.MessageStakeWithdraw':
      // The tokens are already the delegator's.
      return { role: 'other', addresses: [] };
    default: {
      const addresses = payeesOf(message).map((payee) => toHex(payee));
      return { role: paidRecipientOf(message) === null ? 'other' : 'payment', addresses };
    }
  }
}

/** Those of the typed addresses that have no checksum, by their hex form. */
export function typedInHex({ typedAddresses = [] }: SignerKnowledge): Map<string, string> {
  // Of two spellings of one address, the later one stays.
  const texts = [...typedAddresses, ...typedAddresses.filter(isEthereumForm)];
  return new Map(texts.map((text) => [normalizeHex(text), text] as const).filter(([hex]) => HEX_ADDRESS.test(hex)));
}

/** At most one for each use. A launch's files have addresses without messages. */
export function findAddressHazards(uses: readonly AddressUse[], state: AddressState): Hazard[] {
  const { chain } = state;
  const [typed, own] = [typedInHex(state), new Set(state.ownAddresses)];
  const actors = new Set(chain?.actors.map(({ address }) => address));
  const validators = chain?.actors.filter(({ actorType }) => actorType === 'validator') ?? [];
  const outputs = new Map(validators.map(({ address, outputAddr }) => [address, outputAddr]));
  // A key that is its own output address is its operator's account too. And an operator funds its own validator's fees.
  const isForeignSigningKey = (address: string, signer: string | undefined): boolean => {
    const output = outputs.get(address);
    return output !== undefined && output !== address && output !== signer && !own.has(output) && !own.has(address);
  };
  return uses.flatMap(({ address, role, signer }): Hazard[] => {
    const isProven = own.has(address) || actors.has(address) || chain?.groups.has(address) === true;
    const text = (!isProven && typed.get(address)) || address;
    const { problem } = withNetworkProblem(readRecipient(text, ''), {
      hasGroup: () => chain === undefined || role === 'abroad' || chain.groups.has(address),
      isValidator: () => role === 'payment' && isForeignSigningKey(address, signer),
    });
    if (problem?.kind === 'referendum' && role === 'owner') return [];
    if (problem?.kind === 'validator') {
      const remedy = 'Delegate to it instead, or pay its output address';
      return [{ code: 'ADDRESS_OF_VALIDATOR', problem: problem.text, remedy, address: text }];
    }
    if (problem !== null) {
      const remedy = REMEDIES[problem.kind] ?? 'Choose another address';
      return [{ code: 'ADDRESS_UNSPENDABLE', problem: problem.text, remedy, address: text }];
    }
    if (isProven || !typed.has(address) || chain?.usedAddresses.has(address)) return [];
    return [{ code: 'ADDRESS_UNKNOWN', problem: UNCHECKED_HEX, remedy: ASK_AGAIN, address: text }];
  });
}

/** The other chain decides what an address is. One that does not verify the checksum would credit nobody. */
function findMistypedReceiver(message: Message): Hazard[] {
  if (message.type !== 'utility.MessageTransfer') return [];
  const { receiver } = message;
  if (!looksLikeBech32(receiver) || [bech32, bech32m].some((codec) => codec.decodeUnsafe(receiver, false))) return [];
  const problem = 'the address has a wrong checksum, so a character is mistyped';
  return [{ code: 'ADDRESS_UNSPENDABLE', problem, remedy: 'Copy it again', address: receiver }];
}
