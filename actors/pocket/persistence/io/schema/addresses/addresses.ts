import { DEFAULT_ADDRESS_PREFIX } from '#chain/encoding/address-text.ts';
import { genesisSetting } from '../fragments.ts';

/** The alphabet and the checksum's generator, from BIP 173. */
const ALPHABET = 'qpzry9x8gf2tvdw0s3jn54khce6mua7l';
const GENERATOR = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];
const FEEDBACK = GENERATOR.map((term, bit) => `(((residue >> ${25 + bit}) & 1) * ${term})`).join(' # ');

const PREFIX = `coalesce(${genesisSetting('address_prefix')}, '${DEFAULT_ADDRESS_PREFIX}')`;

/** Converts between the hex and Bech32 forms of an address. 20 bytes are 32 words of five bits, and the checksum has 6. */
export const ADDRESSES = `
-- Both forms of an address that is given in either. Bech32 is valid if encoding its bytes gives the same text.
create or replace function address_forms(address text, prefix text, out hex text, out bech32 text)
  language plpgsql immutable strict parallel safe set search_path = pg_catalog as $$
declare
  bits varbit := '';
  words integer[] := '{}';
  word integer;
  residue integer := 1;
  lowered constant text := lower(address collate "C");
  is_hex constant boolean := lowered ~ '^(0x)?[0-9a-f]{40}$';
begin
  if is_hex then
    bits := ('x' || right(lowered, 40))::bit(160);
  else
    for i in 1..32 loop
      bits := bits || (strpos('${ALPHABET}', substr(lowered, length(prefix) + 1 + i, 1)) - 1)::bit(5);
    end loop;
  end if;
  hex := encode(substr(varbit_send(bits), 5), 'hex');

  for i in 1..length(prefix) loop words := words || (ascii(substr(prefix, i, 1)) >> 5); end loop;
  words := words || 0;
  for i in 1..length(prefix) loop words := words || (ascii(substr(prefix, i, 1)) & 31); end loop;
  bech32 := prefix || '1';
  for i in 0..31 loop
    word := substring(bits from i * 5 + 1 for 5)::bit(5)::integer;
    words := words || word;
    bech32 := bech32 || substr('${ALPHABET}', word + 1, 1);
  end loop;
  foreach word in array words || array[0, 0, 0, 0, 0, 1] loop
    residue := ((residue & ${2 ** 25 - 1}) << 5) # word # ${FEEDBACK};
  end loop;
  for i in reverse 5..0 loop bech32 := bech32 || substr('${ALPHABET}', ((residue >> (i * 5)) & 31) + 1, 1); end loop;

  if not is_hex and address not in (bech32, upper(bech32 collate "C")) then
    raise invalid_parameter_value using message = format(
      'ADDRESS_INVALID: an address is 40 hex digits, or Bech32 with the prefix %s and a valid checksum. Copy it again', prefix);
  end if;
end $$;

-- The views use the empty text for no address.
create or replace function address_hex(address text) returns text language sql stable parallel safe security definer
  return (address_forms(nullif(address, ''), ${PREFIX})).hex;

create or replace function address_bech32(address text) returns text language sql stable parallel safe security definer
  return (address_forms(nullif(address, ''), ${PREFIX})).bech32;
`;
