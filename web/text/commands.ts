import { ADDRESS_PREFIX, HEX_ADDRESS, toBech32 } from '#chain/encoding/address-text.ts';

/** Commands that a user pastes into a shell. Only addresses and numbers can enter one, so the chain's text cannot. */

/** No shell gives these characters a meaning. */
const PLAIN_URL = /^https?:\/\/[\w.:/-]+$/;

export interface CommandTemplate {
  readonly literals: readonly string[];
  /** Hex addresses and whole numbers. */
  readonly values: readonly (string | number)[];
}

/** A tag, as in command`referendum vote KEY ${id} yes`. */
export function command(literals: TemplateStringsArray, ...values: (string | number)[]): CommandTemplate {
  return { literals, values };
}

/** Null if a value is neither an address nor a whole number. The URL loses its login and query. */
export function formatCommand({ literals, values }: CommandTemplate, nodeUrl: string, prefix = ''): string | null {
  const words = values.map((value) => toWord(value, prefix));
  if (words.includes(null)) return null;
  const { origin, pathname } = new URL(nodeUrl);
  const node = origin + pathname.replace(/\/$/, '');
  return `potoroo ${String.raw({ raw: literals }, ...words)} --node ${PLAIN_URL.test(node) ? node : 'NODE_URL'} --wait`;
}

function toWord(value: string | number, prefix: string): string | null {
  if (typeof value === 'number') return Number.isSafeInteger(value) && value >= 0 ? String(value) : null;
  if (!HEX_ADDRESS.test(value)) return null;
  return ADDRESS_PREFIX.test(prefix) ? toBech32(value, prefix) : value;
}
