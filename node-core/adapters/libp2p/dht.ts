/** The VIVIM DHT: signed records, of which the newest wins, and blob providers. */
import { type KadDHT, kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { LRUCache } from 'lru-cache'
import { CID } from 'multiformats/cid'
import { VivimError } from '../../contract/errors.ts'
import type { Dht, RecordRules } from '../../ports/p2p.ts'

export const VIVIM_DHT = '/vivim/kad/1.0.0'
const PREFIX = '/vivim/'
/** How long a lookup waits for a newer record after the first one. Unreachable peers would otherwise hold it up. */
const GRACE_MS = 1500

const keyOf = (name: string): Uint8Array => Buffer.from(PREFIX + name)
const nameOf = (key: Uint8Array): string => Buffer.from(key).toString().slice(PREFIX.length)

function isValid(rules: RecordRules, name: string, value: Uint8Array): boolean {
  try {
    rules.check(name, value)
    return true
  } catch {
    return false
  }
}

export function dhtService(rules: RecordRules): ReturnType<typeof kadDHT> {
  // kad-dht stores any valid record over the one it has, so the validator must reject replays of older ones.
  const newest = new LRUCache<string, Uint8Array>({ maxSize: 8 << 20, sizeCalculation: (value) => value.length + 256 })
  return kadDHT({
    protocol: VIVIM_DHT,
    clientMode: false,
    peerInfoMapper: passthroughMapper,
    initialQuerySelfInterval: 100,
    validators: {
      async vivim(key, value) {
        const name = nameOf(key)
        rules.check(name, value)
        const known = newest.get(name)
        if (known && isValid(rules, name, known) && rules.compare(known, value) > 0)
          throw new VivimError('record-expired', 'A newer record is known.')
        newest.set(name, new Uint8Array(value))
      },
    },
    selectors: {
      vivim: (_key, values) => values.indexOf(values.reduce((a, b) => (rules.compare(b, a) > 0 ? b : a))),
    },
  })
}

/** A query is best effort: it ends with what it has when it times out or a peer misbehaves. */
export async function* bestEffort<Event>(query: AsyncIterable<Event>): AsyncGenerator<Event> {
  try {
    yield* query
  } catch {
    return
  }
}

export function createDht(dht: KadDHT, rules: RecordRules, servers: Dht['servers']): Dht {
  return {
    servers,
    async put(name, value, signal) {
      rules.check(name, value)
      for await (const _event of bestEffort(dht.put(keyOf(name), value, { signal })));
    },
    async get(name, signal) {
      const enough = new AbortController()
      let best: Uint8Array | undefined
      let timer: NodeJS.Timeout | undefined
      for await (const event of bestEffort(dht.get(keyOf(name), { signal: AbortSignal.any([signal, enough.signal]) }))) {
        const value = event.name === 'VALUE' ? event.value : event.name === 'PEER_RESPONSE' ? event.record?.value : undefined
        if (!value || !isValid(rules, name, value)) continue
        if (!best || rules.compare(value, best) > 0) best = value
        timer ??= setTimeout(() => enough.abort(), GRACE_MS)
      }
      clearTimeout(timer)
      return best
    },
    async provide(blob, signal) {
      for await (const _event of bestEffort(dht.provide(CID.parse(blob), { signal })));
    },
    async *providers(blob, signal) {
      for await (const event of bestEffort(dht.findProviders(CID.parse(blob), { signal })))
        if (event.name === 'PROVIDER')
          for (const { id, multiaddrs } of event.providers) yield { id: `${id}`, addresses: multiaddrs.map(String) }
    },
  }
}
