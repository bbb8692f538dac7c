/** The VIVIM DHT: signed records, of which the highest sequence number wins, and blob providers. */
import { type KadDHT, kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { LRUCache } from 'lru-cache'
import { CID } from 'multiformats/cid'
import { VivimError } from '../../contract/errors.ts'
import type { Dht, PeerOptions } from '../../ports/p2p.ts'

type CheckRecord = PeerOptions['checkRecord']

const PREFIX = '/vivim/'
const MAX_RECORD_BYTES = 16 << 10
/** How long a lookup waits for a newer record after the first one. Unreachable peers would otherwise hold it up. */
const GRACE_MS = 1500

const keyOf = (name: string): Uint8Array => Buffer.from(PREFIX + name)
const nameOf = (key: Uint8Array): string => Buffer.from(key).toString().slice(PREFIX.length)

export function dhtService(check: CheckRecord): ReturnType<typeof kadDHT> {
  // kad-dht stores any valid record over the one it has, so the validator must reject replays of older ones.
  const highest = new LRUCache<string, number>({ max: 16_384 })
  return kadDHT({
    protocol: '/vivim/kad/1.0.0',
    clientMode: false,
    peerInfoMapper: passthroughMapper,
    initialQuerySelfInterval: 100,
    validators: {
      async vivim(key, value) {
        if (value.length > MAX_RECORD_BYTES) throw new VivimError('too-large')
        const name = nameOf(key)
        const sequence = check(name, value)
        if (sequence < (highest.get(name) ?? 0)) throw new VivimError('record-expired', 'A newer record is known.')
        highest.set(name, sequence)
      },
    },
    selectors: {
      vivim(key, values) {
        const sequences = values.map((value) => check(nameOf(key), value))
        return sequences.indexOf(Math.max(...sequences))
      },
    },
  })
}

/** A query is best effort: it ends with what it has when it times out or a peer misbehaves. */
async function* bestEffort<Event>(query: AsyncIterable<Event>): AsyncGenerator<Event> {
  try {
    yield* query
  } catch {
    return
  }
}

export function createDht(dht: KadDHT, check: CheckRecord): Dht {
  const sequenceOf = (name: string, value: Uint8Array): number => {
    try {
      return check(name, value)
    } catch {
      return -1
    }
  }
  return {
    async put(name, value, signal) {
      check(name, value)
      for await (const _event of bestEffort(dht.put(keyOf(name), value, { signal })));
    },
    async get(name, signal) {
      const enough = new AbortController()
      let best: { value?: Uint8Array; sequence: number } = { sequence: -1 }
      let timer: NodeJS.Timeout | undefined
      for await (const event of bestEffort(dht.get(keyOf(name), { signal: AbortSignal.any([signal, enough.signal]) }))) {
        const value = event.name === 'VALUE' ? event.value : event.name === 'PEER_RESPONSE' ? event.record?.value : undefined
        if (!value) continue
        const sequence = sequenceOf(name, value)
        if (sequence <= best.sequence) continue
        best = { value, sequence }
        timer ??= setTimeout(() => enough.abort(), GRACE_MS)
      }
      clearTimeout(timer)
      return best.value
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
