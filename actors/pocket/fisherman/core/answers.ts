import { isObject } from '#actors/pocket/relay/wire/json-text.ts';

/** Reduces a servicer's response to what must be equal among honest backends. Nothing here throws. */

const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?[0-9][0-9.e+-]*/gi;

/**
 * Returns a text that is equal for equal answers, whatever their key order, spacing, hex letter case or JSON-RPC id.
 * Returns null if the backend declined: with an error status, a JSON-RPC error or a null result.
 * @param fields dotted paths. If the response has none of them, all of it is compared.
 */
export function normalizeAnswer(status: number, text: string, fields: readonly string[]): string | null {
  if (status >= 300) return null;
  try {
    const json = parseExactly(text);
    if (!isObject(json)) return formatCanonical(json);
    if ((json.error ?? null) !== null || json.result === null) return null;
    const selected = fields.map((path) => readField(json, path));
    if (selected.some((value) => value !== undefined)) return formatCanonical(selected);
    return formatCanonical('jsonrpc' in json ? json.result : json);
  } catch {
    // Not JSON, or nested too deeply.
    return text.trim().replaceAll('\r\n', '\n');
  }
}

/** Reads a height that is a number, or a decimal or hex string. Null if there is none. */
export function readHeight(text: string, field: string): bigint | null {
  try {
    const value = readField(parseExactly(text), field);
    const digits = typeof value === 'number' ? String(value) : value;
    return typeof digits === 'string' && /^(?:0x[0-9a-f]{1,16}|[0-9]{1,20})$/i.test(digits) ? BigInt(digits) : null;
  } catch {
    return null;
  }
}

/** Wraps long integers in an object, so that large amounts keep their last digits. */
function parseExactly(text: string): unknown {
  // The pattern takes linear time only on valid JSON.
  JSON.parse(text);
  const keepDigits = (token: string): string => (/^-?[0-9]{16,}$/.test(token) ? `{"integer":"${token}"}` : token);
  return JSON.parse(text.replaceAll(STRING_OR_NUMBER, keepDigits));
}

function readField(json: unknown, path: string): unknown {
  let value = json;
  for (const key of path.split('.')) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    value = (value as Record<string, unknown>)[key];
  }
  return value;
}

function formatCanonical(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(/^0x[0-9a-f]*$/i.test(value) ? value.toLowerCase() : value);
  if (Array.isArray(value)) return `[${value.map(formatCanonical).join()}]`;
  if (!isObject(value)) return String(value ?? null);
  const keys = Object.keys(value).sort();
  return `{${keys.map((key) => `${JSON.stringify(key)}:${formatCanonical(value[key])}`).join()}}`;
}
