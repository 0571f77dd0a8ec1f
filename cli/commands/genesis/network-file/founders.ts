import { ed25519 } from '@noble/curves/ed25519.js';
import { stringify } from 'yaml';
import { toPokt, withTokenName } from '#api/text/amounts.ts';
import { MAX_VALIDATORS } from '#chain/consensus/validators.ts';
import { normalizeAddress } from '#chain/encoding/address-text.ts';
import { fromHex } from '#chain/encoding/hex.ts';
import { findProfileProblem } from '#chain/state/delegation/profile.ts';
import { isServiceUrl } from '#chain/transactions/service-url.ts';
import { parseHex32 } from '#cli/terminal/arguments.ts';
import { replaceInvisible } from '#runtime/logging/printable.ts';
import { addressOfKey } from '#sdk/client/signer.ts';
import { STANDARD_PORTS } from '../../init/home.ts';
import { withPort } from '../../init/peers.ts';
import { formatCommission, parseCommission } from '../../staking/commission.ts';
import type { GenesisOwner } from '../owner.ts';
import { type Field, invalidValue } from './field.ts';
import { type Context, readGroup } from './governance.ts';
import { parseAmountWithUnit, parseKeyAddress } from './values.ts';

const KEYS = ['name', 'website', 'commission', 'stake', 'output', 'announce', 'public_key', 'address'] as const;
/** It becomes the name of a key in a rehearsal, and is too short to be an address. */
const LABEL = /^[a-z][a-z0-9-]{0,30}$/;
const RESERVED_LABEL = /^(?:owner|nobody|referendum|member-\d+)$/;

/** What a founder publishes. The key and the addresses are hex. */
interface FounderEntry {
  readonly publicKey: string;
  readonly address: string;
  readonly output: string;
  /** host:port */
  readonly announce: string;
  readonly stake: bigint;
  readonly profile: { readonly name: string; readonly website: string; readonly commission: number };
}

export interface Founder extends FounderEntry {
  /** Its name in the network file. */
  readonly label: string;
  readonly stakeField: Field;
  /** The genesis entry of its output address, if that is a group. */
  readonly groups: GenesisOwner['groups'];
}

/** The output address is written in the form that it has here. */
export function formatEntry({ publicKey, address, output, announce, stake, profile }: FounderEntry): string {
  const entry: Record<(typeof KEYS)[number], string | undefined> = {
    name: profile.name,
    website: profile.website || undefined,
    commission: formatCommission(profile.commission),
    // Some fractions would be refused as ambiguous.
    stake: withTokenName(toPokt(stake).includes('.') ? `${stake}upokt` : `${toPokt(stake)}pokt`),
    output,
    announce,
    public_key: publicKey,
    address,
  };
  return stringify(entry);
}

/** Reads `founders`. Each value is an entry, or the path of a file with one. @throws NETWORK_FILE_INVALID */
export function readFounders(list: Field, context: Context): Founder[] {
  const entries = list.entries();
  if (entries.size === 0 || entries.size > MAX_VALIDATORS)
    throw list.invalid(`expected 1 to ${MAX_VALIDATORS} lines such as "acme: acme.yaml"`);
  const founders: Founder[] = [];
  for (const [label, field] of entries) {
    if (!LABEL.test(label)) throw field.invalid('a name is a letter, then up to 30 letters, digits or hyphens');
    if (RESERVED_LABEL.test(label)) throw field.invalid('this name is reserved. Choose another');
    const founder = readEntry(label, field.isText ? field.openFile() : field, context);
    const twin = founders.find(({ address }) => address === founder.address);
    if (twin) throw field.invalid(`${twin.label} has the same validator key. Make each entry in its own home`);
    founders.push(founder);
  }
  return founders;
}

function readEntry(label: string, entry: Field, context: Context): Founder {
  const { prefix } = context;
  const fields = entry.record(KEYS);
  const publicKey = fields.public_key.read(parsePublicKey);
  const address = addressOfKey(publicKey);
  if ((fields.address.readIfSet((text) => normalizeAddress(text, prefix)) ?? address) !== address)
    throw fields.public_key.invalid('the key does not match the address, so one is mistyped. Copy the entry again');
  if (fields.name.isShortened)
    fields.name.warn('YAML drops a part of this name: what follows #, or a word with & or !. Put the name in quotes');
  const group = fields.output.isSet && !fields.output.isText ? readGroup(fields.output, context) : null;
  return {
    label,
    publicKey,
    address,
    output:
      group?.address ?? fields.output.read((text, place) => place.recordAddress(text, parseKeyAddress(text, prefix))),
    groups: group?.groups ?? [],
    announce: fields.announce.read(parseEndpoint),
    stake: fields.stake.read((text) => parseAmountWithUnit(text, context)),
    stakeField: fields.stake,
    profile: {
      name: fields.name.read(parseName),
      website: fields.website.readIfSet(profileText('website')) ?? '',
      commission: fields.commission.read(parseCommission),
    },
  };
}

/** Nobody could sign for a key that is no point of the curve, and anybody for one of small order. */
function parsePublicKey(text: string): string {
  const key = parseHex32(text, 'expected 64 hex digits');
  if (ed25519.utils.isValidPublicKey(fromHex(key), false) && !ed25519.Point.fromHex(key).isSmallOrder()) return key;
  throw invalidValue('this is not a usable Ed25519 key. Copy the entry again');
}

/** Spaces that look like the ordinary one, and letters that show nothing. */
const BLANK = /[\u00a0\u1680\u2000-\u200a\u202f\u205f\u2800\u115f\u1160\u3164\uffa0]|\u034f/g;

/** Founders who see the same name must get the same hash. */
export function parseName(text: string): string {
  const name = profileText('name')(text);
  const found = new Set<string>();
  const collect = (character: string): string => {
    found.add(`U+${character.codePointAt(0)!.toString(16).toUpperCase().padStart(4, '0')}`);
    return character;
  };
  replaceInvisible(name, collect).replace(BLANK, collect);
  if (found.size === 0) return name;
  throw invalidValue(
    `the name has an invisible character or an unusual space (${[...found].join(', ')}), which would change the hash. Type the name again`,
  );
}

/** Editors store accents in either of two forms, which must give the same hash. */
export function profileText(key: 'name' | 'website'): (text: string) => string {
  return (text) => {
    const normal = text.trim().normalize('NFC');
    if (key === 'name' && normal === '') throw invalidValue('expected a name. If it begins with #, put it in quotes');
    const problem = findProfileProblem({ name: '', website: '', commission: 0, [key]: normal });
    if (problem !== null) throw invalidValue(problem);
    return normal;
  };
}

/** @returns host:port */
export function parseEndpoint(text: string): string {
  const endpoint = withPort(text.toLowerCase(), STANDARD_PORTS.p2p);
  const isDialable =
    isServiceUrl(endpoint) && URL.canParse(`http://${endpoint}`) && !/^(?:0\.0\.0\.0|\[::\]):|\//.test(endpoint);
  if (isDialable) return endpoint;
  throw invalidValue('expected the host or host:port that other nodes dial, such as node.example.org:42069');
}
