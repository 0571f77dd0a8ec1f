import { hideUrls } from '#runtime/logging/hide-urls.ts';
import { HIDDEN } from '#runtime/logging/secrets.ts';

/** Leading digits of a hash or key that are kept: enough to find a block. */
const SHOWN_DIGITS = 8;

const CREDENTIALS = /\b(bearer|basic)\s+[\w.~+/-]{8,}=*/gi;
/** `password=…`, `"secret": "…"`, `token …`, in any spelling. */
const NAMED =
  /((?:pass(?:word|phrase|wd)?|secret|token|seed|private[ _-]?key|api[ _-]?key)["']?\s*[=:]\s*)("[^"]*"|'[^']*'|[^\s,;)}\]]+)/gi;
const SECRET_NAME = /pass|secret|token|seed|private|api_?key/i;
/** Hex at least as long as a private key. Hashes are truncated too, because they look the same. */
const LONG_HEX = /\b(?:0x)?[0-9a-f]{64,}\b/gi;
/** At least 32 bytes in base64 or base58. The paths in stack traces are as long, so they are matched first and kept. */
const LONG_TEXT = /(?<![\w+/=-])((?:file:\/\/)?\/(?:[a-z]+|Users)\/[^\s:)]+)|[A-Za-z0-9+/_-]{43,}={0,2}/g;

/** Removes possible passwords and keys from an error text. */
export function redactText(text: string): string {
  return hideUrls(text)
    .replace(CREDENTIALS, (_all, scheme: string) => `${scheme} ${HIDDEN}`)
    .replace(NAMED, (_all, name: string) => `${name}${HIDDEN}`)
    .replace(LONG_HEX, (hex) => `${hex.slice(0, SHOWN_DIGITS)}…`)
    .replace(LONG_TEXT, (long, path) =>
      path === undefined && isKeyLike(long) ? `${long.slice(0, SHOWN_DIGITS)}…` : long,
    );
}

function isKeyLike(text: string): boolean {
  return /[A-Z]/.test(text) && /[a-z]/.test(text) && /\d/.test(text);
}

/** Redacts every string in a value. A field with the name of a secret is hidden entirely. */
export function redactValue(value: unknown): unknown {
  if (typeof value === 'string') return redactText(value);
  if (Array.isArray(value)) return value.map(redactValue);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, SECRET_NAME.test(name) ? HIDDEN : redactValue(inner)]),
  );
}
