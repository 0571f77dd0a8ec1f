import type { Message } from '#chain/transactions/messages.ts';
import { isDerivedAddress, isOwnAddress } from '../known-addresses.ts';
import { addressUsesOf } from '../review/addresses.ts';
import { messagesDecidedBy } from '../review/decided-messages.ts';
import type { SignerKnowledge } from '../review/types.ts';
import { addressTextsOf } from '../transactions/build.ts';

/** What the caller knows, and what the library has seen: the texts that the message was built from, and the signers. */
export function knowledgeOf(message: Message, given: SignerKnowledge): SignerKnowledge {
  const addresses = messagesDecidedBy(message).flatMap((one) => addressUsesOf(one).map(({ address }) => address));
  return addKnowledge(given, addressTextsOf(message), addresses);
}

/** @param addresses those that may be of this program's signers, in hex */
export function addKnowledge(
  { typedAddresses = [], ownAddresses = [], namedValidators, runningValidators }: SignerKnowledge,
  texts: readonly string[],
  addresses: readonly string[],
): SignerKnowledge {
  return {
    typedAddresses: [...typedAddresses, ...texts.filter((text) => !isDerivedAddress(text))],
    ownAddresses: [...ownAddresses, ...addresses.filter(isOwnAddress)],
    namedValidators,
    runningValidators,
  };
}
