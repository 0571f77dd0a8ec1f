import { createHash } from 'node:crypto';
import type { Rate } from '../../util/rate-limiter.ts';
import { defineScript, type Valkey } from './valkey.ts';

/**
 * A token bucket on the server's clock. The key expires when the bucket is full again. A refusal writes
 * only if the clock was set back, because the bucket would otherwise not refill until the clock has caught up.
 */
const TAKE = defineScript(`
local rate, burst, cost = tonumber(ARGV[1]) / 1000, tonumber(ARGV[2]), tonumber(ARGV[3])
local time = redis.call('TIME')
local now = time[1] * 1000 + time[2] / 1000
local bucket = redis.call('HMGET', KEYS[1], 'tokens', 'at')
local passed = now - (tonumber(bucket[2]) or now)
local tokens = math.min(burst, (tonumber(bucket[1]) or burst) + math.max(0, passed) * rate)
local wait = math.max(0, math.ceil((math.min(cost, burst) - tokens) / rate))
if wait == 0 then tokens = tokens - cost elseif passed >= 0 then return wait end
redis.call('HSET', KEYS[1], 'tokens', tokens, 'at', now)
redis.call('PEXPIRE', KEYS[1], math.ceil((burst - tokens) / rate))
return wait`);

/** Token buckets that several processes share. */
export class SharedRateLimiter {
  readonly #valkey: Valkey;

  constructor(valkey: Valkey) {
    this.#valkey = valkey;
  }

  /**
   * Takes `cost` tokens. Returns 0 if they were taken, and otherwise the milliseconds until they can be. A cost above
   * `burst` is taken from a full bucket, and leaves a debt.
   * @param name only its hash is stored, so it may be an API key
   * @throws VALKEY_UNAVAILABLE, VALKEY_FULL
   */
  take(name: string, { perSecond, burst, cost }: Rate & { readonly cost: number }): Promise<number> {
    const key = this.#valkey.key(createHash('sha256').update(name).digest('base64url'), 'rate');
    return this.#valkey.run(TAKE, [key], [perSecond, burst, cost]);
  }
}
