import { refuseShortened } from '#api/text/recipient.ts';
import { CodedError, hasCode, unlessUnavailable } from '#runtime/errors.ts';
import type { Actor } from '#sdk/client/queries/types.ts';
import { withClient } from '#sdk/node/node-client.ts';
import { resolveAddress } from '../../client/address.ts';
import { resolveNode, type TargetFlags } from '../../client/resolve-node.ts';
import { readAddressFormat } from '../../client/text/display.ts';
import { quoted } from '../../terminal/columns.ts';
import { note } from '../../terminal/terminal.ts';

/** Any validator can take any name. So a name never hides an address or a key's name, and must be unique. */

const MAX_LISTED = 5;
/** A validator must not catch a mistyped or cut address by taking it as its name. */
const RESEMBLES_ADDRESS = /\w{20}|^\s*(?:0x)?[0-9a-f]{8,}\s*$/i;

type Named = Pick<Actor, 'address' | 'name'>;

/**
 * Reads an address, a key's name, or the name in a validator's profile. `namedValidators` has the address in the last case.
 * @throws ADDRESS_INVALID, and the node's errors
 */
export async function resolveValidator(
  text: string,
  flags: TargetFlags,
): Promise<{ address: string; namedValidators: string[] }> {
  try {
    return { address: await resolveAddress(text, flags), namedValidators: [] };
  } catch (error) {
    if (!hasCode(error, 'ADDRESS_INVALID') || RESEMBLES_ADDRESS.test(text)) throw error;
    refuseShortened(text);
    const address = await lookUp(text, flags);
    if (address === null) throw error;
    return { address, namedValidators: [address] };
  }
}

function lookUp(text: string, flags: TargetFlags): Promise<string | null> {
  return withClient(resolveNode(flags).url, async (client) => {
    const validators = await unlessUnavailable(client.actors('validator'));
    if (validators === null) return null;
    const format = await readAddressFormat(client);
    const address = findByName(text, validators, format);
    if (address !== null) note(`${quoted(text)} is the validator ${format(address)}`);
    return address;
  });
}

/** The one validator with this name, in any letter case. Null if none has it. @throws ADDRESS_INVALID */
export function findByName(
  text: string,
  validators: readonly Named[],
  format: (address: string) => string,
): string | null {
  const wanted = skeletonOf(text);
  const alike = validators.filter(({ name }) => name && skeletonOf(name) === wanted);
  if (alike.length === 0) return null;
  const fold = (name: string): string => name.normalize('NFC').toLowerCase();
  if (alike.length === 1 && fold(alike[0]!.name!) === fold(text)) return alike[0]!.address;
  const listed = alike.slice(0, MAX_LISTED).map(({ address, name }) => `${format(address)} (${quoted(name!)})`);
  const more = alike.length > MAX_LISTED ? ` and ${alike.length - MAX_LISTED} more` : '';
  const problem = `${quoted(text)} does not name exactly one validator. It resembles ${listed.join(', ')}${more}`;
  throw new CodedError('ADDRESS_INVALID', `${problem}. Give the address that the validator's operator publishes`);
}

/** Drops what a reader overlooks: letter case, accents, spaces, punctuation and invisible characters. */
function skeletonOf(name: string): string {
  return name
    .normalize('NFKD')
    .toLowerCase()
    .replace(/[\p{M}\p{Z}\p{P}\p{C}\p{Default_Ignorable_Code_Point}]/gu, '');
}
