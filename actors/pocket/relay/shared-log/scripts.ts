import { ANSWER } from '#chain/relays/relay.ts';
import { defineScript } from '#runtime/io/valkey/valkey.ts';

/** The Lua scripts of the shared logs. README.md describes the keys. Only ADMIT is refused when memory is full. */

/**
 * A key expires this long after its last use. The miner with the lease uses every unsettled log at every block. Expiry
 * follows the server's wall clock, so it leaves room for a step of days.
 */
const EXPIRY_S = 7 * 24 * 60 * 60;
const ALWAYS = { runsWhenFull: true };
const LOG_KEYS = 'local state, seen, records = KEYS[1], KEYS[2], KEYS[3]';
const KEEP_KEYS = `for _, key in ipairs(KEYS) do redis.call('EXPIRE', key, ${EXPIRY_S}) end`;

/** ARGV: the allowance in units, then each relay's hash and units. Returns their codes, or nil if the log is closed. */
export const ADMIT = defineScript(`${LOG_KEYS}
local fields = redis.call('HMGET', state, 'spent', 'closed')
if fields[2] then return nil end
local spent, allowance, codes = tonumber(fields[1]) or 0, tonumber(ARGV[1]), {}
for i = 2, #ARGV, 2 do
  local units, code = tonumber(ARGV[i + 1]), ${ANSWER.REPEATED}
  if spent + units > allowance then
    if redis.call('SISMEMBER', seen, ARGV[i]) == 0 then code = ${ANSWER.ALLOWANCE_SPENT} end
  elseif redis.call('SADD', seen, ARGV[i]) == 1 then
    spent, code = spent + units, ${ANSWER.SERVED}
  end
  codes[i / 2] = code
end
redis.call('HSET', state, 'spent', string.format('%d', spent))
${KEEP_KEYS}
return codes`);

/** ARGV: units. */
export const REFUND = defineScript(
  `${LOG_KEYS}
local spent = tonumber(redis.call('HGET', state, 'spent'))
if spent then redis.call('HSET', state, 'spent', string.format('%d', math.max(0, spent - ARGV[1]))) end`,
  ALWAYS,
);

/** ARGV: units. */
export const SKIP = defineScript(
  `${LOG_KEYS}
if redis.call('HEXISTS', state, 'spent') == 1 then redis.call('HINCRBY', state, 'skipped', ARGV[1]) end`,
  ALWAYS,
);

/** ARGV: the units of the records, then the records. Returns 0 if the log is closed. */
export const APPEND = defineScript(
  `${LOG_KEYS}
if redis.call('HEXISTS', state, 'closed') == 1 then return 0 end
redis.call('RPUSH', records, unpack(ARGV, 2))
redis.call('HINCRBY', state, 'served', ARGV[1])
${KEEP_KEYS}
return 1`,
  ALWAYS,
);

/** Returns the record count, their units, spent less skipped units, and the closed flag; nil if settled or gone. */
export const STATUS = defineScript(
  `${LOG_KEYS}
local fields = redis.call('HMGET', state, 'served', 'spent', 'closed', 'settled_by', 'skipped')
if fields[4] or not (fields[1] or fields[2]) then return nil end
${KEEP_KEYS}
local spent = (tonumber(fields[2]) or 0) - (tonumber(fields[5]) or 0)
return {redis.call('LLEN', records), tonumber(fields[1]) or 0, spent, fields[3] and 1 or 0}`,
  ALWAYS,
);

/** Returns the final number of records. */
export const CLOSE = defineScript(
  `${LOG_KEYS}
redis.call('HSET', state, 'closed', 1)
redis.call('UNLINK', seen)
${KEEP_KEYS}
return redis.call('LLEN', records)`,
  ALWAYS,
);

/** ARGV: the first and the last position. */
export const READ = defineScript(`${LOG_KEYS}\nreturn redis.call('LRANGE', records, ARGV[1], ARGV[2])`, ALWAYS);

/** ARGV: the miner. Returns 1 if it is the first to settle the log. */
export const SETTLE = defineScript(
  `${LOG_KEYS}
redis.call('HSET', state, 'closed', 1)
redis.call('HSETNX', state, 'settled_by', ARGV[1])
redis.call('UNLINK', seen, records)
${KEEP_KEYS}
return redis.call('HGET', state, 'settled_by') == ARGV[1] and 1 or 0`,
  ALWAYS,
);

/** KEYS: the index. ARGV: a log's name. */
export const LIST = defineScript(`redis.call('SADD', KEYS[1], ARGV[1])\n${KEEP_KEYS}`, ALWAYS);
export const UNLIST = defineScript(`redis.call('SREM', KEYS[1], ARGV[1])`, ALWAYS);

/** KEYS: the lease and the index. ARGV: the miner, its height, and a lease's blocks. Returns the index, or nil. */
export const LEASE = defineScript(
  `local lease = redis.call('HMGET', KEYS[1], 'miner', 'height')
if lease[1] and lease[1] ~= ARGV[1] and ARGV[2] - lease[2] < tonumber(ARGV[3]) then return nil end
redis.call('HSET', KEYS[1], 'miner', ARGV[1], 'height', ARGV[2])
${KEEP_KEYS}
return redis.call('SMEMBERS', KEYS[2])`,
  ALWAYS,
);
