import type { CacheEntry } from './cache-policy.ts';

/** The objects around an entry's text. */
const OVERHEAD_BYTES = 400;
/** One entry may take this share of the cache. */
const MAX_ENTRY_SHARE = 1 / 8;
const UTF8 = { encoder: new TextEncoder(), decoder: new TextDecoder() };

/** Drops the least recently used entries to stay within a size. */
export class MemoryCache {
  bytes = 0;
  readonly #entries = new Map<string, { readonly key: string; readonly entry: CacheEntry; readonly bytes: number }>();

  get(key: string): CacheEntry | undefined {
    const slot = this.#entries.get(key);
    if (slot === undefined) return undefined;
    this.#entries.delete(key);
    this.#entries.set(slot.key, slot);
    return slot.entry;
  }

  /** Ignores an entry that is too large. */
  set(given: string, entry: CacheEntry, maxBytes: number): void {
    this.#delete(given);
    if (given.length + entry.result.length > maxBytes * MAX_ENTRY_SHARE) return;
    const [key, result] = [copy(given), copy(entry.result)];
    const slot = {
      key: key.text,
      entry: { ...entry, result: result.text },
      bytes: key.bytes + result.bytes + OVERHEAD_BYTES,
    };
    this.#entries.set(slot.key, slot);
    this.bytes += slot.bytes;
    for (const oldest of this.#entries.keys()) {
      if (this.bytes <= maxBytes) break;
      this.#delete(oldest);
    }
  }

  #delete(key: string): void {
    this.bytes -= this.#entries.get(key)?.bytes ?? 0;
    this.#entries.delete(key);
  }
}

/** A slice would keep the text of a whole batch alive. Text that is not ASCII may take two bytes per character. */
function copy(slice: string): { text: string; bytes: number } {
  const encoded = UTF8.encoder.encode(slice);
  return { text: UTF8.decoder.decode(encoded), bytes: slice.length * (encoded.length === slice.length ? 1 : 2) };
}
