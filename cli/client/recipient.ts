import {
  hasGroupPrefix,
  type KnownAddresses,
  type Recipient,
  readRecipient,
  withNetworkProblem,
} from '../../actors/pocket/api/text/recipient.ts';
import { type NodeClient, withClient } from '../../sdk/node/node-client.ts';
import { note } from '../terminal/terminal.ts';
import { Warnings } from '../terminal/warnings.ts';
import { addressText, prefixFor } from './address.ts';
import { resolveNodeUrl, type TargetFlags } from './resolve-node.ts';
import { unlessUnavailable } from './text/optional.ts';

/** Addresses that receive tokens. Scripts may pay any valid address, so a problem is a warning. */

/** A list may name thousands. */
const MAX_GROUP_LOOKUPS = 200;

/** @throws ADDRESS_INVALID, and the node's errors */
export async function parseRecipientArgument(given: string, flags: TargetFlags): Promise<Recipient> {
  const text = await addressText(given, flags);
  return readRecipient(text, await prefixFor([text], flags));
}

/** As `resolveAddress`, with a warning if tokens could be lost there. */
export async function resolveRecipient(given: string, flags: TargetFlags): Promise<string> {
  return (await resolveRecipients([given], flags))[0]!;
}

/** As `resolveRecipient`, with one warning for each kind of problem. */
export async function resolveRecipients(given: readonly string[], flags: TargetFlags): Promise<string[]> {
  const texts = await Promise.all(given.map((one) => addressText(one, flags)));
  const prefix = await prefixFor(texts, flags);
  const named = texts.map((text) => readRecipient(text, prefix)).map((one) => [one.address, one] as const);
  await withClient(resolveNodeUrl(flags), (client) => warnOfRecipients(client, named), { retries: 0 });
  return named.map(([address]) => address);
}

/** @param recipients each with the name that it has in a warning */
export async function warnOfRecipients(
  client: NodeClient,
  recipients: readonly (readonly [string, Recipient])[],
): Promise<void> {
  const addresses = new Set(recipients.flatMap(([, { address, problem }]) => (problem ? [] : address)));
  const validators = await unlessUnavailable(findValidators(client, [...addresses]));
  const missing = await unlessUnavailable(findMissingGroups(client, [...addresses].filter(hasGroupPrefix)));
  const known: KnownAddresses = {
    hasGroup: (address) => !missing?.has(address),
    isValidator: (address) => validators?.has(address) === true,
  };
  const warnings = new Warnings();
  for (const [place, recipient] of recipients) {
    const { problem } = withNetworkProblem(recipient, known);
    if (problem !== null) warnings.add(place, problem.text);
  }
  note(warnings.lines());
}

async function findValidators(client: NodeClient, addresses: readonly string[]): Promise<Set<string>> {
  if (addresses.length === 0) return new Set();
  const found =
    addresses.length === 1 ? [await client.actor('validator', addresses[0]!)] : await client.actors('validator');
  return new Set(found.flatMap((validator) => validator?.address ?? []));
}

async function findMissingGroups(client: NodeClient, groups: readonly string[]): Promise<Set<string>> {
  if (groups.length > MAX_GROUP_LOOKUPS) note(`warning: only the first ${MAX_GROUP_LOOKUPS} groups are looked up.`);
  const missing = new Set<string>();
  for (const group of groups.slice(0, MAX_GROUP_LOOKUPS)) if ((await client.group(group)) === null) missing.add(group);
  return missing;
}
