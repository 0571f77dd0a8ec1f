import { createHash } from 'node:crypto';
import * as z from 'zod';
import { parseJson } from '#actors/pocket/relay/wire/json-text.ts';
import { defineScript, type Valkey } from '#runtime/io/valkey/valkey.ts';
import { type CacheEntry, hitsFor } from './core/cache-policy.ts';

const GET = defineScript(`return {redis.call('PTTL', KEYS[1]), redis.call('GET', KEYS[1])}`, { runsWhenFull: true });
const SET = defineScript(`redis.call('SET', KEYS[1], ARGV[1], 'PX', ARGV[2])`);
const DELETE = defineScript(`redis.call('DEL', KEYS[1])`, { runsWhenFull: true });
const MAX_RESULT_LENGTH = 4 * 2 ** 20;
/** A value is this as JSON, a line feed, and the result. The key's name has the format's version. */
const headSchema = z.object({
  servicer: z.string(),
  owner: z.string().optional(),
  isConfirmed: z.boolean(),
  height: z.coerce.bigint(),
});

/** The final answers that several gateways share. While Valkey is down, every lookup misses. No method rejects. */
export class SharedCache {
  readonly #valkey: Valkey;

  constructor(valkey: Valkey) {
    this.#valkey = valkey;
  }

  async get(key: string, nowMs: number): Promise<CacheEntry | undefined> {
    const [ttlMs = 0, value] = await this.#valkey.run<[number, Buffer | null]>(GET, [this.#toKey(key)]).catch(() => []);
    if (!value) return undefined;
    const end = value.indexOf('\n');
    const { data } = headSchema.safeParse(parseJson(value.toString('utf8', 0, end)));
    if (data === undefined) return undefined;
    const result = value.toString('utf8', end + 1);
    return { ...data, owner: data.owner, result, untilMs: nowMs + ttlMs, hitsLeft: hitsFor(data.isConfirmed) };
  }

  /** An entry that must not be served removes the one that it contradicts. */
  async set(
    key: string,
    { result, servicer, owner, isConfirmed, height, untilMs }: CacheEntry,
    nowMs: number,
  ): Promise<void> {
    if (result.length > MAX_RESULT_LENGTH) return;
    const [keys, ttlMs] = [[this.#toKey(key)], Math.floor(untilMs - nowMs)];
    const value = `${JSON.stringify({ servicer, owner, isConfirmed, height: String(height) })}\n${result}`;
    await (ttlMs > 0 ? this.#valkey.run(SET, keys, [value, ttlMs]) : this.#valkey.run(DELETE, keys)).catch(
      () => undefined,
    );
  }

  #toKey(key: string): string {
    return this.#valkey.key(createHash('sha256').update(key).digest('base64url'), 'cache2');
  }
}
