/**
 * Presence in Redis. A scope is a hash of `counter:json` values and a sorted set of their expiry times on Redis's clock.
 * The two keys share a hash tag, because Redis Cluster runs a script only on keys of one slot.
 * While Redis is down, each process uses its own memory.
 */
import type { PresenceEntry, PresenceStore } from '../../ports/presence.ts'
import type { Connection } from './connection.ts'

const dropExpired = `
local time = redis.call('TIME')
local now = time[1] * 1000 + math.floor(time[2] / 1000)
for _, key in ipairs(redis.call('ZRANGEBYSCORE', KEYS[2], '-inf', now)) do redis.call('HDEL', KEYS[1], key) end
redis.call('ZREMRANGEBYSCORE', KEYS[2], '-inf', now)
`
const scripts = {
  put: `${dropExpired}
local stored = redis.call('HGET', KEYS[1], ARGV[1])
if stored and tonumber(string.match(stored, '^%d+')) >= tonumber(ARGV[2]) then return 0 end
redis.call('HSET', KEYS[1], ARGV[1], ARGV[2] .. ':' .. ARGV[3])
redis.call('ZADD', KEYS[2], now + ARGV[4], ARGV[1])
for _, key in ipairs(KEYS) do
  if redis.call('PTTL', key) < tonumber(ARGV[4]) then redis.call('PEXPIRE', key, ARGV[4]) end
end
return 1`,
  get: `${dropExpired} return redis.call('HGET', KEYS[1], ARGV[1])`,
  list: `${dropExpired} return redis.call('HGETALL', KEYS[1])`,
}

function parseEntry(text: string): PresenceEntry {
  const colon = text.indexOf(':')
  return { counter: Number(text.slice(0, colon)), value: JSON.parse(text.slice(colon + 1)) }
}

export function redisPresence({ client, attempt }: Connection, fallback: PresenceStore): PresenceStore {
  const run = <Reply>(script: keyof typeof scripts, scope: string, ...args: string[]) =>
    attempt(() =>
      client.sendCommand<Reply>([
        'EVAL',
        scripts[script],
        '2',
        `vivim:{presence:${scope}}`,
        `vivim:{presence:${scope}}:expiry`,
        ...args,
      ]),
    )
  return {
    async put(scope, key, entry, ttlMs) {
      const ttl = String(Math.max(1, Math.ceil(ttlMs)))
      const stored = await run<number>('put', scope, key, String(entry.counter), JSON.stringify(entry.value), ttl)
      return stored === undefined ? await fallback.put(scope, key, entry, ttlMs) : stored === 1
    },
    async get(scope, key) {
      const text = await run<string | null>('get', scope, key)
      if (text === undefined) return await fallback.get(scope, key)
      return text === null ? undefined : parseEntry(text)
    },
    async list(scope) {
      const pairs = await run<string[]>('list', scope)
      if (!pairs) return await fallback.list(scope)
      return new Map(pairs.flatMap((text, index) => (index % 2 ? [[pairs[index - 1] ?? '', parseEntry(text)] as const] : [])))
    },
  }
}
