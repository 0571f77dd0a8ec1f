import { redactText, redactValue } from '#actors/pocket/rpc/core/redact.ts';
import { isContainer, type Path } from '#config/environment.ts';
import { isSecret, type TracedConfig } from '#config/load.ts';
import { findSecrets } from '#runtime/io/http/upstream/backend-secrets.ts';
import { Redactor } from '#runtime/io/http/upstream/redactor.ts';
import { attempt } from '#runtime/util/attempt.ts';
import { toBuffer, toByteText } from '#runtime/util/buffer.ts';

/** A peer id is public. The patterns would keep only its beginning, which is the same for all. */
const PEER_ID = /\b12D3KooW\w{36}(\w{8})\b/g;

/**
 * Removes the secrets of a configuration from a text, and then whatever looks like a key or a password. A node logs none,
 * but an extension may.
 */
export class Scrubber {
  readonly #known: Redactor;

  constructor(traced: TracedConfig) {
    this.#known = new Redactor([...new Set(listSecrets(traced.config, [], traced))]);
  }

  /** A line of JSON stays valid JSON. */
  scrub(text: string): string {
    // This comes first, because the patterns keep the beginning of a long key.
    const masked = toBuffer(this.#known.bytes(Buffer.from(text))).toString();
    return masked.replace(PEER_ID, '…$1').split('\n').map(scrubLine).join('\n');
  }
}

function scrubLine(line: string): string {
  return (/^[{[]/.test(line) && attempt(() => JSON.stringify(redactValue(JSON.parse(line))))) || redactText(line);
}

/** In all the spellings that `Redactor` takes. Any URL may have a login or a key in it. */
function listSecrets(value: unknown, path: Path, traced: TracedConfig): readonly string[] {
  if (isContainer(value))
    return Object.entries(value).flatMap(([key, inner]) =>
      listSecrets(inner, [...path, Array.isArray(value) ? Number(key) : key], traced),
    );
  if (typeof value !== 'string') return [];
  // The URL of a database may have several hosts or none, which `URL` refuses.
  const url = URL.canParse(value) ? value : value.replace(/@[^/?#@]*(?=[^@]*$)/, '@host');
  const urls = url.includes('://') && URL.canParse(url) ? [url] : [];
  if (!isSecret(path, traced.overrides)) return findSecrets(urls, {}).credentials;
  // An error may quote only the key in a path or a body, so those are searched like the rest of a URL.
  const asUrl = `http://localhost/${value.replace(/[^\w.~%+=?&-]+/g, '/')}`;
  return findSecrets(urls.length > 0 ? urls : [asUrl], { secret: toByteText(Buffer.from(value)) }).credentials;
}
